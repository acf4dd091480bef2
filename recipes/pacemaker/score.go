package pacemaker

import (
	"fmt"
	"strconv"
)

// Score is an integer from -1000000 ("-INFINITY") to 1000000 ("INFINITY"). It is a
// string so that "0" differs from unset.
type Score string

func (s Score) check() error {
	n, err := strconv.Atoi(string(s))
	if err == nil && -1_000_000 <= n && n <= 1_000_000 || s == "INFINITY" || s == "-INFINITY" {
		return nil
	}
	return fmt.Errorf("%q is neither a whole number from -1000000 to 1000000 nor INFINITY", s)
}
