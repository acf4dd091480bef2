package cron

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// field is one of a schedule's five fields.
type field struct {
	name     string
	from, to int
	names    string // symbolic names of the values, in order
}

var fields = [5]field{
	{"minute", 0, 59, ""},
	{"hour", 0, 23, ""},
	{"day", 1, 31, ""},
	{"month", 1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"},
	{"weekday", 0, 7, "sun mon tue wed thu fri sat"}, // 7 is Sunday as well
}

// checkSchedule validates a crontab(5) schedule.
func checkSchedule(schedule string) error {
	if strings.HasPrefix(schedule, "@") {
		nicks := []string{"@reboot", "@yearly", "@annually", "@monthly", "@weekly", "@daily", "@midnight", "@hourly"}
		if !slices.Contains(nicks, schedule) {
			return fmt.Errorf("schedule %q is not one of %s", schedule, strings.Join(nicks, " "))
		}
		return nil
	}
	words := strings.Fields(schedule)
	if len(words) != len(fields) || strings.Contains(schedule, "\n") {
		return fmt.Errorf("schedule %q does not have the five fields minute, hour, day, month and weekday", schedule)
	}
	for i, f := range fields {
		for item := range strings.SplitSeq(words[i], ",") {
			if !f.takes(item) {
				return fmt.Errorf("schedule %q: %q is not a valid %s (%d to %d), range or step", schedule, item, f.name, f.from, f.to)
			}
		}
	}
	return nil
}

// takes reports whether item is valid: "*", a value or a range, with an
// optional step.
func (f field) takes(item string) bool {
	span, step, stepped := strings.Cut(item, "/")
	if stepped {
		n, err := strconv.ParseUint(step, 10, 8)
		if err != nil || n == 0 || int(n) > f.to {
			return false
		}
	}
	if span == "*" {
		return true
	}
	first, last, isRange := strings.Cut(span, "-")
	from, ok := f.value(first)
	if !isRange {
		return ok && !stepped
	}
	to, okTo := f.value(last)
	return ok && okTo && from <= to
}

func (f field) value(word string) (int, bool) {
	if i := slices.Index(strings.Fields(f.names), strings.ToLower(word)); i >= 0 {
		return f.from + i, true
	}
	n, err := strconv.ParseUint(word, 10, 8)
	return int(n), err == nil && f.from <= int(n) && int(n) <= f.to
}
