// Package handlerid keeps a pending handler or rolling update from being lost to another one of its name, as
// in another recipe or release.
//
// The name says which handler runs for a marker, so the namesake runs, and removes it. But the marker also notes
// the [ID] of its own handler. So the namesake's run first sets a copy aside, which the next run of the right
// recipe takes back; see [Match].
package handlerid

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/tasks"
)

const (
	idPrefix  = "handler 1 " // with its version; the keys follow
	keyLength = 8            // hex digits
)

// ID has several short digests of a handler or a rolling update. Any one of them identifies it, so that a
// user can fix its script, or change the tasks that notify it.
type ID []string

// Hide removes the secrets from a text.
type Hide func(string) string

// OfHandler takes the marker of a handler, and the steps that may notify it.
func OfHandler(m program.Marker, work []*program.Step, hide Hide) ID {
	action := string(m.Action.Do())
	if inYAML, is := m.Action.(program.Interpreted); is {
		action = inYAML.Text
	}
	action = hide(action)
	if holder, is := m.Action.(tasks.Secretive); is {
		for _, s := range holder.Secrets() { // a short one is not masked
			action = strings.ReplaceAll(action, s.Reveal(), "")
		}
	}
	return ID{key(action), hide.keyOfSet(causesOf(m, work))}
}

// OfUpdate is like [OfHandler] for a rolling update. Both its work and its gate may name a release, so an
// update from the same package is also the same if it has the same tasks in After.
func OfUpdate(update program.Part, work []*program.Step, hide Hide) ID {
	var causes []string
	for s := range program.Walk(update.Work...) {
		causes = append(causes, s.Title)
		if s.Marker != nil {
			causes = append(causes, causesOf(*s.Marker, work)...)
		}
	}
	after, gate := hide.keyOfSteps(update.After), hide.keyOfSteps(update.Gate)
	return ID{key(after, gate), hide.keyOfSet(causes), key(after, update.Caller.Package())}
}

// causesOf returns the titles of the steps that notify a marker. If only YAML or functions of After
// do that, it returns those of all steps.
func causesOf(marker program.Marker, work []*program.Step) []string {
	var causes, all []string
	for s := range program.Walk(work...) {
		all = append(all, s.Title)
		if slices.ContainsFunc(s.Notify, func(m program.Marker) bool { return m.Name == marker.Name }) {
			causes = append(causes, s.Title)
		}
	}
	if len(causes) == 0 {
		return all
	}
	return causes
}

func key(texts ...string) string { return stepid.Sum(texts...)[:keyLength] }

func (hide Hide) keyOfSet(texts []string) string {
	var hidden []string
	for _, text := range texts {
		hidden = append(hidden, hide(text))
	}
	slices.Sort(hidden)
	return key(slices.Compact(hidden)...)
}

func (hide Hide) keyOfSteps(steps []*program.Step) string {
	var texts []string
	for _, s := range steps {
		content := stepid.Of(s.Title, s.Task)
		isSecret := func(text string) bool { return slices.Contains(content.Secrets, text) }
		texts = append(texts, slices.DeleteFunc(content.Texts, isSecret)...)
	}
	return hide.keyOfSet(texts)
}

// Note returns the ID as a line of a marker.
func (id ID) Note() string { return idPrefix + strings.Join(id, " ") }

// IsNote reports whether a line of a marker is from [ID.Note].
func IsNote(line string) bool { return strings.HasPrefix(line, idPrefix) }

// Owns reports whether a line of a marker is the note of this handler, perhaps from before an edit.
func (id ID) Owns(line string) bool {
	keys, isNote := strings.CutPrefix(line, idPrefix)
	return isNote && slices.ContainsFunc(strings.Fields(keys), func(key string) bool { return slices.Contains(id, key) })
}

// Disowns reports whether a line of a marker is the note of another handler.
func (id ID) Disowns(line string) bool { return IsNote(line) && !id.Owns(line) }
