package dataflow

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/wordscan"
	"github.com/hrun-dev/hrun/internal/value"
)

// Variables adds a mapping that defines variables.
func (g *Graph) Variables(n value.Node) {
	if n.Kind != value.Mapping {
		g.Node(n)
	}
	for _, e := range n.Pairs {
		g.Define(e.Key, e.Value)
	}
}

// Tasks adds a list of plays or of tasks.
func (g *Graph) Tasks(list value.Node) { g.tasks(list, false) }

// Handlers adds a list of handlers. Their names decide what is notified.
func (g *Graph) Handlers(list value.Node) { g.tasks(list, true) }

// tasks adds a list. Named says that the names in it are more than messages.
func (g *Graph) tasks(list value.Node, named bool) {
	if list.Kind != value.List {
		g.Node(list)
	}
	for _, n := range list.Items {
		if n.Kind == value.Mapping {
			call, isQuiet := g.quietCall(n)
			g.task(n, call, isQuiet, named)
		} else {
			g.Node(n)
		}
	}
}

// roles adds the roles of a play. A key such as debug is a parameter there, and not an action.
func (g *Graph) roles(list value.Node) {
	for _, n := range list.Items {
		if n.Kind == value.Mapping {
			g.task(n, quiet{}, false, true)
		} else {
			g.Node(n)
		}
	}
}

// task adds a task, or what is written like one: a play, a block, a role or a prompt.
func (g *Graph) task(task value.Node, call quiet, isQuiet, named bool) {
	for _, e := range task.Pairs {
		switch {
		case e.Key == "vars":
			g.Variables(e.Value)
		case e.Key == "roles" && e.Value.Kind == value.List:
			g.roles(e.Value)
		case slices.Contains([]string{"pre_tasks", "tasks", "post_tasks", "handlers", "block", "rescue", "always", "vars_prompt"}, e.Key):
			g.tasks(e.Value, named || e.Key == "handlers" || e.Key == "vars_prompt")
		case (e.Key == "name" || e.Key == "register") && e.Value.Kind == value.Text && !e.Value.IsTemplate():
			g.name(e.Value.Text)
		case e.Key == "name" && e.Value.Kind == value.Text && !named:
			g.titles = append(g.titles, e.Value.Text)
			g.hold([]string{"ansible_failed_task", "ansible_play_name"}, e.Value)
		case strings.HasPrefix(e.Key, "with_"):
			g.Text(e.Key)
			g.computes(strings.TrimPrefix(e.Key, "with_"))
			g.Node(e.Value)
		case isQuiet && (e.Key == call.key || e.Key == "args"):
			g.arguments(call, e.Value)
		case isQuiet && e.Key == "when" && call.optional:
			g.hold(call.outputs, e.Value)
		default:
			g.Node(e.Value)
		}
	}
}

// quiet is the call of an action that changes no host.
type quiet struct {
	key, action string   // as it is written, and without its collection
	registered  []string // the variables that get its arguments as a whole
	outputs     []string // those, and the variables that it sets
	optional    bool     // skipping it affects only its outputs
}

var pairKey = lazyregexp.New(`(\S+)=`)

// quietCall returns the call of a task whose arguments can reach a change only through variables.
func (g *Graph) quietCall(task value.Node) (call quiet, ok bool) {
	for _, e := range task.Pairs {
		switch action := project.ShortName(e.Key); action {
		case "debug", "set_stats", "set_fact", "assert", "fail", "pause":
			call.key, call.action = e.Key, action
		case "changed_when", "failed_when", "until": // they see the result
			return call, false
		case "register":
			if e.Value.Kind != value.Text {
				return call, false
			}
			call.registered = append(call.registered, e.Value.Text)
		}
	}
	if call.key == "" || g.Replaced != nil && g.Replaced(call.key) {
		return call, false
	}
	if call.action == "assert" || call.action == "fail" { // a rescue sees their messages
		call.registered = append(call.registered, "ansible_failed_result", "ansible_failed_task")
	}
	call.outputs = slices.Clone(call.registered)
	call.optional = call.action == "debug" || call.action == "set_stats" || call.action == "set_fact"
	if call.action != "set_fact" {
		return call, true
	}
	for _, key := range []string{call.key, "args"} {
		args, _ := task.Get(key)
		names, known := namesIn(args)
		if !known {
			return call, false
		}
		call.outputs = append(call.outputs, names...)
	}
	return call, true
}

// namesIn returns the variables that the arguments of set_fact define. It reports false if one is
// computed, or is read by more than templates.
func namesIn(args value.Node) (names []string, known bool) {
	for _, e := range args.Pairs {
		names = append(names, e.Key)
	}
	if args.Kind == value.Text {
		for _, match := range pairKey().FindAllStringSubmatch(args.Text, -1) {
			name, _, _ := strings.Cut(match[1], "=")
			names = append(names, name)
		}
	}
	isSpecial := func(name string) bool {
		return name == "cacheable" || name != "" && !wordscan.IsName(name) || value.IsConnectionVariable(name)
	}
	computed := strings.HasPrefix(strings.TrimSpace(args.Text), "{")
	return names, !computed && !slices.ContainsFunc(names, isSpecial)
}

func (g *Graph) arguments(call quiet, args value.Node) {
	switch {
	case call.action == "set_fact" && args.Kind == value.Mapping:
		for _, e := range args.Pairs {
			g.hold(append(slices.Clip(call.registered), e.Key), e.Value)
		}
	case call.action == "set_fact":
		g.hold(call.outputs, args)
	case call.optional || call.action == "fail":
		g.hold(call.registered, args)
	case args.Kind == value.Mapping:
		for _, e := range args.Pairs {
			if strings.HasSuffix(e.Key, "msg") || e.Key == "prompt" {
				g.hold(call.registered, e.Value)
			} else {
				g.Node(e.Value)
			}
		}
	default:
		g.Node(args)
	}
}

// shown matches what an expression in a name starts with: a lookup with a constant, or a variable.
var shown = lazyregexp.New(`\{\{[-+(\s]*(?:` + call + `['"](?:\w+\.\w+\.)?(env|file)['"]\s*,\s*['"]([^'"]+)['"]|([A-Za-z_]\w*)\s*[-+.|\[~})])`)

// IdleNames returns the names of tasks and plays that show an input which cannot reach a change.
func (g *Graph) IdleNames() []string {
	isIdle := func(match []string) bool {
		switch match[1] {
		case "env":
			return g.IdleEnv(match[2])
		case "file":
			return g.IdleFile(path.Base(match[2]))
		}
		return g.IdleVariable(match[3])
	}
	return slices.DeleteFunc(slices.Clone(g.titles), func(name string) bool {
		return !slices.ContainsFunc(shown().FindAllStringSubmatch(name, -1), isIdle)
	})
}
