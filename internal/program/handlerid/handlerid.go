// Package handlerid keeps a pending handler or rolling update from being lost to another one of its name, as
// in another recipe or release.
//
// The name says which handler runs for a marker, so the namesake runs, and removes it. But the marker also notes
// the [ID] of its own handler. So the namesake's run first sets a copy aside, which the next run of the right
// recipe takes back; see [Match].
package handlerid

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

const idPrefix = "handler 1 " // with its version; the keys follow

// ID has several short digests of a handler or a rolling update. Any one of them identifies it, so that a
// user can fix its script, or change the tasks that notify it.
type ID []string

// Hide removes the secrets from a text.
type Hide func(string) string

// Work has the steps that may notify a handler.
type Work struct {
	Stage []*program.Step // of the stage that first declares it
	Later []*program.Step
}

// OfHandler returns the digests of a handler's action and of its causes.
func OfHandler(m program.Marker, work Work, hide Hide) ID {
	action := stepid.Of(fmt.Sprintf("%T", m.Action), m.Action)
	if action.Partial {
		action.Texts = append(action.Texts, string(m.Action.Do()))
	}
	return ID{stepid.Short(hide.textsOf(action)...), hide.keyOfSet(causesOf(m, work))}
}

// OfUpdate is like [OfHandler] for a rolling update. Both its work and its gate may name a release, so an
// update from the same package is also the same if it has the same tasks in After.
func OfUpdate(update program.Part, work Work, hide Hide) ID {
	var causes []string
	for s := range program.Walk(update.Work...) {
		causes = append(causes, s.Title)
		if s.Marker != nil {
			causes = append(causes, causesOf(*s.Marker, work)...)
		}
	}
	after, gate := hide.keyOfSteps(update.After), hide.keyOfSteps(update.Gate)
	return ID{stepid.Short(after, gate), hide.keyOfSet(causes), stepid.Short(after, update.Caller.Package())}
}

// causesOf returns the titles of the steps that notify a marker. If only YAML or functions of After
// do that, it returns those of the whole stage.
func causesOf(marker program.Marker, work Work) (causes []string) {
	for s := range program.Walk(slices.Concat(work.Stage, work.Later)...) {
		if slices.ContainsFunc(s.Notify, func(m program.Marker) bool { return m.Name == marker.Name }) {
			causes = append(causes, s.Title)
		}
	}
	if len(causes) > 0 {
		return causes
	}
	for s := range program.Walk(work.Stage...) {
		causes = append(causes, s.Title)
	}
	return causes
}

// textsOf drops the secrets that are fields, since a short one is not masked.
func (hide Hide) textsOf(content stepid.Content) (texts []string) {
	for _, text := range content.Texts {
		if !slices.Contains(content.Secrets, text) {
			texts = append(texts, hide(text))
		}
	}
	return texts
}

func (hide Hide) keyOfSet(texts []string) string {
	hidden := hide.textsOf(stepid.Content{Texts: texts})
	slices.Sort(hidden)
	return stepid.Short(slices.Compact(hidden)...)
}

func (hide Hide) keyOfSteps(steps []*program.Step) string {
	var keys []string
	for _, s := range steps {
		keys = append(keys, stepid.Short(hide.textsOf(stepid.Of(s.Title, s.Task))...))
	}
	slices.Sort(keys)
	return stepid.Short(keys...)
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
