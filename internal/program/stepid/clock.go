package stepid

import (
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Clock knows the minutes and dates that builds may have read during some period, in local time and in UTC.
type Clock struct {
	since    time.Time
	minutes  map[string]bool // as four digits, with the hour
	earlier  map[string]bool // the seconds of the first minute that precede the period, as six digits
	quarters [15]bool        // the minutes within a quarter of an hour, which are the same in all zones
	dates    *strings.Replacer
}

// NewClock returns the clock for a period.
func NewClock(since, until time.Time) Clock {
	c := Clock{since: since, minutes: map[string]bool{}, earlier: map[string]bool{}}
	for second := 1; second < since.Second(); second++ { // second 0 may be from a truncated time
		t := since.Truncate(time.Minute).Add(time.Duration(second) * time.Second)
		c.earlier[t.Format("150405")] = true
		c.earlier[t.UTC().Format("150405")] = true
	}
	for t := since.Truncate(time.Minute); !t.After(until); t = t.Add(time.Minute) {
		c.minutes[t.Format("1504")] = true
		c.minutes[t.UTC().Format("1504")] = true
		c.quarters[t.Minute()%15] = true
	}
	var pairs []string
	for _, layout := range []string{
		time.DateOnly, "20060102", "2006.01.02", "2006/01/02", "2006_01_02", "060102", "02.01.2006", "01/02/2006", "02/01/2006",
		"Mon, 02 Jan 2006", "02 Jan 06", "2 January 2006", "January 2, 2006", "Mon Jan _2", "Jan _2",
	} {
		for _, zone := range []*time.Location{since.Location(), time.UTC} {
			if first, last := since.In(zone).Format(layout), until.In(zone).Format(layout); first != last {
				pairs = append(pairs, first, " ", last, " ")
			}
		}
	}
	c.dates = strings.NewReplacer(pairs...)
	return c
}

var timeLike = lazyregexp.New(`\d+([-:._Th]\d+)*( ?[AP]M)?`)

// Explains reports whether two texts differ only in the minutes and dates of the period.
func (c Clock) Explains(a, b string) bool { return c.remove(a) == c.remove(b) }

func (c Clock) remove(text string) string {
	return timeLike().ReplaceAllStringFunc(c.dates.Replace(text), func(match string) string {
		if c.shows(strings.TrimRight(match, " APM")) {
			return " "
		}
		return match
	})
}

// shows reports whether a number ends with one of the minutes, with or without seconds. Only one with a colon may be
// from another zone.
func (c Clock) shows(number string) bool {
	digits := strings.Join(strings.FieldsFunc(number, func(r rune) bool { return r < '0' || r > '9' }), "")
	withSeconds := digits[max(0, len(digits)-6):]
	if c.minutes[digits[max(0, len(digits)-4):]] || len(withSeconds) == 6 && c.minutes[withSeconds[:4]] && !c.earlier[withSeconds] {
		return true
	}
	_, rest, _ := strings.Cut(number, ":")
	minute, err := strconv.Atoi(rest)
	return err == nil && len(rest) == 2 && minute < 60 && c.quarters[minute%15]
}
