package checktest_test

import (
	"fmt"
	"io/fs"
	"reflect"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// The options of a step in a recipe. A value is the name of a handler, a host or an earlier step.
const (
	notify         = "Notify"
	delegate       = "On"
	ignoreFailure  = "IgnoreFailure"
	ifChanged      = "IfChanged"
	afterChanged   = "After, if it has changed"
	afterUnchanged = "After, unless it has changed"
	flush          = "Flush"
)

func goRecipes() language {
	return language{
		source: recipeSource,
		recipe: func(_ *testing.T, at site, s scenario) recipes.Recipe { return goRecipe{s, at.root} },
	}
}

type goRecipe struct {
	scenario
	root string
}

func (r goRecipe) Build(p *recipes.Play) error {
	for i, st := range r.stages {
		var hosts []inventory.Host
		for _, name := range st.hosts {
			host, _ := p.Inventory.Host(name)
			hosts = append(hosts, host)
		}
		p.Stage(fmt.Sprint("stage ", i+1), hosts, recipes.RoleFunc(func(h *recipes.Host) error {
			b := builder{p.Inventory, map[string]*recipes.Handler{}}
			for _, handler := range r.handlers {
				b.handlers[handler.name] = h.Handler(handler.name, r.action(handler, h.Name))
			}
			return b.role(st.steps)(h)
		}))
	}
	return nil
}

// action returns a handler that restarts the unit that it names, or else leaves a trace.
func (r goRecipe) action(handler step, host string) tasks.Action {
	if handler.action != "" {
		return systemd.Restart(handler.action)
	}
	return command.Action{Script: sh.Script(fmt.Sprintf("echo %s >>%s/%s.log", handler.name, r.root, host))}
}

// builder adds steps to one host.
type builder struct {
	inventory *inventory.Inventory
	handlers  map[string]*recipes.Handler
}

// role ignores an option that refers to a step outside the list, which shrinking may have removed.
func (b builder) role(steps []step) recipes.RoleFunc {
	return func(h *recipes.Host) error {
		added := map[string]recipes.Step{}
		for _, s := range steps {
			if s.task != nil {
				added[s.name] = b.task(h, s, added)
			} else {
				b.block(h, s, added)
			}
		}
		return nil
	}
}

func (b builder) task(h *recipes.Host, s step, earlier map[string]recipes.Step) recipes.Step {
	added := h.Task(s.task(h.Name))
	for _, o := range s.options {
		switch source, known := earlier[o.value]; {
		case o.key == notify:
			added.Notify(b.handlers[o.value])
		case o.key == delegate:
			other, _ := b.inventory.Host(o.value)
			added.On(other)
		case o.key == ignoreFailure:
			added.IgnoreFailure()
		case o.key == ifChanged && known:
			added.IfChanged(source)
		case o.key == flush:
			h.Flush()
		}
	}
	return added
}

func (b builder) block(h *recipes.Host, s step, earlier map[string]recipes.Step) {
	for _, o := range s.options {
		if source, known := earlier[o.value]; known {
			h.After(source, func(h *recipes.Host, r recipes.Result) error {
				if r.Changed != (o.key == afterChanged) {
					return nil
				}
				return b.role(s.block)(h)
			})
			return
		}
	}
	block := h.Try(b.role(s.block))
	if s.rescue != nil {
		block.Rescue(b.role(s.rescue))
	}
	if s.always != nil {
		block.Always(b.role(s.always))
	}
}

// recipeSource shows each stage as its first host has it.
func recipeSource(_ string, s scenario) string {
	var b strings.Builder
	var list func(indent, title, host string, steps []step)
	list = func(indent, title, host string, steps []step) {
		if len(steps) > 0 {
			fmt.Fprintf(&b, "%s%s\n", indent, title)
		}
		for _, s := range steps {
			options := ""
			for _, o := range s.options {
				options += fmt.Sprintf(" .%s(%s)", o.key, o.value)
			}
			if s.task != nil {
				fmt.Fprintf(&b, "%s  %s: %s%s\n", indent, s.name, literal(s.task(host)), options)
			}
			list(indent+"  ", "block"+options, host, s.block)
			list(indent+"  ", "rescue", host, s.rescue)
			list(indent+"  ", "always", host, s.always)
		}
	}
	for _, st := range s.stages {
		list("", "on "+strings.Join(st.hosts, " and "), st.hosts[0], st.steps)
	}
	return b.String()
}

// literal returns a task in Go's syntax, without the fields that are not set.
func literal(task tasks.Task) string {
	var fields []string
	for field, v := range reflect.ValueOf(task).Fields() {
		switch {
		case v.IsZero():
		case field.Type == reflect.TypeFor[fs.FileMode]():
			fields = append(fields, fmt.Sprintf("%s: %O", field.Name, v.Uint()))
		default:
			fields = append(fields, fmt.Sprintf("%s: %#v", field.Name, v))
		}
	}
	return fmt.Sprintf("%T{%s}", task, strings.Join(fields, ", "))
}

// programmer generates what recipes of all families have: blocks, branches and handlers.
type programmer struct {
	dice
	task     func(d dice, host string) tasks.Task // must make the same choices for each host
	handlers []step
	delegate string // a host that may run a task for another; empty means none
	tolerant int    // the percentage of tasks whose failure is ignored

	count int
}

func (p *programmer) steps(n, depth int) (all []step) {
	var earlier []string
	for range n {
		p.count++
		s := step{name: fmt.Sprintf("t%02d", p.count)}
		switch {
		case depth < 2 && earlier != nil && p.percent(12):
			s.block = p.steps(p.between(1, 2), depth+1)
			s.set(pick(p.dice, afterChanged, afterChanged, afterUnchanged), pick(p.dice, earlier...))
		case depth < 2 && p.percent(7):
			s.block = p.steps(p.between(1, 3), depth+1)
			s.rescue = p.steps(p.between(0, 2), depth+1)
			s.always = p.steps(p.between(0, 1), depth+1)
		default:
			seed, task := p.Uint64(), p.task
			s.task = func(host string) tasks.Task { return task(newDice(seed), host) }
			p.addOptions(&s, earlier, depth)
			earlier = append(earlier, s.name)
		}
		all = append(all, s)
	}
	return all
}

func (p *programmer) addOptions(s *step, earlier []string, depth int) {
	if p.delegate != "" && p.percent(12) {
		s.set(delegate, p.delegate)
	}
	if p.percent(p.tolerant >> depth) {
		s.set(ignoreFailure, "")
	}
	if depth == 0 && earlier != nil && p.percent(8) {
		s.set(ifChanged, pick(p.dice, earlier...))
	}
	if p.handlers != nil && p.percent(18) {
		s.set(notify, pick(p.dice, p.handlers...).name)
		if depth == 0 && p.percent(25) {
			s.set(flush, "")
		}
	}
}
