package recipes

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
)

// Tags with a special meaning for a [Filter].
const (
	Always = "always" // runs unless one of its tags is skipped
	Never  = "never"  // runs only if one of its tags is requested
)

// Tagged returns a role that adds the tags to all tasks of r.
func Tagged(r Role, tags ...string) Role { return RoleFunc(taggedRole{&r, tags}.on) }

// taggedRole replaces a closure, which would count as the user's code wherever [Tagged] is inlined.
type taggedRole struct {
	role *Role // a pointer, so that a build can recognize it
	tags []string
}

func (t taggedRole) on(h *Host) error {
	h.AddError(checkTags(t.tags))
	defer h.tag(t.tags)()
	role := *t.role
	if h.building {
		h.roles = append(slices.Clip(h.roles), role)
	}
	if h.play != nil {
		program.PerBuild(h.play.Context(), t.role, func() bool {
			h.play.held().Search(role)
			return true
		})
	}
	return role.On(h)
}

// tag applies the tags to everything that is added until leave is called.
func (h *Host) tag(tags []string) (leave func()) {
	outer := h.tags
	h.tags = slices.Concat(outer, tags)
	h.play.declareTags(tags)
	return func() { h.tags = outer }
}

// TagsOf returns the sorted tags of the host's tasks that have the name of t, without
// those of the stage.
func (h *Host) TagsOf(t tasks.Task) []string {
	var all Work
	name := t.String()
	for _, w := range h.Work {
		if len(w.tags) > 0 && w.Task.String() == name {
			all.tags = append(all.tags, w.tags...)
		}
	}
	return all.Tags()
}

// Tags returns the sorted tags of the work, without those of the stage.
func (w Work) Tags() []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(w.tags...))))
}

// tagSets returns the tags of each call that added the work. They are kept apart, so
// that skipping one role does not take a shared task from another.
func (w Work) tagSets() [][]string {
	if w.tags == nil {
		return [][]string{nil}
	}
	return w.tags
}

// addTags records another call that added the work. Untagged work costs no memory.
func (w *Work) addTags(tags []string) {
	if w.tags != nil || len(tags) > 0 {
		w.tags = slices.CompactFunc(append(w.tagSets(), tags), slices.Equal)
	}
}

// Tags returns the sorted tags of the play, including those that a filter left out.
func (p *Play) Tags() []string { return slices.Clone(p.tags) }

// declareTags does nothing if p is nil.
func (p *Play) declareTags(tags []string) {
	if p == nil {
		return
	}
	for _, tag := range tags {
		if i, found := slices.BinarySearch(p.tags, tag); !found {
			p.tags = slices.Insert(p.tags, i, tag)
		}
	}
}

func checkTags(tags []string) error {
	for _, tag := range tags {
		switch {
		case tag == "" || strings.ContainsFunc(tag, func(r rune) bool { return r == ',' || unicode.IsSpace(r) }):
			return fmt.Errorf("tag %q must be one word without commas", tag)
		case isWildcard(tag):
			return fmt.Errorf("tag %q is reserved", tag)
		}
	}
	return nil
}
