package lint

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Reviewer finds names that refer to nothing: variables, handlers, templates and hosts. It also finds
// settings that have no effect because they are misspelled.
//
// Working projects have many such names, in the parts that a user has to switch on and configure. So
// a name is only reported if the run is sure to need it, or if it looks like a slip for one that exists.
type Reviewer struct {
	walk.Walker

	Modules []module.Module
	Roster  roster.Roster[inventory.Host]

	// Constant evaluates a node without templates.
	Constant func(value.Node) (any, error)

	// Hosts returns the hosts of a play that the run selects.
	Hosts func(*project.Play) []inventory.Host

	// Pattern returns the evaluated hosts of a play, or "" if they are not known yet.
	Pattern func(*project.Play) string

	// Partial says that the run skips tasks for other reasons than their tags.
	Partial bool
}

// Review returns a warning for each name, in the order of the plays.
func (r Reviewer) Review(plays []*project.Play) (warnings []string) {
	k := newReview(r)
	k.scanAll(plays)
	for _, play := range plays {
		k.examine(play)
	}
	k.reportUndefined()
	k.reportUnused()
	k.reportStrays(plays)
	for _, m := range k.mistakes {
		text := fmt.Sprintf("%s: %s", m.places[0], m.problem)
		if more := len(m.places) - 1; more > 0 {
			text += fmt.Sprintf(" (and %d more)", more)
		}
		if m.problem != "" {
			warnings = append(warnings, m.kind.Label(text))
		}
	}
	return warnings
}

type review struct {
	Reviewer
	*definitions
	modules map[string]module.Module
	play    *project.Play
	parsed  map[source]*jinja.Uses // nil for an invalid source
	lines   map[string][]string    // of files, by path

	// Of the tasks so far:
	unlisted bool     // they may have defined variables whose names are not known
	gathered bool     // they may have gathered facts
	creates  bool     // they may have created any file on the control node
	created  []string // patterns of the names that they may have written there

	undefined map[string]*undefined
	followed  map[followed]bool
	mistakes  []*mistake
}

// mistake is a problem, with all places that have it.
type mistake struct {
	kind    warning.Name
	problem string // empty for a variable that is not reported
	places  []value.Place
}

func (m *mistake) add(at value.Place) {
	if !slices.Contains(m.places, at) {
		m.places = append(m.places, at)
	}
}

func newReview(r Reviewer) *review {
	k := &review{
		Reviewer: r, definitions: newDefinitions(), modules: map[string]module.Module{}, parsed: map[source]*jinja.Uses{}, lines: map[string][]string{},
		undefined: map[string]*undefined{}, followed: map[followed]bool{},
	}
	for _, m := range r.Modules {
		for _, name := range m.Names {
			k.modules[name] = m
		}
	}
	_, config := r.Roster.Config()
	k.unlisted, k.gathered, k.Candidates = config.Playbook.FactCache.Enabled, config.Playbook.FactCache.Enabled, k.includable
	k.readInventory()
	return k
}

func (k *review) report(kind warning.Name, at value.Place, nearest, format string, args ...any) {
	problem := fmt.Sprintf(format, args...) + spelling.Suggestion(nearest)
	if at.Sealed { // the name could be a secret
		return
	}
	i := slices.IndexFunc(k.mistakes, func(m *mistake) bool { return m.problem == problem })
	if i < 0 {
		i, k.mistakes = len(k.mistakes), append(k.mistakes, &mistake{kind: kind, problem: problem})
	}
	k.mistakes[i].add(at)
}

func (k *review) examine(p *project.Play) {
	k.play, k.Holds = p, k.alwaysHolds
	k.pattern(p)
	k.gathered = k.gathered || p.GatherFacts == nil || walk.MayBeTrue(p.GatherFacts)
	runs := len(k.Hosts(p)) > 0 && !k.Partial
	local := slices.ContainsFunc(k.Hosts(p), func(h inventory.Host) bool { return h.Connection.Kind == inventory.Local })
	top := site{Visit: walk.Visit{Task: &project.Task{Keywords: p.Keywords}}}
	k.values(top, p.Hosts, p.Serial)
	k.conditions(top, p.When)
	k.keywords(top, p.Keywords)
	for _, names := range p.VarsFiles {
		k.unlisted = !k.defineFiles(top.Visit, names) || k.unlisted
	}
	h := handlers{complete: true, due: map[string]bool{}}
	h.notify(p.Notify, top)
	k.Walk(p, func(v walk.Visit) {
		h.visit(v)
		s := site{Visit: v, sure: runs && (v.Reached || h.isDue(v))}
		k.task(s)
		if v.Block == nil {
			k.after(v, local)
		}
		h.notify(v.Notify, s.inside())
		if v.Apply != nil {
			h.notify(v.Apply.Notify, s.unsure())
		}
	})
	for _, n := range h.notified {
		if matchesAny(h.names, n.Text) {
			continue
		}
		if h.complete && !n.guessed || slipFor(n.Text, h.names) != "" {
			k.report(warning.MissingHandler, n.Place, spelling.Nearest(n.Text, h.names), "no handler has the name or the topic %q", n.Text)
		}
	}
}

