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
	Unmatched   int       // how many of those only one side is known to have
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
	c := comparison{plans: [2]*plan{first.host(host), second.host(host)}, same: map[subject]bool{}}
	if c.plans[0].broken || c.plans[1].broken {
		return Result{Broken: true}
	}
	subjects := union(c.plans[0].things, c.plans[1].things, compareSubjects)
	for _, s := range subjects {
		if things := c.things(s); things[0] != nil && things[1] != nil {
			c.shared(s, things)
		}
	}
	c.compareOrder()
	for _, s := range subjects {
		switch things := c.things(s); {
		case things[0] == nil:
			c.oneSided(s, 1)
		case things[1] == nil:
			c.oneSided(s, 0)
		case c.same[s]:
			c.Same = append(c.Same, finding(s, "", things))
		}
	}
	c.unsteadyTasks()
	for _, list := range [][]Finding{c.Differences, c.Unknown} {
		slices.SortStableFunc(list, func(a, b Finding) int { return compareSubjects(subject{a.Kind, a.Name}, subject{b.Kind, b.Name}) })
	}
	c.blindTasks()
	return c.Result
}

type comparison struct {
	Result
	plans     [2]*plan
	same      map[subject]bool
	landmarks []pair // the changes that both sides make in the same order
}

// things returns what each side does to a subject. Either may be nil.
func (c *comparison) things(s subject) [2]*thing {
	return [2]*thing{cmp.Or(c.plans[0].things[s], c.plans[0].idle[s]), cmp.Or(c.plans[1].things[s], c.plans[1].idle[s])}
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
		f.Sides[1].Why = why
		if x.value == sh.Masked {
			f.Sides[0].Why = why
		}
		c.Unknown = append(c.Unknown, f)
	}
	c.same[s] = len(c.Differences)+len(c.Unknown) == before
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
