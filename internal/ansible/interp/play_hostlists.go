package interp

import (
	"cmp"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// members is what the lists of a play's hosts are made from, besides the failures. As in Ansible, it
// is reset for each batch.
type members struct {
	matched  []string        // the hosts of the play's pattern, whatever its order says; nil for a role in a Go recipe
	added    []string        // the hosts of add_host, even if they do not match
	left     map[string]bool // the hosts that end_host has taken out, or whose failure has been cleared
	mayLeave string          // check mode: the title of an end_host that waits
	followed int             // how many of the engine's failed hosts [batch.follow] has seen

	hostLists *hostLists // caches [batch.lists]; nil after a change
}

// hostLists are the values of ansible_play_hosts_all, ansible_play_hosts and ansible_play_batch.
type hostLists struct {
	all            []any
	healthy, batch any // lists, or unknown
}

func (b *batch) lists() hostLists {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.hostLists != nil {
		return *b.hostLists
	}
	hosts := b.matched
	if hosts == nil {
		hosts = b.Hosts
	}
	hosts = slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return !b.selected(host) })
	all := []any{}
	healthy := []any{}
	batch := []any{}
	seen := map[string]bool{}
	for _, host := range append(hosts, b.added...) {
		if seen[host] {
			continue
		}
		all = append(all, host)
		seen[host] = true
		b.play.run.with(host, func(h *hostState) {
			if !h.failed && !b.left[host] {
				healthy = append(healthy, host)
			}
		})
	}
	for _, host := range b.Hosts {
		if !b.failed[host] && !b.left[host] {
			batch = append(batch, host)
		}
	}
	b.hostLists = &hostLists{all, healthy, batch}
	if b.mayLeave != "" {
		b.hostLists.healthy = jinja.Unknown{Cause: b.mayLeave}
		b.hostLists.batch = jinja.Unknown{Cause: b.mayLeave}
	}
	return *b.hostLists
}

func (b *batch) changeMembers(change func(*members)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	change(&b.members)
	b.hostLists = nil
}

// follow brings the lists up to date in the stage of a Go recipe, where other tasks can fail too.
func (b *batch) follow(stage []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.matched == nil {
		b.matched = stage
		b.hostLists = nil
	}
	for _, host := range b.Failed[b.followed:] {
		b.play.run.with(host, func(h *hostState) { h.failed = true })
		b.failed[host] = true
		b.hostLists = nil
	}
	b.followed = len(b.Failed)
}

// leave takes a host out of the lists. Unless doubt is empty, a check only knows that it may leave.
func (b *batch) leave(host, doubt string) {
	b.changeMembers(func(m *members) {
		m.left[host] = m.left[host] || doubt == ""
		m.mayLeave = cmp.Or(m.mayLeave, doubt)
	})
}

// leavesOneByOne reports whether a task is an end_host whose condition may depend on who has left.
// Ansible decides that for one host after the other.
func (w *walker) leavesOneByOne(t *project.Task, sc *scope) bool {
	if t.Module != "meta" || w.free || metaAction(t) != "end_host" {
		return false
	}
	names := map[string]bool{}
	view := w.quietVariables(sc, nil)
	for _, n := range sc.keywords.When {
		view.Mention(names, n, true)
	}
	return names["ansible_play_hosts"] || names["ansible_play_batch"] || names["play_hosts"]
}

// add makes an addition to the inventory.
func (b *batch) add(a *addition) {
	a.apply(b.play.run.vars)
	b.play.outdated.Store(true)
	if a.changed && a.variables != nil {
		b.changeMembers(func(m *members) { m.added = append(m.added, a.host) })
	}
}

// refresh reads the inventory again.
func (b *batch) refresh() error {
	p := b.play
	if err := p.run.vars.RefreshInventory(); err != nil {
		return err
	}
	p.outdated.Store(true)
	p.mu.Lock()
	matched := p.matchAgain()
	p.mu.Unlock()
	b.changeMembers(func(m *members) {
		m.matched = matched
		m.added = nil
	})
	return nil
}

// matchAgain returns the hosts of the play's pattern as the inventory is now. The caller holds p.mu.
func (p *Play) matchAgain() []string {
	if p.outdated.Swap(false) && p.matched != nil {
		if names, _, err := p.run.vars.MatchQuietly(p.pattern); err == nil {
			p.matched = append([]string{}, names...)
		}
	}
	return p.matched
}
