package interp_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

func simulatedRole(h *recipes.Host) error {
	h.Handler("reload", systemd.Reload("app"))
	validate := playbook.Handler(h, `{name: validate, command: app -t}`)
	playbook.Task(h, `include_vars: testdata/included/vars.yml`)
	playbook.Task(h, `set_fact: {family: "{{ ansible_os_family | lower }}"}`)
	playbook.Task(h, `{name: rule, not.installed.rule: {name: "{{ prefix }} {{ family }}"}, register: rule, until: rule.done, notify: reload}`)
	playbook.Task(h, `{name: version, command: app -v, register: version, changed_when: false, failed_when: version.rc > 1}`)
	playbook.Task(h, `{name: upgrade, command: upgrade, when: "version.stdout is version('2', '<')"}`)
	playbook.Task(h, `{name: follow, command: follow, when: rule is changed}`)
	playbook.Task(h, `{name: init, command: init, args: {creates: /data}}`)
	playbook.Task(h, `{name: migrate, command: migrate, register: out, changed_when: "'done' in out.stdout"}`)
	playbook.Task(h, `{name: address, debug: {msg: "{{ ansible_default_ipv4.address }} {{ ansible_facts.mounts }}"}}`)
	playbook.Task(h, `{name: filter, copy: {dest: /x, content: "{{ 1 | not.installed.filter }}"}}`)
	playbook.Task(h, `{name: lookup, copy: {dest: /x, content: "{{ lookup('pipe', 'exit 1') }}"}}`)
	playbook.Task(h, `{service_facts: }`)
	playbook.Task(h, `{name: stop, service: {name: old, state: stopped}, when: "'old' in services"}`)
	playbook.Task(h, `{meta: end_host, when: family == "other"}`)
	h.Task(file.Content{Path: "/etc/app", Body: "x"}).Notify(validate)
	return nil
}

func simulate(t *testing.T, role recipes.RoleFunc) *recipestest.World {
	facts := recipes.Facts{"a": {"ansible_facts": `{"os_family": "Debian"}`}}
	return recipestest.Simulate(t, recipestest.BuildKnowing(t, facts, recipestest.Inventory(t, "a\n"), onAll(role)))
}

// titles returns the tasks of a simulated run.
func titles(story string) string {
	var all []string
	for line := range strings.Lines(story) {
		if title, ok := strings.CutPrefix(line, "    "); ok && title[0] != ' ' {
			all = append(all, strings.TrimSpace(title))
		}
	}
	return strings.Join(all, "; ")
}

func TestSimulatedTasksConverge(t *testing.T) {
	world := simulate(t, simulatedRole)
	const want = "rule; follow; init; migrate; file /etc/app; handler reload; validate"
	if got := world.Check(); titles(got) != want {
		t.Errorf("check:\n%s", got)
	}
	if got := world.Apply(); titles(got) != want || !strings.Contains(got, `{"name": "included debian"}`) {
		t.Errorf("first run:\n%s", got)
	}
	if got := world.Check() + world.Apply(); got != "" {
		t.Errorf("second run:\n%s", got)
	}
}

func TestSimulatedTaskWithResultsAndFailures(t *testing.T) {
	world := simulate(t, simulatedRole)
	world.Outputs("a", "version", `{"rc": 0, "stdout": "1.0"}`)
	world.Fail("a", "validate")
	if got := world.Apply(); !strings.Contains(titles(got), "upgrade") || !strings.Contains(got, "validate, failed") {
		t.Errorf("first run:\n%s", got)
	}
	if got := world.Pending("a"); len(got) != 1 || got[0] != "validate" {
		t.Errorf("pending: %v", got)
	}
	if got := world.Apply(); titles(got) != "upgrade; validate" || len(world.Pending("a")) > 0 {
		t.Errorf("second run:\n%s", got)
	}
}

func TestSimulatedTaskFindsAMisspelledVariable(t *testing.T) {
	world := simulate(t, func(h *recipes.Host) error {
		playbook.Task(h, `{name: write, copy: {dest: /x, content: "{{ wrod }}"}}`, &word{Word: "x"})
		return nil
	})
	if got := world.Apply(); !strings.Contains(got, "write, failed") {
		t.Errorf("got:\n%s", got)
	}
}

func TestSimulatedTaskFindsAnInvalidArgument(t *testing.T) {
	for _, c := range []struct {
		state, keywords string
		fails           bool
	}{{"dir", "", true}, {"directory", "", false}, {"dir", "failed_when: false", false}} {
		world := simulate(t, func(h *recipes.Host) error {
			playbook.Task(h, `{name: make, file: {path: /x, state: "{{ word }}"}, `+c.keywords+`}`, &word{Word: c.state})
			return nil
		})
		if got := world.Apply(); strings.Contains(got, "make, failed") != c.fails {
			t.Errorf("%+v: got:\n%s", c, got)
		}
	}
}

func TestSimulatedTaskAfterAnEarlierPlay(t *testing.T) {
	site := func(text string) *recipes.Play {
		return recipestest.Build(t, recipestest.Inventory(t, "a\n"), onAll(func(h *recipes.Host) error {
			playbook.Task(h, `{name: same, file: {path: /x, state: directory}}`)
			playbook.Task(h, `{name: write, copy: {dest: /x/y, content: "{{ word }}"}}`, &word{Word: text})
			return nil
		}))
	}
	if got := recipestest.SimulateAfter(t, site("old"), site("new")).Apply(); titles(got) != "write" {
		t.Errorf("got:\n%s", got)
	}
}
