package simulation

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"pgregory.net/rapid"

	"github.com/hrun-dev/hrun/recipes"
)

// node is one piece of a random role.
type node struct {
	kind   string // set, run, read, after, try, flush or barrier
	label  int    // unique
	key    string
	value  string
	fails  bool // its script exits 1; a set then changes nothing
	wrong  bool // a set stores another value
	ignore bool
	notify bool

	source *node // of after, or of a run's IfChanged

	test         string // after: what chooses between then and otherwise
	then, orElse []*node

	body, rescue, always []*node
	reaction             string // try: rescue, rollback or none
}

// generator draws roles in which every reference is to an earlier step.
type generator struct {
	t      *rapid.T
	labels int
}

func (g *generator) chance(n int) bool { return rapid.IntRange(1, n).Draw(g.t, "chance") == n }

func (g *generator) oneOf(choices ...string) string {
	return rapid.SampledFrom(choices).Draw(g.t, "choice")
}

// list draws nodes. Outer are the steps of enclosing functions, and own those of this one.
func (g *generator) list(depth int, inBlock bool, outer []*node, own *[]*node) (nodes []*node) {
	for range rapid.IntRange(1, 7-2*depth).Draw(g.t, "length") {
		g.labels++
		n := &node{label: g.labels, key: g.oneOf("a", "b", "c"), value: g.oneOf("1", "2")}
		n.kind = g.oneOf("set", "set", "set", "run", "read", "after", "after", "try", "flush", "barrier")
		visible := slices.Concat(outer, *own)
		if n.kind == "after" && len(visible) == 0 || (n.kind == "after" || n.kind == "try") && depth == 2 {
			n.kind = "read"
		}
		switch n.kind {
		case "set", "run", "read":
			n.ignore, n.notify, n.fails = g.chance(4), g.chance(3), g.chance(7)
			// Outside blocks, a chain may run past a change with the wrong effect.
			n.wrong = n.kind == "set" && (inBlock || n.ignore) && g.chance(6)
			if n.kind == "run" && len(*own) > 0 && g.chance(2) {
				n.source = rapid.SampledFrom(*own).Draw(g.t, "condition")
			}
			*own = append(*own, n)
		case "after":
			n.source, n.test = rapid.SampledFrom(visible).Draw(g.t, "source"), g.oneOf("changed", "failed", "skipped", "printed")
			n.then, n.orElse = g.list(depth+1, inBlock, visible, new([]*node)), g.list(depth+1, inBlock, visible, new([]*node))
		case "try":
			n.body, n.reaction = g.list(depth+1, true, outer, own), g.oneOf("rescue", "rollback", "none")
			if n.reaction != "none" {
				n.rescue = g.list(depth+1, true, outer, own)
			}
			if g.chance(2) {
				n.always = g.list(depth+1, true, outer, own)
			}
		}
		nodes = append(nodes, n)
	}
	return nodes
}

func (n *node) choose(r recipes.Result) []*node {
	if map[string]bool{"changed": r.Changed, "failed": r.Err != nil, "skipped": r.Skipped, "printed": r.Stdout == "1\n"}[n.test] {
		return n.then
	}
	return n.orElse
}

// role adds the nodes to a host whose files are in dir.
func role(nodes []*node, dir string, handler *recipes.Handler, steps map[*node]recipes.Step) recipes.RoleFunc {
	return func(h *recipes.Host) error {
		for _, n := range nodes {
			switch n.kind {
			case "flush":
				h.Flush()
			case "barrier":
				h.Barrier(fmt.Sprint(n.label))
			case "after":
				h.After(steps[n.source], func(h *recipes.Host, r recipes.Result) error {
					return role(n.choose(r), dir, handler, maps.Clone(steps))(h)
				})
			case "try":
				b := h.Try(role(n.body, dir, handler, steps))
				switch n.reaction {
				case "rescue":
					b.Rescue(role(n.rescue, dir, handler, steps))
				case "rollback":
					b.Rollback(role(n.rescue, dir, handler, steps))
				}
				b.Always(role(n.always, dir, handler, steps))
			default:
				s := h.Task(toy{dir, n.kind, n.label, n.key, n.value, n.fails, n.wrong})
				if n.notify {
					s.Notify(handler)
				}
				if n.ignore {
					s.IgnoreFailure()
				}
				if n.source != nil {
					s.IfChanged(steps[n.source])
				}
				steps[n] = s
			}
		}
		return nil
	}
}

