package checktest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

const appTemplate = "port=1\nnames={{ names | default([]) | join(',') }}\n"

// playbooks is the language in which the variable dir is each host's directory.
func playbooks() language {
	return language{source: playbookSource, recipe: func(t *testing.T, at site, s scenario) recipes.Recipe {
		write(t, at.project, "app.j2", appTemplate)
		return playbook.Playbook{Files: []string{write(t, at.project, "site.yml", playbookSource(at.root, s))}}
	}}
}

func playbookSource(root string, s scenario) string {
	var b strings.Builder
	for i, st := range s.stages {
		var list strings.Builder
		writeSteps(&list, "  ", "tasks", st.steps)
		notified := func(h step) bool { return strings.Contains(list.String(), "notify: "+h.name) }
		writeSteps(&list, "  ", "handlers", slices.DeleteFunc(slices.Clone(s.handlers), func(h step) bool { return !notified(h) }))
		fmt.Fprintf(&b, "- name: play %d\n  hosts: %s\n  gather_facts: false\n", i+1, strings.Join(st.hosts, ","))
		for _, o := range st.options {
			fmt.Fprintf(&b, "  %s: %s\n", o.key, o.value)
		}
		fmt.Fprintf(&b, "  vars: {dir: \"%s/{{ inventory_hostname }}\"}\n%s", root, &list)
	}
	return b.String()
}

func writeSteps(b *strings.Builder, indent, key string, steps []step) {
	if len(steps) == 0 {
		return
	}
	fmt.Fprintf(b, "%s%s:\n", indent, key)
	for _, s := range steps {
		fmt.Fprintf(b, "%s- name: %s\n", indent, s.name)
		inner := indent + "  "
		if s.action != "" {
			fmt.Fprintf(b, "%s%s\n", inner, s.action)
		}
		for _, o := range s.options {
			fmt.Fprintf(b, "%s%s: %s\n", inner, o.key, o.value)
		}
		writeSteps(b, inner, "block", s.block)
		writeSteps(b, inner, "rescue", s.rescue)
		writeSteps(b, inner, "always", s.always)
	}
}

// call returns the action for a module and pairs of names and values. It leaves out empty values.
func call(module string, pairs ...string) string {
	var args []string
	for pair := range slices.Chunk(pairs, 2) {
		if pair[1] != "" {
			args = append(args, fmt.Sprintf("%s: %q", pair[0], pair[1]))
		}
	}
	return module + ": {" + strings.Join(args, ", ") + "}"
}

// author generates what playbooks of all families have: blocks, conditions and handlers.
type author struct {
	dice
	task     func() step // returns an action, with the options that belong to it
	handlers []step
	tolerant int // the percentage of tasks that ignore errors

	count      int
	registered []step
}

func (a *author) steps(n, depth int) (all []step) {
	for range n {
		all = append(all, a.step(depth))
	}
	return all
}

func (a *author) step(depth int) (s step) {
	a.count++
	name, when := fmt.Sprintf("t%02d", a.count), ""
	if len(a.registered) > 0 && a.percent(25) {
		when = a.condition()
	}
	switch {
	case depth == 0 && a.percent(4):
		return step{name: name, action: "meta: flush_handlers"}
	case depth < 2 && a.percent(9):
		s = step{name: name, block: a.steps(a.between(1, 3), depth+1)}
		s.rescue = a.steps(a.between(0, 2), depth+1)
		s.always = a.steps(a.between(0, 1), depth+1)
	default:
		s = a.task()
		s.name = name
		if a.percent(18) {
			s.set("notify", pick(a.dice, a.handlers...).name)
		}
		if a.percent(a.tolerant >> depth) {
			s.set("ignore_errors", "true")
		}
		s.set("register", name)
		a.registered = append(a.registered, s)
	}
	if when != "" {
		s.set("when", fmt.Sprintf("%q", when))
	}
	return s
}

// result returns an expression for a part of an earlier result, and a test of it. Both have a
// default, because the task may not have run.
func (a *author) result() (value, test string) {
	s := pick(a.dice, a.registered...)
	part := func(path, otherwise, comparison string) (string, string) {
		value := fmt.Sprintf("%s.%s | default(%s)", s.name, path, otherwise)
		return value, value + comparison
	}
	module, _, _ := strings.Cut(s.action, ":")
	switch {
	case module == "stat" && a.percent(50):
		return part("stat.exists", "false", "")
	case module == "stat":
		return part("stat.mode", "'none'", " == '0644'")
	case module == "slurp":
		return part("content", "''", " | length > 16")
	case module == "find":
		return part("matched", "0", " > 3")
	case module == "shell" && a.percent(60):
		return part("rc", "9", " == 0")
	case a.percent(15):
		return part("results", "[]", " | selectattr('changed') | list | length > 0")
	}
	value = fmt.Sprintf("%s | default({}) is %s", s.name, pick(a.dice, "changed", "changed", "changed", "skipped", "failed"))
	return value, value
}

func (a *author) condition() string {
	_, test := a.result()
	return fmt.Sprintf(pick(a.dice, "%s", "%s", "not (%s)"), test)
}

// word returns a text without spaces, which may depend on an earlier result.
func (a *author) word() string {
	if len(a.registered) == 0 || a.percent(55) {
		return pick(a.dice, "x", "y", "z")
	}
	value, test := a.result()
	if strings.Contains(value, ".results") {
		value = test
	}
	return "{{ " + value + " }}"
}