// after notes what a call may have done for the later ones.
func (k *review) after(v walk.Visit, local bool) {
	m, native := k.modules[v.Module]
	switch {
	case v.IsTyped():
	case v.Opaque:
		if candidates, exact := k.includable(v); exact || len(candidates) == 0 || v.Module == "include_role" || v.IsGo() {
			k.unlisted, k.gathered = true, true
		}
	case v.Module == "include_vars":
		k.unlisted = !k.includeVars(v) || k.unlisted || k.creates || len(k.created) > 0
	case v.Module == "set_fact":
		k.unlisted = k.unlisted || slices.ContainsFunc(v.Args, hasUnknownKeys)
	case v.Module == "add_host" || v.Module == "group_by" || v.Module == "meta" && v.Target().Text == "refresh_inventory":
		k.unlisted = true
	case slices.Contains(m.Facts, "*") || v.Module == "hostname":
		k.gathered = true
	case !native && (strings.Contains(v.Module, "fact") || !strings.Contains(v.Module, ".")): // it may be the project's own
		k.unlisted, k.gathered = true, true
	}
	if local || v.Delegated || m.WritesLocally {
		k.creates = k.creates || !native || m.Command || slices.Contains([]string{"git", "synchronize", "unarchive"}, v.Module)
		for _, args := range v.Args {
			for _, e := range args.Pairs {
				if e.Key == "dest" || e.Key == "path" {
					name := path.Base(wildcards(e.Value.Text))
					k.created, k.creates = append(k.created, name), k.creates || name == "*" || strings.HasSuffix(e.Value.Text, "/")
				}
			}
		}
	}
}

// handlers are those of a play, and the notifications for them.
type handlers struct {
	names    []string // and topics, as patterns
	complete bool     // no role is unknown
	notified []notification
	due      map[string]bool // notified by a task that is sure to run
}

type notification struct {
	value.Node
	guessed bool
}

func (h *handlers) visit(v walk.Visit) {
	h.complete = h.complete && !(v.Opaque && v.Module == "include_role") && !v.IsGo()
	if !v.Handler {
		return
	}
	names := []string{wildcards(v.Name)}
	for _, topic := range v.Listen {
		names = append(names, topic.Text)
	}
	for _, name := range names {
		h.names = append(h.names, name)
		if v.In != nil {
			h.names = append(h.names, v.In.Name+" : "+name, v.In.Collection+"."+v.In.Name+" : "+name)
		}
	}
}

func (h *handlers) notify(names []value.Node, s site) {
	for _, n := range names {
		if n.Text != "" && !n.IsTemplate() {
			h.notified, h.due[n.Text] = append(h.notified, notification{n, s.Guessed}), h.due[n.Text] || s.sure
		}
	}
}

func (h *handlers) isDue(v walk.Visit) bool {
	return v.Handler && !v.Conditional && (h.due[v.Name] || slices.ContainsFunc(v.Listen, func(n value.Node) bool { return h.due[n.Text] }))
}

// pattern checks the hosts of a play. A group that the project also names elsewhere is an optional one.
func (k *review) pattern(p *project.Play) {
	if k.Pattern(p) == "" || len(k.Roster.Names()) == 0 {
		return
	}
	_, unmatched, _ := k.Roster.Match(k.Pattern(p)) // the run reports an invalid one
	known := slices.Clone(k.groups)
	for _, name := range slices.Concat(k.Roster.Groups(), k.Roster.Names()) {
		known = append(known, fmt.Sprint(name))
	}
	for _, part := range unmatched {
		name, _, _ := strings.Cut(part, "[")
		added := slices.ContainsFunc(k.groups, func(group string) bool { return matches(name, group) })
		if added || matchesAny(known, name) || k.texts[name] || slices.Contains(k.groups, "*") && slipFor(name, known) == "" {
			continue
		}
		k.report(warning.NoMatch, p.Hosts.Place, spelling.Nearest(name, known), "the pattern %q matches no host", part)
	}
}

// slipFor returns the candidate from which a name differs as if by a slip of the hand, or "".
// Names that differ in a digit, such as ip and ip6, are meant to.
func slipFor(name string, candidates []string) string {
	best, bound := "", 1
	if len(name) >= 12 {
		bound = 2
	}
	for _, c := range candidates {
		if len(c) < 3 || len(name) < 3 || len(c) > len(name)+bound || len(name) > len(c)+bound {
			continue
		}
		if d := spelling.Within(name, c, bound); d <= bound && letters(c) != letters(name) {
			best, bound = c, d-1
		}
	}
	return best
}

func letters(name string) string {
	return strings.Join(strings.FieldsFunc(name, func(r rune) bool { return '0' <= r && r <= '9' }), "")
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
