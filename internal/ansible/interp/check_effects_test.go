package interp_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

func TestCheckRunsOnlyCommandsThatAreDeclaredReadOnly(t *testing.T) {
	const asked = "vars: {hrun_check_commands: true}, "
	forEach(t, "a", map[string]example{
		"both keywords":      {"changed_when: false, check_mode: false", "ran"},
		"only changed_when":  {"changed_when: false", ""},
		"only check_mode":    {"check_mode: false", ""},
		"the user has asked": {asked + "changed_when: false", "ran"},
		"but it may change":  {asked, ""},
		"but it never runs":  {asked + "changed_when: false, check_mode: true", ""},
	}, func(l *lab, keywords string) string {
		l.check(l.tasks("ping: , {" + echo("ran") + ", " + keywords + "}"))
		if l.verdict("shell").Ran != (l.read("a/log") != "") {
			l.Error("the verdict does not say whether the command has run")
		}
		return l.read("a/log")
	})
}

func TestCheckCommandsReachRolesWithinRecipes(t *testing.T) {
	l := newLab(t, "a")
	l.write("roles/web/tasks/main.yml", `- {shell: "echo read >>{{ dir }}/log", changed_when: false}`)
	on := func(r playbook.Role) recipe { return func(p *recipes.Play) error { return p.On("all", r.In(p)) } }
	l.check(on(playbook.Role{Name: "web", Dir: l.dir}))
	l.expect(l.read("a/log"), "")
	l.check(on(playbook.Role{Name: "web", Dir: l.dir, CheckCommands: true}))
	l.expect(l.read("a/log"), "read")
}

// alterations returns what the last check has declared for the steps that it could not plan.
func (l *lab) alterations() string {
	var all []string
	for _, s := range l.declared {
		declared, _ := effect.Of(s.Task, "")
		for _, r := range declared.Alters {
			all = append(all, strings.TrimSpace(fmt.Sprint(r.Kind, " ", r.Name)))
		}
		if s.On != nil {
			all = append(all, "on "+s.On.Name)
		}
	}
	return strings.NewReplacer(effect.Wildcard, "*", l.dir, "").Replace(strings.Join(all, ", "))
}

func TestWaitingTaskDeclaresWhatItMayAlter(t *testing.T) {
	const write = "copy: {content: '{{ out.stdout }}', dest: /x}"
	forEach(t, "a b", map[string]example{
		"known path":       {write, "path /x"},
		"part of a path":   {"copy: {content: x, dest: '/{{ inventory_hostname }}/{{ out.stdout }}.jar'}", "path /a/*.jar"},
		"statement":        {"copy: {content: x, dest: '/opt/{% if out.rc %}a{% endif %}/b'}", "path /opt/*"},
		"unknown source":   {"copy: {src: '{{ out.stdout }}', dest: /x}", "tree /x"},
		"all arguments":    {"copy: '{{ out.stdout | from_json }}'", "path"},
		"delegate":         {"{" + write + ", delegate_to: b}", "path /x, on b"},
		"unknown delegate": {"{" + write + ", delegate_to: '{{ out.stdout }}'}", "path"},
		"reader":           {"stat: {path: '{{ out.stdout }}'}", ""},
		"action":           {"debug: {var: out.stdout}", ""},
		"unknown include":  {"include_tasks: '{{ out.stdout }}'", string(effect.Anything)},
		"after a risk":     {"{block: [command: echo, copy: {content: x, dest: /x}], rescue: [debug: ]}", "path /x"},
	}, func(l *lab, task string) string {
		l.limit = "a"
		afterUnknown(l, task)
		return l.alterations()
	})
}

func TestOnlyAWaitingCommandThatMayChangeSomethingIsOpaque(t *testing.T) {
	forEach(t, "a", map[string]example{
		"plain":        {"", "true"},
		"changed_when": {"changed_when: false", "false"},
		"check_mode":   {"check_mode: true", "false"},
	}, func(l *lab, keyword string) string {
		afterUnknown(l, "{command: '{{ out.stdout }}', "+keyword+"}")
		return fmt.Sprint(l.verdict("command").Opaque)
	})
}

func TestModuleThatPanicsInACheckMayAlterAnything(t *testing.T) {
	l := newLab(t, "a")
	l.modules = map[string]implementation{"ping": func(c *module.Call) (module.Result, error) {
		if _, err := c.Do(pathTask{"/first", isDirectory}); err != nil {
			return nil, err
		}
		panic("hunter2")
	}}
	l.onStep = func(*program.Step, program.Lookahead, *program.Outcome) error {
		return &program.Waiting{Why: errors.New("it depends on an earlier change")}
	}
	l.check(l.tasks("ping: "))
	l.contains(l.alterations(), string(effect.Undeclared)+" ping")
	if all := fmt.Sprint(l.Warnings); !strings.Contains(all, "bug in hrun") || strings.Contains(all, "hunter2") {
		t.Errorf("warnings: %q", l.Warnings)
	}
}

func TestCheckNotesWhichTasksGoByAResult(t *testing.T) {
	const work = "{name: work, command: echo"
	forEach(t, "a", map[string]example{
		"none":             {work + "}", "false"},
		"condition":        {work + ", when: out is changed}", "true"},
		"loop":             {work + ", loop: ['{{ out.changed }}']}", "true"},
		"variable":         {"set_fact: {x: '{{ out.changed }}'}, " + work + ", when: x}", "true"},
		"unknown variable": {"set_fact: {x: '{{ out.rc }}'}, " + work + ", when: x == 0}", "true"},
		"skipped set_fact": {"{set_fact: {x: 1}, when: out is failed}, " + work + ", when: x != 1}", "true"},
		"skipped end":      {"{meta: end_host, when: out is failed}, " + work + "}", "true"},
		"include":          {"{include_tasks: work.yml, when: out is changed}", "true"},
		"a fact is none":   {"setup: , " + work + ", when: ansible_system == 'Linux'}", "false"},
		"it only reads":    {"{name: work, stat: {path: /x}, when: out is changed}", "false"},
	}, func(l *lab, tasks string) string {
		l.write("work.yml", "["+work+"}]")
		afterUnknown(l, tasks)
		return fmt.Sprint(l.verdict("work").UsesResults)
	})
}

func TestCheckRunsNoLookupOfARescue(t *testing.T) {
	l := newLab(t, "a")
	got := afterUnknown(l, `{block: [command: echo], rescue: [{debug: , with_lines: "echo ran >{{ dir }}/log"}]}`)
	l.expect(got+l.read("a/log"), "command=planned rescue=waiting")
}
