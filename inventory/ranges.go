package inventory

import (
	"errors"
	"fmt"
	"iter"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/hostrange"
	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/internal/value"
)

// maxRanges is the number of hosts that all ranges of an inventory may expand to.
const maxRanges = 500_000

var errRanges = fmt.Errorf("the ranges of this inventory expand to more than %d hosts", maxRanges)

// expand returns the host names and port of a pattern.
func (d *draft) expand(pattern string) (names []string, port int, err error) {
	if d.literal[pattern] {
		return []string{pattern}, 0, nil
	}
	return hostrange.Expand(pattern)
}

// countRange adds the hosts of a pattern to a total, and reports whether that is within
// the limit. If not, it records the error, once.
func (d *draft) countRange(total *int, pattern string, at value.Place) bool {
	if strings.Contains(pattern, "[") && !d.literal[pattern] {
		*total += hostrange.Count(pattern)
	}
	if *total <= maxRanges {
		return true
	}
	if !errors.Is(d.faults.ErrorOrNil(), errRanges) {
		d.fault(at.Errorf("%w", errRanges))
	}
	return false
}

// rangesFit reports whether the ranges of a file are within the limit, so that a file that
// exceeds it is refused before any of its hosts is added.
func (d *draft) rangesFit(patterns iter.Seq2[string, value.Place]) bool {
	total := d.ranged
	for pattern, at := range patterns {
		if !d.countRange(&total, pattern, at) {
			return false
		}
	}
	return true
}

// yamlHosts lists the hosts of groups in the YAML layout, and of their children.
func yamlHosts(groups []value.Entry) iter.Seq2[string, value.Place] {
	return func(yield func(string, value.Place) bool) {
		for _, group := range groups {
			hosts, _ := group.Value.Get("hosts")
			for _, host := range alone(value.Entry{Value: hosts}).Value.Pairs {
				if !yield(host.Key, host.Place) {
					return
				}
			}
			children, _ := group.Value.Get("children")
			for pattern, at := range yamlHosts(children.Pairs) {
				if !yield(pattern, at) {
					return
				}
			}
		}
	}
}

// iniRanges lists the hosts of an INI file that may have a range.
func iniRanges(lines []string, at value.Place) iter.Seq2[string, value.Place] {
	return func(yield func(string, value.Place) bool) {
		inHosts := true
		for i, line := range lines {
			line = strings.TrimSpace(line)
			if !strings.Contains(line, "[") || line[0] == ';' {
				continue
			}
			if section, ok := parseSection(line); ok {
				inHosts = section.kind == "hosts"
				continue
			}
			at.Line = i + 1
			if fields, _ := shellwords.Split(line, true); inHosts && len(fields) > 0 && !yield(fields[0], at) {
				return
			}
		}
	}
}
