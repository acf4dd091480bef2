package recipes

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
)

// Tags with a special meaning for a [Filter].
const (
	Always = "always" // runs unless one of its tags is skipped
	Never  = "never"  // runs only if one of its tags is requested
)

// Tagged returns a role that adds the tags to all tasks of r.
func Tagged(r Role, tags ...string) Role {
	return RoleFunc(func(h *Host) error {
		defer h.Tag(tags...).enter()()
		return r.On(h)
	})
}

// Tag returns a view of the host that tags the tasks added through it:
//
//	h.Tag("config").DoThen(conf, reload)
func (h *Host) Tag(tags ...string) TaggedHost {
	if err := checkTags(tags); err != nil {
		h.fault(err)
	}
	return TaggedHost{h, tags}
}

// TaggedHost adds tagged tasks to a host; see [Host.Tag].
type TaggedHost struct {
	host *Host
	tags []string
}

// enter applies the tags to everything that is added until leave is called.
func (t TaggedHost) enter() (leave func()) {
	outer := t.host.tags
	t.host.tags = slices.Concat(outer, t.tags)
	if p := t.host.play; p != nil {
		p.declareTags(t.tags)
	}
	return func() { t.host.tags = outer }
}

// Do is [Host.Do] with the tags.
func (t TaggedHost) Do(ts ...tasks.Task) {
	defer t.enter()()
	t.host.Do(ts...)
}

// DoThen is [Host.DoThen] with the tags.
func (t TaggedHost) DoThen(task tasks.Task, notify ...*Handler) {
	t.DoWithin(Limits{}, task, notify...)
}

// DoOn is [Host.DoOn] with the tags.
func (t TaggedHost) DoOn(other inventory.Host, task tasks.Task, notify ...*Handler) {
	t.DoThen(Delegated{other, task}, notify...)
}

// DoWithin is [Host.DoWithin] with the tags.
func (t TaggedHost) DoWithin(l Limits, task tasks.Task, notify ...*Handler) {
	defer t.enter()()
	t.host.DoWithin(l, task, notify...)
}

// TagsOf returns the sorted tags of one of the host's tasks, without those of the stage.
func (h *Host) TagsOf(t tasks.Task) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(h.tagSets(t)...))))
}

// tagSets returns the tags of each call that added the task. They are kept apart, so
// that skipping one role does not take a shared task from another.
func (h *Host) tagSets(t tasks.Task) [][]string {
	if len(h.tagged) > 0 {
		if sets, ok := h.tagged[t.String()]; ok {
			return sets
		}
	}
	return [][]string{nil}
}

// setTagSets records the tags of a task. Untagged tasks cost no memory.
func (h *Host) setTagSets(t tasks.Task, sets ...[]string) {
	if len(slices.Concat(sets...)) == 0 {
		return
	}
	if h.tagged == nil {
		h.tagged = map[string][][]string{}
	}
	h.tagged[t.String()] = slices.CompactFunc(sets, slices.Equal)
}

// Tags returns the sorted tags of the play, including those that a filter left out.
func (p *Play) Tags() []string { return slices.Clone(p.tags) }

func (p *Play) declareTags(tags []string) {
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
