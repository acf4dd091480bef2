package converge

import (
	"io/fs"
	"os"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/session"
)

// A step that joins a chain is prepared before the chain's commands run. That is wrong if one of them rewrites
// a source of the step, which is a file that it has read on the control node:
//
//	- command: sshd -t
//	  changed_when: false
//	- template: {src: motd.j2, dest: /etc/motd}    # motd.j2 is its source
//
// So the chain would end before each such step. It goes on only if nothing is lost by that:
//
//   - All its commands are declared read-only, the step is in sync, and no other change follows it.
//   - The host confirms that it does not have the file, as it would if it were the control node.
//   - The file is looked at again after the chain, since the host may have it at another path.
//
// Invariant: if the source has changed by then, the results from that step on are discarded. See
// TestTemplateFollowsReadOnlyCommandsInTheirChain.

// source is a path on the control node, as it was when a link of a chain was planned.
type source struct {
	link string // the ID of its step
	path string
	was  fs.FileInfo // nil if it did not exist
}

func (s source) changed() bool {
	is, err := os.Stat(s.path)
	if s.was == nil || err != nil {
		return s.was != nil || err == nil
	}
	return !os.SameFile(s.was, is) || s.was.Size() != is.Size() || !s.was.ModTime().Equal(is.ModTime()) || s.was.Mode() != is.Mode()
}

// onlyReads reports whether the plan changes nothing, or is a command that says so.
func (p plan) onlyReads() bool { return p.inSync() || p.change.Always && p.item.step.ReadOnly }

// mayHaveSources reports whether the host is the control node, or seems to share files with it.
func (h *Host) mayHaveSources() bool {
	return h.hasSources || h.inventory.Connection.Kind == inventory.Local
}

// watch reports whether a plan may follow the chain's commands although it has sources, and if so notes them.
func (c *flowChain) watch(p plan) bool {
	if c.writesSources || !p.onlyReads() {
		return false
	}
	var sources []source
	exists := false
	for _, path := range p.item.step.Ordering().Sources {
		info, err := os.Stat(path)
		if err == nil && !info.Mode().IsRegular() {
			return false
		}
		sources = append(sources, source{p.item.step.ID, path, info})
		exists = exists || err == nil
	}
	if exists { // or else the host's answer would say nothing
		c.sources = append(c.sources, sources...)
	}
	return exists
}

// absenceOfSources returns what the host has to confirm before the item follows a command, or nil.
func (it *item) absenceOfSources() *session.Absence {
	paths := it.step.Ordering().Sources
	if len(paths) == 0 {
		return nil
	}
	return &session.Absence{Paths: paths, Found: func() { it.host.hasSources = true }}
}

// reviewSources is called after the round trip of a chain.
func (h *Host) reviewSources(c *flowChain) {
	first := slices.IndexFunc(c.sources, source.changed)
	if first < 0 {
		return
	}
	h.hasSources = true
	if i := slices.IndexFunc(c.items, func(it *item) bool { return it.step.ID == c.sources[first].link }); i >= 0 {
		for _, it := range c.items[i:] {
			it.discarded = true
		}
	}
}
