package inventory

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// Listing prints hosts and groups in the formats of ansible-inventory. Like that program,
// it prints templates and !vault values as they are written; [Listing.Explain] adds the
// results of templates. Where Go recipes give a variable another value than Ansible, it prints
// Ansible's, and Explain prints both. It is not safe for concurrent use.
type Listing struct {
	// ShowSecrets prints passwords and the values of encrypted files instead of "(secret)".
	ShowSecrets bool

	// Masked is set once the output has "(secret)" in place of a value.
	Masked bool

	inv   *Inventory
	hosts []Host
	tree  groupTree
	top   string // the root of the graph

	roster *liveRoster // nil until a host needs it
}

// Listing returns the listing of the hosts that match a pattern, with their groups. "all"
// includes empty groups. The errors are those of [Inventory.Match].
func (inv *Inventory) Listing(pattern string) (l *Listing, err error) {
	whole := inv.env.order.tree
	l = &Listing{inv: inv, hosts: inv.hosts, tree: whole, top: all}
	if pattern == all {
		return l, nil
	}
	l.hosts, err = inv.Match(pattern)
	if err != nil {
		return nil, err
	}
	if slices.Contains(whole.names, pattern) {
		l.top = pattern
	}
	hosts, groups := setOf(namesOf(l.hosts)), map[string]bool{}
	for _, h := range l.hosts {
		groups[ungrouped] = groups[ungrouped] || len(h.Groups) == 0
		for _, g := range h.Groups {
			groups[g] = true
		}
	}
	l.tree = groupTree{names: whole.names, hosts: restricted(whole.hosts, hosts), children: restricted(whole.children, groups)}
	return l, nil
}

// restricted returns the lists with only the names to keep.
func restricted(lists map[string][]string, keep map[string]bool) map[string][]string {
	kept := map[string][]string{}
	for group, names := range lists {
		kept[group] = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !keep[name] })
	}
	return kept
}

// Hosts returns the names of the hosts that match the pattern.
func (l *Listing) Hosts() []string { return namesOf(l.hosts) }

// members returns the hosts to list under a group.
func (l *Listing) members(group string) []string {
	if group == all {
		return nil
	}
	return l.tree.hosts[group]
}

// WriteGraph writes the tree of groups and hosts, like ansible-inventory --graph. If the
// pattern is the name of a group, the tree starts there.
func (l *Listing) WriteGraph(w io.Writer) error {
	out := bufio.NewWriter(w) // it keeps its error for Flush
	ctx := l.inv.env.Lifetime()
	var draw func(group string, depth int)
	draw = func(group string, depth int) {
		if ctx.Err() != nil { // groups with several parents can multiply the lines
			return
		}
		branch := strings.Repeat("  |", depth) + "--"
		for _, child := range l.tree.children[group] {
			_, _ = fmt.Fprintf(out, "%s@%s:\n", branch, escaped(child))
			draw(child, depth+1)
		}
		for _, host := range l.members(group) {
			_, _ = fmt.Fprintln(out, branch+escaped(host))
		}
	}
	_, _ = fmt.Fprintf(out, "@%s:\n", escaped(l.top))
	draw(l.top, 1)
	return cmp.Or(context.Cause(ctx), out.Flush())
}

// WriteList writes the groups and all variables as JSON, like ansible-inventory --list.
func (l *Listing) WriteList(w io.Writer) error {
	j := l.jsonWriter(w)
	keys := slices.DeleteFunc(slices.Clone(l.tree.names), func(g string) bool { return len(l.members(g))+len(l.tree.children[g]) == 0 })
	j.object(append(keys, "_meta"), func(group string) {
		if group == "_meta" {
			j.object([]string{"hostvars"}, func(string) { l.writeHostVars(j) })
			return
		}
		lists := map[string][]string{"children": l.tree.children[group], "hosts": l.members(group)}
		j.object(slices.DeleteFunc([]string{"children", "hosts"}, func(key string) bool { return len(lists[key]) == 0 }), func(key string) {
			j.sequence("[]", len(lists[key]), func(i int) { j.text(lists[key][i]) })
		})
	})
	return j.end()
}

