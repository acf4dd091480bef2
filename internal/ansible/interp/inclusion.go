package interp

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/paths"
	"github.com/hrun-dev/hrun/internal/value"
)

// Hosts may loop over an include with different items:
//
//	- {include_tasks: database.yml, loop: "{{ databases }}"}
//
// A task with run_once in that file runs once for each item, wherever a host has the item in its list. So
// the hosts merge their lists, and go through the result together. Without such a task they need not wait
// for each other's items.

// inclusion is what an include has loaded, or one item of its loop.
type inclusion struct {
	*project.Included
	tasks, handlers *scope
}

// rank orders the inclusions of all hosts as Ansible loads them: all items of a loop come before
// what the first one includes in turn.
func (in *inclusion) rank() []int {
	at := in.handlers.sharedPosition()
	last := len(at) - 1
	return slices.Concat(at[:last], []int{0}, at[last:])
}

// itemKey is equal for the hosts that have the same items in the loops around the inclusion.
func (in *inclusion) itemKey(w *walker) string {
	if in.tasks.locals == nil {
		return ""
	}
	text := sortedText(in.tasks.locals)
	if r := in.tasks.role(); r != nil { // each worker has the files in another place
		text = strings.ReplaceAll(text, roleDir(r)+"/", "\x00")
	}
	text = strings.ReplaceAll(text, paths.Abs(w.tree.Dir)+"/", "\x01")
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(text)))
}

// sortedText returns a value as text that does not depend on the order of keys.
func sortedText(v any) string {
	var parts []string
	switch v := v.(type) {
	case *jinja.Dict:
		for key, item := range v.All {
			parts = append(parts, sortedText(key)+":"+sortedText(item))
		}
		slices.Sort(parts)
		return "{" + strings.Join(parts, ",") + "}"
	case []any:
		for _, item := range v {
			parts = append(parts, sortedText(item))
		}
		return "[" + strings.Join(parts, ",") + "]"
	}
	text, _ := jinja.String(v) // unknown values are all alike
	return fmt.Sprint(len(text), ":", text)
}

// alignItems gives the items of a looped include their places among those of all hosts, and puts them in that order.
func alignItems(w *walker, t *project.Task, sc *scope, o *outcome) error {
	mayDiffer := len(o.inclusions) > 0 && t.Loop != nil && hasTemplates(t.Loop.Items) && w.hasOtherHosts()
	if !mayDiffer || w.ignoresRunOnce() || !mayRunOnce(w, o.inclusions) {
		return nil
	}
	var own []string
	times := map[string]int{}
	for _, in := range o.inclusions {
		key := in.itemKey(w)
		times[key]++
		own = append(own, fmt.Sprint(key, " ", times[key]))
	}
	all, err := w.others.mergeItems(w, fmt.Sprint(w.placeOf(sc), w.taskKey(t, sc)), sc, own)
	if err != nil {
		return err
	}
	inclusions, followUps := o.inclusions, o.followUps
	o.inclusions, o.followUps = nil, nil
	for n, key := range all {
		if i := slices.Index(own, key); i >= 0 {
			at := extend(sc.sharedPosition(), n+1)
			inclusions[i].tasks.alignAt(at)
			inclusions[i].handlers.alignAt(at)
			o.inclusions = append(o.inclusions, inclusions[i])
			o.followUps = append(o.followUps, followUps[i])
		}
	}
	return nil
}

func hasTemplates(n value.Node) bool {
	inValue := func(e value.Entry) bool { return hasTemplates(e.Value) }
	return n.IsTemplate() || slices.ContainsFunc(n.Items, hasTemplates) || slices.ContainsFunc(n.Pairs, inValue)
}

// mayRunOnce reports whether an included task or handler may run on one host for all.
func mayRunOnce(w *walker, inclusions []*inclusion) (may bool) {
	seen := map[*project.Included]bool{}
	for _, in := range inclusions {
		if seen[in.Included] {
			continue
		}
		seen[in.Included] = true
		for _, t := range slices.Concat(in.Tasks, in.Handlers) {
			w.forEachWithin(t, in.tasks, func(found foundTask) {
				may = may || found.opaque || found.scope.keywords.RunOnce != nil || w.run.actions[found.task.Module].once
			})
		}
	}
	return may
}

// itemLists is the items that the hosts have for one include.
type itemLists struct {
	byHost map[string][]string
	merged []string // nil until a host needs it
}

func (b *batch) addItems(key, host string, items []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.items[key] == nil {
		b.items[key] = &itemLists{byHost: map[string][]string{}}
	}
	b.items[key].byHost[host] = items
	b.items[key].merged = nil
}

func (local) mergeItems(w *walker, key string, sc *scope, own []string) ([]string, error) {
	b := w.batch
	b.addItems(key, w.host, own)
	if err := w.wait(sc.below(0, 0), true); err != nil {
		return nil, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	lists := b.items[key]
	if lists.merged == nil {
		for _, host := range b.Hosts {
			lists.merged = mergeInOrder(lists.merged, lists.byHost[host])
		}
	}
	return lists.merged, nil
}

// mergeInOrder adds the missing items of a list, each before the one that follows it there.
func mergeInOrder(all, list []string) []string {
	next := len(all)
	for _, item := range slices.Backward(list) {
		if i := slices.Index(all, item); i >= 0 {
			next = i
		} else {
			all = slices.Insert(all, next, item)
		}
	}
	return all
}
