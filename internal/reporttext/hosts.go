package reporttext

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

const widestRange = 20 // columns between the brackets of one range

// Hosts returns the [Ranges] of the names as one list.
func Hosts(names []string) string {
	return strings.Join(Ranges(slices.Compact(slices.Sorted(slices.Values(names)))), ", ")
}

// series is the text around the number in names such as web01.example.com.
type series struct{ prefix, suffix string }

// seriesOf returns a series for each number in the name.
func seriesOf(name string) (all []series) {
	for i := 0; i < len(name); i++ {
		if rest := strings.TrimLeft(name[i:], "0123456789"); len(rest) < len(name)-i {
			all = append(all, series{name[:i], rest})
			i = len(name) - len(rest)
		}
	}
	return all
}

// Ranges abbreviates host names without losing any: db, web[01-03,07].
func Ranges(hosts []string) (all []string) {
	size := map[series]int{}
	for _, host := range hosts {
		for _, s := range seriesOf(host) {
			size[s]++
		}
	}
	numbers := map[series][]string{}
	for _, host := range hosts {
		s := series{prefix: host}
		if candidates := seriesOf(host); candidates != nil {
			s = slices.MaxFunc(candidates, func(a, b series) int { return size[a] - size[b] })
		}
		numbers[s] = append(numbers[s], host[len(s.prefix):len(host)-len(s.suffix)])
	}
	for _, s := range slices.SortedFunc(maps.Keys(numbers), func(a, b series) int {
		return cmp.Or(cmp.Compare(a.prefix, b.prefix), cmp.Compare(a.suffix, b.suffix))
	}) {
		for _, list := range numberLists(numbers[s]) {
			if strings.ContainsAny(list, ",-") {
				list = "[" + list + "]"
			}
			all = append(all, Line(s.prefix+list+s.suffix))
		}
	}
	return all
}

// numberLists returns the numbers as short lists such as "01-03,07". The empty
// string, for a name without a number, is a list of its own.
func numberLists(numbers []string) (lists []string) {
	slices.SortFunc(numbers, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
	for len(numbers) > 0 {
		run, n := numbers[0], 1
		first, err := strconv.Atoi(run)
		for err == nil && n < len(numbers) && numbers[n] == fmt.Sprintf("%0*d", len(run), first+n) {
			n++
		}
		if n > 1 {
			run += "-" + numbers[n-1]
		}
		if last := len(lists) - 1; last >= 0 && lists[last] != "" && len(lists[last])+len(run) < widestRange {
			lists[last] += "," + run
		} else {
			lists = append(lists, run)
		}
		numbers = numbers[n:]
	}
	return lists
}
