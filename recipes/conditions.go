package recipes

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// nameConditions gives each task with [Step.IfChanged] its marker; see [stepid.Family]. In is the
// branch that has added the work, or nil.
func (h *Host) nameConditions(in *branch) {
	h.noteNamesakes(in)
	if len(h.conditions) == 0 {
		return
	}
	key, keys := h.keysOf(in)
	families := map[string]*stepid.Family{}
	members := map[*options]*stepid.Member{}
	for _, w := range h.Work {
		if w.options == nil || w.options.condition == "" {
			continue
		}
		name := h.within + w.Task.String()
		if families[name] == nil {
			families[name] = &stepid.Family{Name: name, Branch: key, Branches: keys, All: families}
		}
		members[w.options] = h.memberOf(w, w.caller, w.options.causes)
		families[name].Members = append(families[name].Members, members[w.options])
	}
	h.warnOfHiddenTwins(members)
	for _, f := range families {
		f.AssignKeys()
	}
	for o, m := range members {
		o.marker = new(program.MarkerOfMember(m))
	}
}

// noteNamesakes tells each branch which others follow a step of the same title.
func (h *Host) noteNamesakes(in *branch) {
	byTitle := map[string][]*branch{}
	for _, w := range h.Work {
		if w.branch != nil {
			byTitle[w.branch.of.title] = append(byTitle[w.branch.of.title], w.branch)
		}
	}
	for _, namesakes := range byTitle {
		for _, b := range namesakes {
			b.outer = in
			b.namesakes = namesakes
		}
	}
}

// keysOf returns what sets a branch apart from its namesakes, and the same for all of them. Both are empty
// if neither it nor a branch around it has any.
func (h *Host) keysOf(b *branch) (own string, all []string) {
	if b == nil {
		return "", nil
	}
	if len(b.namesakes) < 2 {
		return h.keysOf(b.outer)
	}
	first := b.namesakes[0]
	if first.keys == nil {
		var members []*stepid.Member
		for _, other := range b.namesakes {
			members = append(members, h.memberOf(other.source, other.caller, nil))
		}
		first.keys = stepid.Distinguish(members)
	}
	return first.keys[slices.Index(b.namesakes, b)], first.keys
}

func (h *Host) memberOf(w Work, caller program.Caller, causes []Step) *stepid.Member {
	m := &stepid.Member{Line: caller.Short(), Task: stepid.Of(w.taskValues()...), Content: w.content()}
	for _, cause := range causes {
		if earlier, ok := cause.work(); ok { // they may be all that differs
			more := earlier.content()
			m.Content.Texts = append(m.Content.Texts, more.Texts...)
			m.Content.Secrets = append(m.Content.Secrets, more.Secrets...)
		}
	}
	m.Hide = h.hider(w.Task, m.Content.Secrets)
	for _, cause := range causes {
		title := cause.title
		if on := cause.options.on; on != nil {
			title = delegatedTitle(on.Name, title)
		}
		m.Causes = append(m.Causes, m.Hide(title))
	}
	return m
}

// hider returns a function that removes from a text all that is a secret, or looks like one.
func (h *Host) hider(t tasks.Task, own []string) func(string) string {
	var known []sh.Secret
	if h.play != nil {
		known = slices.Concat(h.play.KnownSecrets(), h.play.Concealed())
	}
	if holder, ok := t.(tasks.Secretive); ok {
		known = append(known, holder.Secrets()...)
	}
	values := slices.Concat(own, secret.Convert(known, sh.Secret.Reveal))
	values = slices.DeleteFunc(values, func(v string) bool { return v == "" })
	slices.Sort(values)
	var set secret.Set
	set.Add(values...)
	return func(text string) string {
		text = set.Text(text)
		for _, v := range values { // the set ignores short ones
			text = strings.ReplaceAll(text, v, sh.Masked)
		}
		return redact.Message(text)
	}
}

// conditionMarker returns the marker of a task with [Step.IfChanged].
func (o *options) conditionMarker() program.Marker {
	if o.marker == nil { // the host is not part of a build
		return program.ConditionMarker(o.condition)
	}
	return *o.marker
}
