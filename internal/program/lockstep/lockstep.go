// Package lockstep finds hosts that have the same tasks in different orders.
//
// Hosts wait for each other before each task in YAML. If a Go loop over a map adds those, each host has
// another item at that point. hrun cannot sort them, since it does not know which tasks belong to a turn
// of the loop, nor whether the order is deliberate.
package lockstep

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// Task is a task or a handler of one host.
type Task[Line comparable] struct {
	Line Line // of the Go code that has added it
	Data any  // tells it from the others of its line
}

// Orders has the orders in which hosts have their tasks. The zero value has none. It is safe for
// concurrent use.
type Orders[Line comparable] struct {
	mu        sync.Mutex
	hosts     []string // of the lists so far
	positions map[item[Line]][]position
	reported  map[Line]bool
}

// item identifies a task on all hosts.
type item[Line comparable] struct {
	line Line
	sum  string // of what sets it apart from the host's other tasks of that line
}

type position struct{ list, index int }

// compared limits the hosts that are kept for each task, so that the time is linear in their number.
const compared = 8

// Conflict is a task that two hosts have on different sides of another.
type Conflict[Line comparable] struct {
	Line        Line
	Host, Other string
}

// Warning describes the conflict. Place is its line, as the user sees it.
func (c Conflict[Line]) Warning(place string) string {
	return warning.TaskOrder.Label(fmt.Sprintf("%s: %s and %s have their tasks in YAML in different orders, so they do not wait for each other "+
		"at the same one, and run_once may come too early or too late; if a loop over a map adds them, sort its keys", place, c.Other, c.Host))
}

// Add takes a host's tasks, and returns its first conflict with an earlier host, unless that line has had one.
func (o *Orders[Line]) Add(host string, tasks []Task[Line]) (Conflict[Line], bool) {
	items := itemsOf(tasks)
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.positions == nil {
		o.positions = map[item[Line]][]position{}
		o.reported = map[Line]bool{}
	}
	c, found := o.firstConflict(host, items)
	for i, it := range items {
		if len(o.positions[it]) < compared {
			o.positions[it] = append(o.positions[it], position{len(o.hosts), i})
		}
	}
	o.hosts = append(o.hosts, host)
	if !found || o.reported[c.Line] {
		return Conflict[Line]{}, false
	}
	o.reported[c.Line] = true
	return c, true
}

func (o *Orders[Line]) firstConflict(host string, items []item[Line]) (Conflict[Line], bool) {
	reached := map[int]int{} // the index of the last task that both have, by list
	for _, it := range items {
		for _, other := range o.positions[it] {
			if other.index < reached[other.list] && o.hosts[other.list] != host {
				return Conflict[Line]{Line: it.line, Host: host, Other: o.hosts[other.list]}, true
			}
			reached[other.list] = other.index
		}
	}
	return Conflict[Line]{}, false
}

// itemsOf leaves out the tasks that a host has twice, since nothing shows which of another host's they
// correspond to.
func itemsOf[Line comparable](tasks []Task[Line]) []item[Line] {
	byLine := map[Line][]any{}
	for _, t := range tasks {
		byLine[t.Line] = append(byLine[t.Line], t.Data)
	}
	sums := map[Line][]string{}
	for line, turns := range byLine {
		sums[line] = sumsOf(turns)
	}
	var items []item[Line]
	count := map[item[Line]]int{}
	for _, t := range tasks {
		it := item[Line]{t.Line, sums[t.Line][0]}
		sums[t.Line] = sums[t.Line][1:]
		items = append(items, it)
		count[it]++
	}
	return slices.DeleteFunc(items, func(it item[Line]) bool { return count[it] > 1 })
}

// sumsOf identifies the turns of a loop by the words in which they differ. The others may be the host's own,
// such as its name.
func sumsOf(turns []any) []string {
	if len(turns) == 1 {
		return []string{stepid.Of(turns[0]).Sum()}
	}
	var lists [][]string
	for _, data := range turns {
		lists = append(lists, stepid.Of(data).Texts)
	}
	dropCommon(lists) // most texts need not be split
	for i, texts := range lists {
		lists[i] = stepid.SplitWords(strings.Join(texts, " "))
	}
	dropCommon(lists)
	var sums []string
	for _, words := range lists {
		sums = append(sums, stepid.Sum(words...))
	}
	return sums
}

// dropCommon removes the texts that all lists have equally often.
func dropCommon(lists [][]string) {
	counts := make([]map[string]int, len(lists))
	for i, list := range lists {
		counts[i] = map[string]int{}
		for _, text := range list {
			counts[i][text]++
		}
	}
	common := map[string]bool{}
	for text, n := range counts[0] {
		common[text] = !slices.ContainsFunc(counts, func(count map[string]int) bool { return count[text] != n })
	}
	for i := range lists {
		lists[i] = slices.DeleteFunc(lists[i], func(text string) bool { return common[text] })
	}
}