func (l *Listing) writeHostVars(j *jsonWriter) {
	host := func(name string) Host { return l.inv.hosts[l.inv.byName[name]] }
	names := slices.DeleteFunc(namesOf(l.hosts), func(name string) bool { return len(host(name).Vars) == 0 })
	j.object(names, func(name string) { j.vars(l.inPlaybooks(host(name)).Vars) })
}

// inPlaybooks returns a host with the variables that it has in Ansible, except for those that a
// program has set; see [precedence].
func (l *Listing) inPlaybooks(h Host) Host {
	if _, disputed := l.inv.env.origin.disputed[h.Name]; !disputed {
		return h
	}
	if l.roster == nil {
		l.roster = newRoster(l.inv, Host{})
	}
	settled, _ := l.roster.Host(h.Name)
	h.Vars = maps.Clone(h.Vars)
	for name, v := range h.Vars {
		if theirs, ok := settled.Vars[name]; ok && v.owner != nil {
			h.Vars[name] = theirs
		}
	}
	return h
}

// WriteHost writes a host's variables as JSON, like ansible-inventory --host.
func (l *Listing) WriteHost(w io.Writer, h Host) error {
	j := l.jsonWriter(w)
	j.vars(l.inPlaybooks(h).Vars)
	return j.end()
}

// Explain writes each variable of a host with its file and line, its evaluated templates,
// and the values that it overrides. Connection settings from the [Config] come last.
func (l *Listing) Explain(w io.Writer, h Host) error {
	ours := h
	h = l.inPlaybooks(h)
	results, faults := evaluateAll(h) // first, since this finds secrets
	ourResults := results
	if _, disputed := l.inv.env.origin.disputed[h.Name]; disputed {
		ourResults, _ = evaluateAll(ours)
	}
	j := l.jsonWriter(w)
	j.oneLine = true
	line := func(label, name string, n value.Node) {
		j.write(escaped(label) + ": ")
		j.value(secret.IsName(name), n)
		j.write("\n")
	}
	for _, name := range h.Vars.Names() {
		v := h.Vars[name]
		line(name, name, v.node)
		j.write("  from " + escaped(v.origin()) + "\n")
		if err := faults[name]; err != nil {
			j.write("  cannot be evaluated: " + escaped(j.masked(err.Error())) + "\n")
		} else if result, ok := results[name]; ok {
			line("  evaluates to", name, result)
		}
		for _, old := range v.chain()[1:] {
			line("  overrides "+old.origin(), name, old.node)
		}
		own := ours.Vars[name]
		if !own.node.Same(v.node) {
			line("  for Go recipes", name, own.node)
			j.write("    from " + escaped(own.origin()) + "\n")
		}
		if result, ok := ourResults[name]; ok && !result.Same(results[name]) {
			line("  for Go recipes, evaluates to", name, result)
		}
	}
	reader := variableReader{host: &h, env: h.environment()}
	for _, e := range reader.env.from.Config.defaults.Connection {
		if v, _ := reader.lookup(aliasesOf(e.Key)...); v.node.Place.Config {
			line(e.Key, e.Key, v.node)
			j.write("  from " + escaped(v.origin()) + "\n")
		}
	}
	return j.out.Flush()
}

// evaluateAll returns the values of the variables that have templates, or their errors.
func evaluateAll(h Host) (results map[string]value.Node, faults map[string]error) {
	results, faults = map[string]value.Node{}, map[string]error{}
	for _, name := range h.Vars.Names() {
		if !h.Vars[name].node.HasTemplate() {
			continue
		}
		if v, err := h.Evaluate(name); err != nil {
			faults[name] = err
		} else {
			results[name] = v.node
		}
	}
	return results, faults
}
