// Package handlerid keeps a pending handler or rolling update from being lost to another one of its name, as
// in another recipe, playbook or release.
//
// The name says which handler runs for a marker, so the namesake runs, and removes it. But the marker also notes
// the [ID] of its own handler. So the namesake's run first sets a copy aside, which the next run of the right
// recipe takes back; see [Match].
package handlerid

import (
	"fmt"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// NotePrefix starts an [ID.Note], and has its version. The keys follow.
const NotePrefix = "handler 1 "

const builtInKey = "built-in"

// ID has several short digests of a handler or a rolling update. Any one of them identifies it, so that a
// user can fix its script, or change the tasks that notify it.
type ID program.HandlerID

// Hide removes the secrets from a text.
type Hide func(string) string

// Work has the steps that may notify a handler.
type Work struct {
	Home   string         // names the stage or the play
	Caller program.Caller // has declared the handler; may be unknown

	Setting Setting         // of an action in Go
	Titles  func() []string // see [program.Part.Titles]; may be nil

	Unfiltered func() []program.HostStage // see [program.Part.Unfiltered]; may be nil

	Stage []*program.Step // of the stage that first declares it
	Later []*program.Step
}

// OfHandler returns the digests of a handler's action, and of its recipe and causes.
func OfHandler(m program.Marker, work Work, hide Hide) ID {
	id := ofHandler(m, work, hide)
	if whole, part := work.withoutFilter(m.Name); part != nil {
		id = id.With(ofHandler(m, whole, hide))
	}
	return id
}

func ofHandler(m program.Marker, work Work, hide Hide) ID {
	action := stepid.Of(fmt.Sprintf("%T", m.Action), m.Action)
	if action.Partial {
		action.Texts = append(action.Texts, string(m.Action.Do()))
	}
	actionKey := stepid.Short(hide.textsOf(action)...)
	interpreted, _ := m.Action.(program.Interpreted)
	if source, inYAML := interpreted.Source.(Describer); inYAML {
		return OfEmbedded(m, source.Describe(hide), work, hide).With(ID{Accepted: []string{actionKey}})
	}
	causes := causesOf(m, work)
	titles := hide.keyOfSet(titlesOf(causes))
	home := work.homeOf(causes, hide)
	digests := []string{actionKey}
	call := callOf(m.Action)
	if call != nil {
		digests = append(digests, hide.keyOfCalls([]Call{call}))
	}
	setting := work.Setting
	setting.addTyped(call)
	setting.Unknown = setting.Unknown || !slices.Equal(hide.textsOf(action), action.Texts) || call.HasSecret(hide)
	id := ID{Keys: []string{stepid.Short(home, titles)}, Accepted: []string{titles}}
	return id.With(ID{Keys: setting.keys(call["become_user"], hide, digests...), Accepted: digests}).With(work.acrossFilters(hide, actionKey))
}

// OfUpdate is like [OfHandler] for a rolling update. Both its work and its gate may name a release, so an
// update from the same stage and function is also the same if it has the same tasks in After.
func OfUpdate(update program.Part, work Work, hide Hide) ID {
	id := ofUpdate(update, work, hide)
	for _, end := range update.End {
		if whole, part := work.withoutFilter(end.Marker.Name); part != nil {
			id = id.With(ofUpdate(*part, whole, hide))
		}
	}
	return id
}

func ofUpdate(update program.Part, work Work, hide Hide) ID {
	var causes []*program.Step
	for s := range program.Walk(update.Work...) {
		causes = append(causes, s)
		if s.Marker != nil {
			causes = append(causes, causesOf(*s.Marker, work)...)
		}
	}
	after, gate := hide.keyOfSteps(update.After), hide.keyOfSteps(update.Gate)
	titles := hide.keyOfSet(titlesOf(causes))
	home := work.homeOf(nil, hide)
	return ID{
		Keys:     []string{stepid.Short(after, gate), stepid.Short(home, titles), stepid.Short(home, after)},
		Accepted: []string{titles, stepid.Short(after, update.Caller.Package())},
	}
}

// AsBuiltIn adds the key of all built-in recipes. They share their names on purpose: the next one to run completes
// the work in its own way, so that none resumes an outdated procedure.
func (id ID) AsBuiltIn() ID { return id.With(ID{Keys: []string{builtInKey}}) }

// With returns an ID that owns the markers of both.
func (id ID) With(other ID) ID {
	return ID{Keys: union(id.Keys, other.Keys), Accepted: union(id.Accepted, other.Accepted), Offered: union(id.Offered, other.Offered)}
}

func union(list, more []string) []string {
	for _, text := range more {
		if !slices.Contains(list, text) {
			list = append(slices.Clip(list), text)
		}
	}
	return list
}

// acrossFilters identifies a handler in an unchanged stage, since a retry with other tags has other causes.
func (work Work) acrossFilters(hide Hide, digests ...string) ID {
	if work.Titles == nil {
		return ID{}
	}
	return ID{Keys: []string{stepid.Short(work.homeOf(nil, hide), hide.keyOfSet(work.Titles()), stepid.SumOfSet(digests))}}
}

// homeOf identifies a recipe by its stage, and by the functions that add the handler and its causes. Unlike
// paths and lines, those outlast an edit and a move of the checkout.
func (work Work) homeOf(causes []*program.Step, hide Hide) string {
	names := []string{work.Home, functionOf(work.Caller)}
	for _, s := range causes {
		names = append(names, functionOf(s.Caller))
	}
	if slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, "main.") }) {
		build, known := debug.ReadBuildInfo() // every program has that package
		if known {
			names = append(names, build.Path)
		}
	}
	return hide.keyOfSet(names)
}

// functionOf leaves out hrun's own functions, which another version may rename.
func functionOf(c program.Caller) string {
	if c.InHrun() {
		return ""
	}
	return c.Function()
}

// causesOf returns the steps that notify a marker. If only YAML or functions of After
// do that, it returns the whole stage.
func causesOf(marker program.Marker, work Work) (causes []*program.Step) {
	for s := range program.Walk(slices.Concat(work.Stage, work.Later)...) {
		if slices.ContainsFunc(s.Notify, func(m program.Marker) bool { return m.Name == marker.Name }) {
			causes = append(causes, s)
		}
	}
	if len(causes) > 0 {
		return causes
	}
	return slices.Collect(program.Walk(work.Stage...))
}

func titlesOf(steps []*program.Step) (titles []string) {
	for _, s := range steps {
		titles = append(titles, s.Title)
	}
	return titles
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

// IsZero reports whether the handler goes by its name alone.
func (id ID) IsZero() bool { return len(id.Keys) == 0 }

// Note returns the ID as a line of a marker, or "" if it is zero.
func (id ID) Note() string {
	if id.IsZero() {
		return ""
	}
	return NotePrefix + strings.Join(slices.Concat(id.Keys, id.Offered), " ")
}

// IsNote reports whether a line of a marker is from [ID.Note].
func IsNote(line string) bool { return strings.HasPrefix(line, NotePrefix) }

// Owns reports whether a line of a marker is the note of this handler, perhaps from before an edit.
func (id ID) Owns(line string) bool {
	keys, isNote := strings.CutPrefix(line, NotePrefix)
	return isNote && slices.ContainsFunc(strings.Fields(keys), func(key string) bool {
		return slices.Contains(id.Keys, key) || slices.Contains(id.Accepted, key)
	})
}

// Disowns reports whether a line of a marker is the note of another handler.
func (id ID) Disowns(line string) bool { return !id.IsZero() && IsNote(line) && !id.Owns(line) }
