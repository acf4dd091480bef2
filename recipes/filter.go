package recipes

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
)

// Filter selects a part of a play. A task has its own tags and those of its role and
// stage. As in Ansible, the lists also accept "all", "tagged" and "untagged". The zero
// value selects everything that is not tagged [Never].
//
// Handlers follow the tasks that notify them, and rolling updates keep all their steps.
type Filter struct {
	Tags     []string // only tasks with one of these tags, or with [Always]; empty means all
	SkipTags []string // no task with one of these tags; overrides Tags
	Stages   []string // only these stages, and those tagged [Always]; empty means all
}

// IsZero reports whether the filter names no tag and no stage.
func (f Filter) IsZero() bool { return len(f.Tags)+len(f.SkipTags)+len(f.Stages) == 0 }

// Build is like [BuildContext], and removes what the filter does not select. A stage that
// is left out stays in the play, without hosts. See also [Play.CheckFilter].
func (f Filter) Build(ctx context.Context, known Facts, inv *inventory.Inventory, secrets Secrets, rs ...Recipe) (*Play, error) {
	p := &Play{ctx: ctx, Inventory: inv, Secrets: remembered(secrets), known: known, filter: f}
	if err := p.build(rs); err != nil {
		return nil, err
	}
	if !f.IsZero() || slices.Contains(p.tags, Never) {
		f.trim(p)
	}
	return p, nil
}

func (f Filter) trim(p *Play) {
	incomplete, kept := map[string]bool{}, map[string]bool{}
	for _, n := range p.Needs() {
		incomplete[n.Host.Name] = true
	}
	for _, s := range p.Stages {
		if len(f.Stages) > 0 && !slices.Contains(f.Stages, s.Name) && !slices.Contains(s.Tags, Always) {
			s.Hosts = nil
		}
		s.Hosts = slices.DeleteFunc(s.Hosts, func(h *Host) bool { return !f.trimHost(h, s.Tags) && !incomplete[h.Name] })
		if len(s.Hosts) == 0 {
			s.Creates, s.Confirm = nil, ""
		}
		for _, h := range s.Hosts {
			kept[h.Name] = true
		}
	}
	p.asked.needs = slices.DeleteFunc(p.asked.needs, func(n Need) bool { return !n.All && !kept[n.Host.Name] })
}

// trimHost removes the tasks that are not selected, and the handlers that only they
// notify. It reports whether any work is left.
func (f Filter) trimHost(h *Host, stageTags []string) bool {
	wanted := map[*Handler]bool{}
	h.Work = slices.DeleteFunc(h.Work, func(w Work) bool {
		_, flush := w.Task.(Debt)
		keep := flush || slices.ContainsFunc(h.tagSets(w.Task), func(tags []string) bool { return f.selects(slices.Concat(stageTags, tags)) })
		for _, hd := range w.Notify {
			wanted[hd] = wanted[hd] || keep
		}
		return !keep
	})
	h.Handlers = slices.DeleteFunc(h.Handlers, func(hd *Handler) bool {
		keep, notified := wanted[hd]
		return !keep && (notified || !f.selects(stageTags))
	})
	h.Work = slices.DeleteFunc(h.Work, func(w Work) bool {
		d, flush := w.Task.(Debt)
		return flush && !slices.Contains(h.Handlers, d.Handler)
	})
	return len(h.Work)+len(h.Handlers) > 0
}

// selects reports whether a task with these tags runs.
func (f Filter) selects(tags []string) bool {
	has := func(tag string) bool { return slices.Contains(tags, tag) }
	class := "tagged"
	if len(tags) == 0 {
		class = "untagged"
	}
	switch {
	case slices.ContainsFunc(f.SkipTags, has) || slices.Contains(f.SkipTags, class):
		return false
	case has(Always):
		return true
	case slices.Contains(f.SkipTags, "all"):
		return false
	case slices.ContainsFunc(f.Tags, has):
		return true
	}
	return !has(Never) && (len(f.Tags) == 0 || slices.Contains(f.Tags, "all") || slices.Contains(f.Tags, class))
}

func isWildcard(tag string) bool { return tag == "all" || tag == "tagged" || tag == "untagged" }

// CheckFilter returns a [*FilterError] if the play's filter names a tag or a stage that
// the play does not have. Call it once the facts are known, since they can add both.
func (p *Play) CheckFilter() error {
	for _, tag := range slices.Concat(p.filter.Tags, p.filter.SkipTags) {
		if !isWildcard(tag) && tag != Always && tag != Never && !slices.Contains(p.tags, tag) {
			return &FilterError{Kind: "tag", Name: tag, Known: p.Tags()}
		}
	}
	var stages []string
	for _, s := range p.Stages {
		stages = append(stages, s.Name)
	}
	for _, name := range p.filter.Stages {
		if !slices.Contains(stages, name) {
			return &FilterError{Kind: "stage", Name: name, Known: stages}
		}
	}
	return nil
}

// FilterError reports a name in a [Filter] that matches nothing.
type FilterError struct {
	Kind  string // "tag" or "stage"
	Name  string
	Known []string // the play's names of that kind
}

func (e *FilterError) Error() string {
	switch near := inventory.Nearest(e.Name, e.Known); {
	case near != "":
		return fmt.Sprintf("unknown %s %q (did you mean %q?)", e.Kind, e.Name, near)
	case len(e.Known) == 0:
		return fmt.Sprintf("unknown %s %q; the recipe has no %[1]ss", e.Kind, e.Name)
	}
	return fmt.Sprintf("unknown %s %q; the recipe has: %s", e.Kind, e.Name, strings.Join(e.Known, ", "))
}
