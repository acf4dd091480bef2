package databases

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var (
	modifier = lazyregexp.New(`\(.*\)`)
	moment   = lazyregexp.New(`^(?:(\d{4}-\d\d-\d\d) )?(\d\d:\d\d:\d\d)(\.\d+)?([+-]\d\d)?((?::\d\d)*)$`)
	interval = lazyregexp.New(`^(?:(\S+) years? ?)?(?:(\S+) mons? ?)?(?:(\S+) days? ?)?(?:([+-]?)(\d+):(\d+):([\d.]+))?$`)
	element  = lazyregexp.New(`^(?s:"(?:[^"\\]|\\.)*"|[^,{}]+)`)
	escaped  = lazyregexp.New(`(?s)\\(.)`)
)

// convert returns the value of a column as Ansible gets it from psycopg2.
func convert(kind, text string) any {
	kind = modifier().ReplaceAllString(kind, "")
	if of, isArray := strings.CutSuffix(kind, "[]"); isArray && strings.Contains(text, "{") && knowsArrays(of) {
		list, _ := readArray(of, text[strings.Index(text, "{"):])
		return list
	}
	switch word, _, _ := strings.Cut(kind, " "); word {
	case "boolean":
		return text == "t"
	case "smallint", "integer", "bigint", "oid", "json", "jsonb":
		if v, err := jinja.FromJSON(text); err == nil {
			return v
		}
	case "real", "double", "numeric":
		if v, err := strconv.ParseFloat(text, 64); err == nil {
			return v
		}
	case "time", "timestamp":
		return isoFormat(text)
	case "interval":
		return duration(text)
	}
	return text
}

// knowsArrays reports whether the driver turns an array of a type into a list.
func knowsArrays(kind string) bool {
	word, _, _ := strings.Cut(kind, " ")
	return slices.Contains(strings.Fields(`boolean smallint integer bigint oid json jsonb real double numeric date time timestamp interval
		text character "char" name inet cidr macaddr`), word)
}

// readArray reads the array at the start of a text, and returns the rest.
func readArray(kind, text string) (list []any, rest string) {
	for list, rest = []any{}, text[1:]; rest != "" && rest[0] != '}'; rest = strings.TrimPrefix(rest, ",") {
		var item any
		switch found := element().FindString(rest); {
		case rest[0] == '{':
			item, rest = readArray(kind, rest)
		case found == "NULL":
			rest = rest[len(found):]
		case strings.HasPrefix(found, `"`):
			item, rest = convert(kind, escaped().ReplaceAllString(found[1:len(found)-1], "$1")), rest[len(found):]
		default:
			item, rest = convert(kind, found), rest[len(found):]
		}
		list = append(list, item)
	}
	return list, strings.TrimPrefix(rest, "}")
}

// isoFormat spells a time or a timestamp as Python does.
func isoFormat(text string) string {
	m := moment().FindStringSubmatch(text)
	if m == nil {
		return text
	}
	if m[1] != "" {
		m[1] += "T"
	}
	if m[3] != "" {
		m[3] = (m[3] + "00000")[:7]
	}
	if m[4] != "" && m[5] == "" {
		m[5] = ":00"
	}
	return strings.Join(m[1:], "")
}

// duration spells an interval as Python's timedelta, for which the driver counts 365 days in a year
// and 30 in a month.
func duration(text string) string {
	m := interval().FindStringSubmatch(text)
	if m == nil {
		return text
	}
	number := func(i int) int {
		n, _ := strconv.Atoi(m[i]) // a missing part is 0
		return n
	}
	const day = 24 * time.Hour
	clock, err := time.ParseDuration(fmt.Sprintf("%s%dh%dm0%ss", m[4], number(5), number(6), m[7]))
	if err != nil {
		return text
	}
	days := 365*number(1) + 30*number(2) + number(3) + int(clock/day)
	clock %= day
	if clock < 0 {
		days, clock = days-1, clock+day
	}
	text = fmt.Sprintf("%d:%02d:%02d", int(clock.Hours()), int(clock.Minutes())%60, int(clock.Seconds())%60)
	if fraction := clock % time.Second; fraction > 0 {
		text += fmt.Sprintf(".%06d", fraction.Microseconds())
	}
	switch days {
	case 0:
		return text
	case 1, -1:
		return fmt.Sprint(days, " day, ", text)
	}
	return fmt.Sprint(days, " days, ", text)
}
