// Package pytime formats and parses times with the directives of C's strftime, as Python
// does on Linux in the C locale.
package pytime

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Time is a time that may lack a zone. A naive one has its clock in UTC.
type Time struct {
	time.Time
	Naive bool
}

var directive = lazyregexp.New(`(?s)%([-_0^]?)(:z|.?)`)

var shorthands = map[string]string{
	"c": "%a %b %e %H:%M:%S %Y", "D": "%m/%d/%y", "x": "%m/%d/%y", "F": "%Y-%m-%d", "r": "%I:%M:%S %p", "R": "%H:%M", "T": "%H:%M:%S", "X": "%H:%M:%S",
}

var goLayouts = map[string]string{
	"a": "Mon", "A": "Monday", "b": "Jan", "h": "Jan", "B": "January", "p": "PM", "P": "pm", "z": "-0700", ":z": "-07:00", "Z": "MST",
	"n": "\n", "t": "\t", "%": "%",
}

// Instant takes a naive time as local.
func (t Time) Instant() time.Time {
	if !t.Naive {
		return t.Time
	}
	return t.in(time.Local)
}

// Naive returns the clock of a time, to the microsecond, without its zone.
func Naive(t time.Time) Time {
	return Time{Time{Time: t}.in(time.UTC).Truncate(time.Microsecond), true}
}

func (t Time) in(zone *time.Location) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), t.Nanosecond(), zone)
}

// Strftime formats the time. Unknown directives are kept.
func (t Time) Strftime(layout string) string {
	return directive().ReplaceAllStringFunc(layout, func(spec string) string {
		m := directive().FindStringSubmatch(spec)
		flag, letter := m[1], m[2]
		n, width, isNumber := t.number(letter)
		text := strconv.FormatInt(n, 10)
		switch {
		case shorthands[letter] != "":
			text = t.Strftime(shorthands[letter])
		case t.Naive && (letter == "Z" || strings.HasSuffix(letter, "z")):
			return ""
		case goLayouts[letter] != "":
			text = t.Format(goLayouts[letter])
		case !isNumber:
			return spec
		case flag == "_" || flag != "0" && flag != "-" && strings.Contains("ekl", letter):
			return strings.Repeat(" ", max(0, width-len(text))) + text
		case flag != "-":
			return strings.Repeat("0", max(0, width-len(text))) + text
		}
		if flag == "^" {
			return strings.ToUpper(text)
		}
		return text
	})
}

func (t Time) number(letter string) (n int64, width int, ok bool) {
	if letter == "s" {
		return t.Instant().Unix(), 1, true
	}
	isoYear, isoWeek := t.ISOWeek()
	day, hour := int(t.Weekday()), cmp.Or(t.Hour()%12, 12)
	field, ok := map[string][2]int{
		"Y": {t.Year(), 1}, "y": {t.Year() % 100, 2}, "C": {t.Year() / 100, 2}, "m": {int(t.Month()), 2},
		"d": {t.Day(), 2}, "e": {t.Day(), 2}, "j": {t.YearDay(), 3}, "w": {day, 1}, "u": {cmp.Or(day, 7), 1},
		"H": {t.Hour(), 2}, "k": {t.Hour(), 2}, "I": {hour, 2}, "l": {hour, 2}, "M": {t.Minute(), 2}, "S": {t.Second(), 2}, "f": {t.Nanosecond() / 1000, 6},
		"G": {isoYear, 1}, "g": {isoYear % 100, 2}, "V": {isoWeek, 2},
		"U": {(t.YearDay() + 6 - day) / 7, 2}, "W": {(t.YearDay() + 6 - (day+6)%7) / 7, 2},
	}[letter]
	return int64(field[0]), field[1], ok
}
