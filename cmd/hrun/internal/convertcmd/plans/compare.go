package plans

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/describe"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Result is the comparison of one host.
type Result struct {
	Same        []Finding // what both would change, with the same result
	Differences []Finding
	Unknown     []Finding // what could not be compared
	Broken      bool      // a check has failed, so nothing was compared
}

// Finding is about a path, a package, a unit, an account, a command, a handler or a task. Its
// texts may hold secrets.
type Finding struct {
	Kind, Name string
	Aspect     string // such as "mode"; empty for the whole
	Sides      [2]Side
}

// Side is the part of one check in a finding. It is zero if that check has none.
type Side struct {
	Source
	Value string
	Text  *string // the content that differs, if it may be shown
	Why   string  // its task cannot be compared, such as "waits for an earlier change"
}

// Compare returns the result for a host, once both checks have ended.
func Compare(first, second *Check, host string) Result {
	c := comparison{plans: [2]*plan{first.host(host), second.host(host)}}
	if c.plans[0].broken || c.plans[1].broken {
		return Result{Broken: true}
	}
	for _, s := range union(c.plans[0].things, c.plans[1].things, compareSubjects) {
		things := [2]*thing{cmp.Or(c.plans[0].things[s], c.plans[0].idle[s]), cmp.Or(c.plans[1].things[s], c.plans[1].idle[s])}
		switch {
		case things[0] == nil:
			c.oneSided(s, 1)
		case things[1] == nil:
			c.oneSided(s, 0)
		default:
			c.shared(s, things)
		}
	}
	c.blindTasks()
	return c.Result
}

type comparison struct {
	Result
	plans [2]*plan
}

func compareSubjects(a, b subject) int {
	return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.name, b.name))
}

func union[K comparable, V any](a, b map[K]V, compare func(K, K) int) []K {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.SortFunc(keys, compare)
	return slices.Compact(keys)
}

// notShown stands for the values of a task with no_log.
const notShown = "(not shown)"

// finding returns one about an aspect, or about the whole of things, either of which may be nil.
func finding(s subject, name string, things [2]*thing) Finding {
	f := Finding{Kind: s.kind, Name: s.name, Aspect: name}
	some := func(is func(*thing) bool) bool {
		return slices.ContainsFunc(things[:], func(t *thing) bool { return t != nil && is(t) })
	}
	hidden, private := some(func(t *thing) bool { return t.hidden }), some(func(t *thing) bool { return t.private })
	if hidden && (s.kind == commandKind || s.kind == taskKind) || some(func(t *thing) bool { return t.unnamed }) {
		f.Name = notShown
	}
	for i, t := range things {
		if t == nil {
			continue
		}
		side := &f.Sides[i]
		side.Source, side.Why = t.Source, t.why
		switch a, has := t.aspects[name]; {
		case t.vague || name != "" && !has:
		case hidden:
			side.Value = notShown
		case name == "":
			side.Value = t.summary()
		case !a.isDigest(name):
			side.Value = a.value
		case private || a.secret:
			side.Value = notShown
		case a.text == nil:
			side.Value = "binary or large"
		default:
			side.Value, side.Text = describe.Plural(len(slices.Collect(strings.Lines(*a.text))), "line"), a.text
		}
	}
	return f
}

func (a aspect) isDigest(name string) bool { return name == content || a.text != nil || a.secret }

// summary lists the aspects, with the values that are short and no secret.
func (t *thing) summary() string {
	var first, rest []string
	for _, name := range slices.Sorted(maps.Keys(t.aspects)) {
		switch a := t.aspects[name]; {
		case name == change || name == "type" || name == state:
			first = append(first, a.value)
		case a.isDigest(name):
			rest = append(rest, name)
		default:
			rest = append(rest, name+" "+a.value)
		}
	}
	return strings.Join(append(first, rest...), ", ")
}

