package interp

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/paths"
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
	text := withoutDirectories(w, in.tasks, sortedText(in.tasks.locals))
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(text)))
}

// withoutDirectories replaces those of the role and of the playbook, which each worker has in another place.
func withoutDirectories(w *walker, sc *scope, text string) string {
	if r := sc.role(); r != nil {
		text = strings.ReplaceAll(text, roleDir(r)+"/", "\x00")
	}
	return strings.ReplaceAll(text, paths.Abs(w.tree.Dir)+"/", "\x01")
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
	if !mayDiffer || w.ignoresRunOnce() {
		return nil
	}
	may, predicted := mayRunOnce(w, o.inclusions)
	if !may && !predicted {
		return nil
	}
	own := itemKeys(w, o.inclusions, may)
	all, err := w.others.mergeItems(w, fmt.Sprint(w.placeOf(sc), w.taskKey(t, sc)), sc, own)
	if err != nil {
		return err
	}
	if !slices.Contains(all, expectsRunOnce) {
		differs := sc.mixesItems || !slices.Equal(own, all)
		for _, in := range o.inclusions {
			in.tasks.mixesItems = differs
			in.handlers.mixesItems = differs
		}
		return nil
	}
	inclusions, followUps := o.inclusions, o.followUps
	o.inclusions, o.followUps = nil, nil
	for n, key := range all {
		if i := slices.Index(own[:len(inclusions)], key); i >= 0 {
			at := extend(sc.sharedPosition(), n+1)
			inclusions[i].tasks.alignAt(at)
			inclusions[i].handlers.alignAt(at)
			o.inclusions = append(o.inclusions, inclusions[i])
			o.followUps = append(o.followUps, followUps[i])
		}
	}
	return nil
}

// expectsRunOnce ends the list of a host that needs all others to take turns with it.
const expectsRunOnce = "run_once"

// itemKeys returns a host's list for merging: a key for each item, and then either [expectsRunOnce] or the
// positions of the items, which depend on those that the host skips.
func itemKeys(w *walker, inclusions []*inclusion, expects bool) []string {
	var keys, positions []string
	times := map[string]int{}
	for _, in := range inclusions {
		key := in.itemKey(w)
		times[key]++
		keys = append(keys, fmt.Sprint(key, " ", times[key]))
		positions = append(positions, in.tasks.sharedID())
	}
	if expects {
		return append(keys, expectsRunOnce)
	}
	return append(keys, fmt.Sprint(positions))
}

func hasTemplates(n value.Node) bool {
	inValue := func(e value.Entry) bool { return hasTemplates(e.Value) }
	return n.IsTemplate() || slices.ContainsFunc(n.Items, hasTemplates) || slices.ContainsFunc(n.Pairs, inValue)
}

// mayRunOnce reports whether an included task or handler may run on one host for all. Predicted says that
// the answer relies on the present value of a name such as "{{ ansible_os_family }}.yml".
func mayRunOnce(w *walker, inclusions []*inclusion) (may, predicted bool) {
	static := w.staticWalker(w.run.quietLoader(nil))
	seen := map[*project.Included]bool{} // those that are the same for every item
	for _, in := range inclusions {
		if may || seen[in.Included] {
			continue
		}
		seen[in.Included] = true
		static.Candidates = func(v walk.Visit) ([]string, bool) {
			if len(v.Loops) > 0 { // their items are not known
				return nil, false
			}
			name, err := w.quietVariables(w.found(v, in.tasks).scope, nil).Text(v.Target())
			if err != nil {
				return nil, false
			}
			predicted = true
			delete(seen, in.Included)
			return []string{strings.TrimSpace(name)}, true
		}
		for _, t := range slices.Concat(in.Tasks, in.Handlers) {
			static.WalkTask(w.tree, t, in.tasks.forWalk(), func(v walk.Visit) {
				may = may || v.Opaque || w.isGoInclude(v.Task) || mayBeTrue(v.Inherited.RunOnce) || w.run.actions[v.Module].once
			})
		}
	}
	return may, predicted
}

// mayBeTrue reports whether a keyword is written, and not as false.
func mayBeTrue(n *value.Node) bool {
	if n == nil {
		return false
	}
	b, isConstant := value.ParseBool(n.Text)
	return b || !isConstant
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
		var all [][]string
		for _, host := range b.Hosts {
			all = append(all, lists.byHost[host])
		}
		lists.merged = mergeInOrder(all)
	}
	return lists.merged, nil
}

// mergeInOrder returns the items of all lists, in an order that keeps that of each. If there is none, the
// first list decides. It consumes the outer slice.
func mergeInOrder(lists [][]string) (merged []string) {
	waiting := map[string]int{} // how many lists have something before the item
	for _, list := range lists {
		for i := 1; i < len(list); i++ {
			waiting[list[i]]++
		}
	}
	taken := map[string]bool{}
	for {
		lists = slices.DeleteFunc(lists, func(list []string) bool { return len(list) == 0 })
		if len(lists) == 0 {
			return merged
		}
		ready := slices.IndexFunc(lists, func(list []string) bool { return waiting[list[0]] == 0 })
		next := lists[max(ready, 0)][0]
		merged = append(merged, next)
		taken[next] = true
		for i, list := range lists {
			for len(list) > 0 && taken[list[0]] {
				list = list[1:]
				if len(list) > 0 {
					waiting[list[0]]--
				}
			}
			lists[i] = list
		}
	}
}
