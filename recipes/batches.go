package recipes

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// Size is a number of hosts, or a percentage of the hosts in a stage. The zero
// Size means "not set".
type Size struct {
	number int
	unit   unit
}

type unit int

const (
	unset unit = iota
	hosts
	percent
)

// Hosts returns a batch size or a failure limit of n hosts.
func Hosts(n int) Size { return Size{n, hosts} }

// Percent returns a Size of p percent of the hosts in a stage, from 0 to 100.
func Percent(p int) Size { return Size{p, percent} }

// IsSet reports whether the size is set, that is, not the zero Size.
func (s Size) IsSet() bool { return s.unit != unset }

// String returns "3" or "25 %", and "" for the zero Size.
func (s Size) String() string {
	switch s.unit {
	case hosts:
		return strconv.Itoa(s.number)
	case percent:
		return strconv.Itoa(s.number) + " %"
	}
	return ""
}

// ExceededBy reports whether n hosts, out of the given total, exceed the size.
func (s Size) ExceededBy(n, of int) bool {
	if s.unit == percent {
		return n*100 > s.number*of
	}
	return n > s.number
}

// Batches lists how many hosts run at a time, one size per batch; the last size
// repeats. A percentage refers to the stage's hosts that take part in the run,
// and is rounded down to at least one host. For example, Batches{Hosts(1),
// Percent(25)} runs one host first, then a quarter at a time.
type Batches []Size

// Size returns the maximum number of hosts in a batch, counted from 0, given
// the total number of hosts in the stage. If b is empty, one batch holds all
// hosts.
func (b Batches) Size(batch, of int) int {
	if len(b) == 0 {
		return max(of, 1)
	}
	s := b[min(batch, len(b)-1)]
	if s.unit == percent {
		return max(of*s.number/100, 1)
	}
	return max(s.number, 1)
}

// String returns "1 at a time", "1, then 25 %, then 10 at a time" or, if b is
// empty, "all at once".
func (b Batches) String() string {
	if len(b) == 0 {
		return "all at once"
	}
	sizes := make([]string, len(b))
	for i, s := range b {
		sizes[i] = s.String()
	}
	return strings.Join(sizes, ", then ") + " at a time"
}

// Validate returns an error unless every size is a positive number of hosts or
// a percentage from 1 to 100.
func (b Batches) Validate() error {
	for _, s := range b {
		switch {
		case !s.IsSet():
			return errors.New("a batch size is not set; use recipes.Hosts or recipes.Percent")
		case s.number < 1:
			return fmt.Errorf("invalid batch size %s: must be at least 1", s)
		case s.unit == percent && s.number > 100:
			return fmt.Errorf("invalid batch size %s: must be at most 100 percent", s)
		}
	}
	return nil
}

// checkMaxFail returns an error if s is not a valid failure limit.
func checkMaxFail(s Size) error {
	if s.number < 0 || s.unit == percent && s.number > 100 {
		return fmt.Errorf("MaxFail %s: must be a number of hosts, or a percentage between 0 and 100", s)
	}
	return nil
}
