package plans

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/reporttext"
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
	Attribute  string // such as "mode"; empty for the whole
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
	subjects := union(c.plans[0].resources, c.plans[1].resources, compareSubjects)
	for _, s := range subjects {
		if resources := c.resources(s); resources[0] != nil && resources[1] != nil {
			c.shared(s, resources)
		}
	}
	c.compareOrder()
	for _, s := range subjects {
		switch resources := c.resources(s); {
		case resources[0] == nil:
			c.oneSided(s, 1)
		case resources[1] == nil:
			c.oneSided(s, 0)
		case c.same[s]:
			c.Same = append(c.Same, finding(s, "", resources))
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

// resources returns what each side does to a subject. Either may be nil.
func (c *comparison) resources(s subject) [2]*resource {
	return [2]*resource{cmp.Or(c.plans[0].resources[s], c.plans[0].idle[s]), cmp.Or(c.plans[1].resources[s], c.plans[1].idle[s])}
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

// finding returns one about an attribute, or about the whole of resources, either of which may be nil.
func finding(s subject, name string, resources [2]*resource) Finding {
	f := Finding{Kind: s.kind, Name: s.name, Attribute: name}
	some := func(is func(*resource) bool) bool {
		return slices.ContainsFunc(resources[:], func(res *resource) bool { return res != nil && is(res) })
	}
	hidden, private := some(func(res *resource) bool { return res.hidden }), some(func(res *resource) bool { return res.private })
	if hidden && (s.kind == commandKind || s.kind == taskKind) || some(func(res *resource) bool { return res.unnamed }) {
		f.Name = notShown
	}
	for i, res := range resources {
		if res == nil {
			continue
		}
		side := &f.Sides[i]
		side.Source, side.Why = res.Source, res.why
		switch a, has := res.attributes[name]; {
		case res.vague || name != "" && !has:
		case hidden:
			side.Value = notShown
		case name == "":
			side.Value = res.summary()
		case !a.isDigest(name):
			side.Value = a.value
		case private || a.secret:
			side.Value = notShown
		case a.text == nil:
			side.Value = "binary or large"
		default:
			side.Value, side.Text = reporttext.Plural(len(slices.Collect(strings.Lines(*a.text))), "line"), a.text
		}
	}
	return f
}

func (a attribute) isDigest(name string) bool { return name == content || a.text != nil || a.secret }

// summary lists the attributes, with the values that are short and no secret.
func (res *resource) summary() string {
	var first, rest []string
	for _, name := range slices.Sorted(maps.Keys(res.attributes)) {
		switch a := res.attributes[name]; {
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
func (c *comparison) shared(s subject, resources [2]*resource) {
	a, b := resources[0], resources[1]
	if a.why != "" || b.why != "" {
		c.Unknown = append(c.Unknown, finding(s, "", resources))
		return
	}
	names := union(a.attributes, b.attributes, strings.Compare)
	if _, typed := a.attributes["type"]; typed && b.attributes["type"].value != "" && a.attributes["type"] != b.attributes["type"] {
		names = []string{"type"} // the rest follows from it
	}
	before := len(c.Differences) + len(c.Unknown)
	for _, name := range names {
		x, inA := a.attributes[name]
		y, inB := b.attributes[name]
		f, why := finding(s, name, resources), ""
		switch {
		case x.value == sh.Masked && y.value == sh.Masked:
			why = "does not show a secret"
		case inA && inB && x.value == y.value:
			continue
		case inA && inB && (x.ownWords || y.ownWords) && x.dialect != y.dialect, !inA && a.mayOmit(y), !inB && b.mayOmit(x):
			why = whyOtherTerms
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

// mayOmit reports whether res may have the effect of an attribute that it lacks.
func (res *resource) mayOmit(other attribute) bool {
	sameTask, ownWords := false, false
	for _, a := range res.attributes {
		sameTask, ownWords = sameTask || a.dialect == other.dialect, ownWords || a.ownWords
	}
	if other.dialect == "" {
		_, isFile := res.attributes[content]
		return ownWords && isFile // its steps have only what differs, and the other side has a whole file
	}
	return !sameTask
}
