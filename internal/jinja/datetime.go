package jinja

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/pycompat/pytime"
)

// datetime is Python's datetime or date. Like a timedelta, it leaves a template as text.
type datetime struct {
	pytime.Time
	dateOnly bool
}

// timedelta is the difference of two times in microseconds.
type timedelta int64

const (
	oneSecond timedelta = 1e6
	oneDay              = 86400 * oneSecond
)

func timeFilters() map[string]filterFunc {
	return map[string]filterFunc{
		"to_datetime": func(v any, c *call) any {
			return datetime{Time: must(pytime.Strptime(str(v), c.text("format", "%Y-%m-%d %H:%M:%S")))}
		},
		"strftime": func(v any, c *call) any {
			var t time.Time
			if second := c.optional("second", nil); second != nil {
				t = time.UnixMicro(truncate(math.Round(1e6 * as[float64](toFloat(defined(second), second)))))
			} else {
				t = c.clock()
			}
			if c.flag("utc") {
				t = t.UTC()
			}
			return pytime.Time{Time: t}.Strftime(as[string](v))
		},
	}
}

// now is the function of that name.
func now(c *call) any {
	t := c.clock()
	if c.flag("utc") {
		t = t.UTC()
	}
	if layout := c.text("fmt", ""); layout != "" {
		return pytime.Naive(t).Strftime(layout)
	}
	return datetime{Time: pytime.Naive(t)}
}

func (d datetime) describe() string { return "a date" }

func (d datetime) iso(separator, precision string) string {
	if d.dateOnly {
		return d.Strftime("%F")
	}
	if precision == "auto" && d.Nanosecond() == 0 {
		precision = "seconds"
	}
	clock := d.Strftime("%T.%f")
	length := map[string]int{"hours": 2, "minutes": 5, "seconds": 8, "milliseconds": 12, "microseconds": 15, "auto": 15}[precision]
	if length == 0 {
		panic(failf("the timespec is unknown"))
	}
	return d.Strftime("%F") + separator + clock[:length] + d.Strftime("%:z")
}

// dateFields are the attributes of a date, which replace takes too.
var dateFields = strings.Fields("year month day hour minute second microsecond")

func (d datetime) fields() []int {
	return []int{d.Year(), int(d.Month()), d.Day(), d.Hour(), d.Minute(), d.Second(), d.Nanosecond() / 1000}
}

func (d datetime) attribute(name string) any {
	if i := slices.Index(dateFields, name); i >= 0 {
		return int64(d.fields()[i])
	}
	run := map[string]func(*call) any{
		"strftime":   func(c *call) any { return d.Strftime(as[string](c.required("format"))) },
		"isoformat":  func(c *call) any { return d.iso(c.text("sep", "T"), c.text("timespec", "auto")) },
		"ctime":      func(*call) any { return d.Strftime("%c") },
		"timestamp":  func(*call) any { return float64(d.Instant().UnixMicro()) / 1e6 },
		"weekday":    func(*call) any { return int64(d.Weekday()+6) % 7 },
		"isoweekday": func(*call) any { return int64(d.Weekday()+6)%7 + 1 },
		"date": func(*call) any {
			return datetime{pytime.Naive(pytime.Naive(d.Time.Time).Truncate(24 * time.Hour)), true}
		},
		"astimezone": func(*call) any { return datetime{Time: pytime.Time{Time: d.Instant().Local()}} },
		"replace":    d.replace,
	}[name]
	if run == nil {
		return Undefined{}
	}
	return &function{name, run}
}

func (d datetime) replace(c *call) any {
	f := d.fields()
	for i, name := range dateFields {
		f[i] = int(c.number(name, int64(f[i])))
	}
	if c.keyword("tzinfo", true) == nil {
		d.Time = pytime.Naive(d.Time.Time)
	}
	d.Time.Time = time.Date(f[0], time.Month(f[1]), f[2], f[3], f[4], f[5], f[6]*1000, d.Location())
	if !slices.Equal(d.fields(), f) {
		panic(failf("the date or the time is out of range"))
	}
	return d
}

func (d datetime) since(other datetime) timedelta {
	if d.Naive != other.Naive {
		panic(failf("only one of the two times has a zone"))
	}
	return timedelta(d.UnixMicro() - other.UnixMicro())
}

func (t timedelta) describe() string { return "a duration" }

// split returns whole days, which may be negative, and a rest that is not.
func (t timedelta) split() (days int64, rest timedelta) {
	rest = (t%oneDay + oneDay) % oneDay
	return int64((t - rest) / oneDay), rest
}

func (t timedelta) attribute(name string) any {
	switch days, rest := t.split(); name {
	case "days":
		return days
	case "seconds":
		return int64(rest / oneSecond)
	case "microseconds":
		return int64(rest % oneSecond)
	case "total_seconds":
		return &function{name, func(*call) any { return float64(t) / 1e6 }}
	}
	return Undefined{}
}

func (t timedelta) String() string {
	days, rest := t.split()
	text := strings.TrimSuffix(pytime.Naive(time.UnixMicro(int64(rest)).UTC()).Strftime("%-H:%M:%S.%f"), ".000000")
	switch days {
	case 0:
		return text
	case 1, -1:
		return fmt.Sprintf("%d day, %s", days, text)
	}
	return fmt.Sprintf("%d days, %s", days, text)
}

// asDate also reads the text that a date has become in a variable.
func asDate(v any) (datetime, bool) {
	if text, ok := v.(string); ok {
		for _, layout := range []string{"%F %T", "%F %T.%f", "%F %T%z", "%F %T.%f%z"} {
			if t, err := pytime.Strptime(text, layout); err == nil {
				return datetime{Time: t}, true
			}
		}
	}
	d, ok := v.(datetime)
	return d, ok
}

// operateOnTimes returns nil unless it can apply the operator.
func operateOnTimes(operator string, a, b any) any {
	if operator == "+" && is[timedelta](a) {
		a, b = b, a
	}
	sign := map[string]timedelta{"+": 1, "-": -1}[operator]
	left, fromDate := asDate(a)
	right, toDate := asDate(b)
	start, fromDuration := a.(timedelta)
	step, byDuration := b.(timedelta)
	switch {
	case sign < 0 && fromDate && toDate:
		return left.since(right)
	case sign != 0 && fromDate && byDuration:
		left.Time.Time = time.UnixMicro(left.UnixMicro() + int64(sign*step)).In(left.Location())
		return left
	case sign != 0 && fromDuration && byDuration:
		return start + sign*step
	case operator == "/" && fromDuration && byDuration:
		return operate("/", float64(start), float64(step))
	case (operator == "*" || operator == "/") && fromDuration && isNumber(b):
		return timedelta(truncate(math.RoundToEven(float(operate(operator, float64(start), b)))))
	}
	return nil
}

// compareTimes is not ok unless both are dates, or both are durations.
func compareTimes(a, b any) (order int, ok bool) {
	if !is[object](a) && !is[object](b) {
		return 0, false
	}
	difference, ok := operateOnTimes("-", a, b).(timedelta)
	return cmp.Compare(difference, 0), ok
}
