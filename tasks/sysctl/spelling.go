package sysctl

import (
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/internal/text"
)

// reservedPorts is a list of ports and ranges, which the kernel sorts and
// merges.
const reservedPorts = "net.ipv4.ip_local_reserved_ports"

// clearable reports whether an empty value means something to the kernel.
func (v Value) clearable() bool {
	return slices.Contains([]string{reservedPorts, "kernel.core_pattern", "kernel.domainname", "kernel.hotplug", "kernel.modprobe"}, canonical(v.Key))
}

// is reports whether value means the same to the kernel as the wanted one.
func (v Value) is(value string) bool { return v.spelled(value) == v.spelled(v.Value) }

// numbers matches what the kernel reads as decimal, octal or hexadecimal.
var numbers = lazyregexp.New(`^(-?(0[xX][0-9a-fA-F]+|[0-9]+)( |$))+$`)

// spelled returns a value as the kernel prints it, as far as that is known.
func (v Value) spelled(value string) string {
	value = text.Squeeze(value)
	if canonical(v.Key) == reservedPorts {
		return ports(value)
	}
	if !numbers().MatchString(value) {
		return value
	}
	words := strings.Fields(value)
	for i, word := range words {
		if n, err := strconv.ParseInt(word, 0, 64); err == nil {
			words[i] = strconv.FormatInt(n, 10)
		}
	}
	return strings.Join(words, " ")
}

// ports sorts and merges a list of ports and ranges. An invalid list is
// returned as it is, for the kernel to refuse.
func ports(list string) string {
	var ranges [][2]uint64
	for item := range strings.SplitSeq(list, ",") {
		first, last, isRange := strings.Cut(strings.TrimSpace(item), "-")
		if !isRange {
			last = first
		}
		from, err1 := strconv.ParseUint(first, 0, 16)
		to, err2 := strconv.ParseUint(last, 0, 16)
		if err1 != nil || err2 != nil || from > to {
			return list
		}
		ranges = append(ranges, [2]uint64{from, to})
	}
	slices.SortFunc(ranges, func(a, b [2]uint64) int { return int(a[0]) - int(b[0]) })
	var items []string
	for i := 0; i < len(ranges); {
		from, to := ranges[i][0], ranges[i][1]
		for i++; i < len(ranges) && ranges[i][0] <= to+1; i++ {
			to = max(to, ranges[i][1])
		}
		item := strconv.FormatUint(from, 10)
		if to > from {
			item += "-" + strconv.FormatUint(to, 10)
		}
		items = append(items, item)
	}
	return strings.Join(items, ",")
}