// model does what the nodes say in the plainest way. It shares no code with the engine.
type model struct {
	files   map[string]string
	log     []string
	handler bool           // it is pending
	due     map[*node]bool // the conditional runs that are pending
	results map[*node]recipes.Result
}

func (m *model) apply(nodes []*node) (failed bool) {
	m.results = map[*node]recipes.Result{}
	if m.list(nodes, nodes) {
		return true
	}
	m.flush()
	return false
}

func (m *model) flush() {
	if m.handler {
		m.handler, m.log = false, append(m.log, "handler")
	}
}

// list runs nodes, which are part of the function with the nodes all.
func (m *model) list(nodes, all []*node) (failed bool) {
	for _, n := range nodes {
		switch n.kind {
		case "barrier":
		case "flush":
			m.flush()
		case "after":
			r, ran := m.results[n.source]
			r.Skipped = r.Skipped || !ran
			failed = m.list(n.choose(r), n.choose(r))
		case "try":
			failed = m.list(n.body, all)
			if !failed {
				each(n.rescue, func(unused *node) { delete(m.due, unused) })
			} else if again := m.list(n.rescue, all); n.reaction == "rescue" {
				failed = again
			}
			failed = m.list(n.always, all) || failed
		default:
			m.results[n] = m.task(n, all)
			failed = m.results[n].Err != nil && !n.ignore
			if !failed {
				delete(m.due, n)
			}
		}
		if failed {
			return true
		}
	}
	return false
}

func (m *model) task(n *node, all []*node) (r recipes.Result) {
	if n.fails || n.wrong {
		r.Err = errFails
	}
	switch {
	case n.kind == "read":
		r.Stdout = m.files[n.key] + "\n"
		return r
	case n.kind == "set" && m.files[n.key] == n.value:
		return recipes.Result{}
	case n.kind == "set" && n.fails:
		return r
	case n.source != nil && !m.due[n]:
		return recipes.Result{Skipped: true}
	}
	m.files[n.key] = n.value
	if n.wrong {
		m.files[n.key] = "wrong"
	}
	if n.kind == "run" {
		m.log, r.Stdout = append(m.log, fmt.Sprint(n.label)), n.value+"\n"
	}
	m.handler = m.handler || n.notify
	each(all, func(other *node) {
		if other.kind == "run" && other.source == n {
			m.due[other] = true
		}
	})
	r.Changed = r.Err == nil
	return r
}

// each visits the nodes of one function.
func each(nodes []*node, visit func(*node)) {
	for _, n := range nodes {
		visit(n)
		each(slices.Concat(n.body, n.rescue, n.always), visit)
	}
}

func (m *model) String() string { return describe(m.files, m.log) }

func describe(files map[string]string, log []string) string {
	return fmt.Sprintf("a=%s b=%s c=%s ran: %s", files["a"], files["b"], files["c"], strings.Join(log, " "))
}

// outline prints the nodes for a failed test.
func outline(nodes []*node, indent string) (text string) {
	for _, n := range nodes {
		text += fmt.Sprintf("%s%d %s %s=%s %s%s fails=%t wrong=%t ignore=%t notify=%t", indent, n.label, n.kind, n.key, n.value, n.test, n.reaction, n.fails, n.wrong, n.ignore, n.notify)
		if n.source != nil {
			text += fmt.Sprint(" of ", n.source.label)
		}
		text += "\n"
		for i, inner := range [][]*node{n.then, n.orElse, n.body, n.rescue, n.always} {
			text += outline(inner, indent+[]string{"then", "else", "try", "rescue", "always"}[i]+"  ")
		}
	}
	return text
}