// shared compares what both sides change.
func (c *comparison) shared(s subject, things [2]*thing) {
	a, b := things[0], things[1]
	if a.why != "" || b.why != "" {
		c.Unknown = append(c.Unknown, finding(s, "", things))
		return
	}
	names := union(a.aspects, b.aspects, strings.Compare)
	if _, typed := a.aspects["type"]; typed && b.aspects["type"].value != "" && a.aspects["type"] != b.aspects["type"] {
		names = []string{"type"} // the rest follows from it
	}
	before := len(c.Differences) + len(c.Unknown)
	for _, name := range names {
		x, inA := a.aspects[name]
		y, inB := b.aspects[name]
		f, why := finding(s, name, things), ""
		switch {
		case x.value == sh.Masked && y.value == sh.Masked:
			why = "does not show a secret"
		case inA && inB && x.value == y.value:
			continue
		case inA && inB && (x.ownWords || y.ownWords) && x.dialect != y.dialect, !inA && a.mayOmit(y), !inB && b.mayOmit(x):
			why = "describes its change in other terms"
		default:
			c.Differences = append(c.Differences, f)
			continue
		}
		if f.Sides[1].Why = why; x.value == sh.Masked {
			f.Sides[0].Why = why
		}
		c.Unknown = append(c.Unknown, f)
	}
	if len(c.Differences)+len(c.Unknown) == before {
		c.Same = append(c.Same, finding(s, "", things))
	}
}

// mayOmit reports whether t may have the effect of an aspect that it lacks.
func (t *thing) mayOmit(other aspect) bool {
	sameTask, ownWords := false, false
	for _, a := range t.aspects {
		sameTask, ownWords = sameTask || a.dialect == other.dialect, ownWords || a.ownWords
	}
	if other.dialect == "" {
		_, isFile := t.aspects[content]
		return ownWords && isFile // its steps have only what differs, and the other side has a whole file
	}
	return !sameTask
}

// oneSided judges what only one side changes.
func (c *comparison) oneSided(s subject, side int) {
	var things [2]*thing
	things[side] = c.plans[side].things[s]
	t, f := things[side], finding(s, "", things)
	switch cause, excused := c.mayAlsoChange(s, 1-side); {
	case t.vague || t.maybe != "":
		f.Sides[side].Why = cmp.Or(t.why, t.maybe)
	case excused:
		f.Sides[1-side] = Side{Source: cause, Why: cause.why}
	default:
		f.Sides[side].Why = ""
		c.Differences = append(c.Differences, f)
		return
	}
	c.Unknown = append(c.Unknown, f)
}

// mayAlsoChange returns a task of one side that may change a subject without naming it. A task
// that the other side has too is no such cause.
func (c *comparison) mayAlsoChange(s subject, side int) (cause Source, found bool) {
	p, other := c.plans[side], c.plans[1-side]
	for _, task := range p.blind {
		if !slices.ContainsFunc(other.blind, task.sameTitle) {
			return task, true
		}
	}
	for _, own := range slices.SortedFunc(maps.Keys(p.things), compareSubjects) {
		t := p.things[own]
		cause = t.Source
		_, whole := t.aspects["type"]
		switch {
		case (own.holds(s) || s.holds(own)) && (t.vague || !whole && other.things[own] == nil):
		case s.kind == handlerKind && t.vague && other.things[own] == nil: // it may notify that
		case other.things[own] == nil && (own.kind == taskKind || s.kind == taskKind) && s.kind != handlerKind && own.kind != handlerKind &&
			!maps.Equal(t.dialects(), other.things[s].dialects()):
		default:
			continue
		}
		cause.why = cmp.Or(cause.why, "may do the same in other terms")
		return cause, true
	}
	return Source{}, false
}

func (s Source) sameTitle(other Source) bool { return s.Task == other.Task }

func (t *thing) dialects() map[string]bool {
	all := map[string]bool{}
	for _, a := range t.aspects {
		all[a.dialect] = true
	}
	return all
}

// blindTasks lists the tasks of which it is not even known what they concern.
func (c *comparison) blindTasks() {
	listed := map[string]bool{}
	for _, f := range c.Unknown {
		listed[f.Name] = listed[f.Name] || f.Kind == handlerKind
	}
	for _, task := range slices.Concat(c.plans[0].blind, c.plans[1].blind) {
		if listed[task.Task] {
			continue
		}
		listed[task.Task] = true
		f := Finding{Kind: taskKind, Name: task.Task}
		for i, p := range c.plans {
			if at := slices.IndexFunc(p.blind, task.sameTitle); at >= 0 {
				f.Sides[i] = Side{Source: p.blind[at], Why: p.blind[at].why}
			}
		}
		c.Unknown = append(c.Unknown, f)
	}
}
