package explain_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/explain"
)

// Each case has the tasks of a play on g, h and i, and what is stated about x at the task P on h.
func TestOnlyWhatIsCertainIsStated(t *testing.T) {
	const open = ""
	const p = "{name: P, debug: {}}"
	const unknown = `{set_fact: {u: "{{ lookup('pipe', 'true') }}"}}, `
	const once = "{set_fact: {x: '{{ x }}!'}, run_once: true}"
	twice := func(role string) string {
		return strings.Repeat("import_role: {name: "+role+", allow_duplicates: false}, ", 2)
	}
	for name, c := range map[string]struct{ tasks, want string }{
		"an included task fails":     {"{block: [include_tasks: fails.yml], rescue: [debug: {}]}, " + p, open},
		"in always":                  {"{block: [import_tasks: fails.yml], always: [" + p + "]}", open},
		"after always":               {"{block: [import_tasks: fails.yml], always: [debug: {}]}, " + p, "included"},
		"before the failure":         {"{block: [set_fact: {x: set}, fail: {}], rescue: [" + p + "]}", "set"},
		"an ignored failure":         {"{block: [{fail: {}, ignore_errors: true}, set_fact: {x: set}], rescue: [debug: {}]}, " + p, "set"},
		"set_fact may fail":          {unknown + "{set_fact: {x: set, y: '{{ u.z }}'}, ignore_errors: true}, " + p, open},
		"a module's facts":           {"own: {}, " + p, open},
		"set_fact overrides those":   {"set_fact: {x: set}, own: {}, " + p, "set"},
		"the first host has left":    {"{meta: end_host, when: inventory_hostname == 'g'}, {set_fact: {x: '{{ inventory_hostname }}'}, run_once: true}, " + p, open},
		"the first host may fail":    {"ping: {}, {set_fact: {x: '{{ inventory_hostname }}'}, run_once: true}, " + p, open},
		"all hosts agree":            {"ping: {}, {set_fact: {x: '{{ x }}!'}, run_once: true}, " + p, "base!"},
		"the first host is there":    {"{set_fact: {x: '{{ inventory_hostname }}'}, run_once: true}, " + p, "g"},
		"a role that only runs once": {twice("once") + p, open},
		"one that runs on all too":   {twice("all") + p, "base!"},
		"a file is rewritten":        {"copy: {dest: '{{ playbook_dir }}/made.yml', content: ''}, include_vars: made.yml, " + p, open},
		"a command may rewrite it":   {"command: ./generate, include_vars: made.yml, " + p, open},
		"another file is written":    {"copy: {dest: '{{ playbook_dir }}/other.yml', content: ''}, include_vars: made.yml, " + p, "old"},
		"an unknown role":            {unknown + "include_role: {name: '{{ u }}'}, " + p, open},
		"set_fact overrides that":    {unknown + "include_role: {name: '{{ u }}'}, set_fact: {x: set}, " + p, "set"},
		"an unknown number of turns": {unknown + "{include_tasks: turn.yml, loop: '{{ u }}'}", open},
	} {
		t.Run(name, func(t *testing.T) {
			site, load := project(t, map[string]string{
				"site.yml":           "- {hosts: all, gather_facts: false, tasks: [" + c.tasks + "]}",
				"group_vars/all.yml": "x: base",
				"made.yml":           "x: old",
				"fails.yml":          "[fail: {}, set_fact: {x: included}]",
				"turn.yml":           "[" + p + ", set_fact: {x: later}]",
				"library/own":        "#!/bin/sh",

				"roles/once/tasks/main.yml": "[" + once + "]",
				"roles/all/tasks/main.yml":  "[" + once + ", debug: {}]",
			})
			answer, err := explain.Ask(t.Context(), explain.Question{Inventory: load(), Playbook: site, Host: "h", Subject: "x", Task: "P"})
			if err != nil {
				t.Fatal(err)
			}
			known, isOpen := statedAt(answer, "P")
			if c.want == open && (!isOpen || len(known) > 0) || c.want != open && !slices.Equal(known, []string{c.want}) {
				t.Errorf("explain states %q, want %q", known, c.want)
			}
		})
	}
}

func TestAPlayMayHaveNoHostLeft(t *testing.T) {
	for _, task := range []string{
		"{add_host: {name: h, x: set}}",
		"{set_fact: {x: set}, run_once: true, delegate_to: h, delegate_facts: true}",
	} {
		for earlier, want := range map[string][]string{"debug: {}": {"set"}, "ping: {}": nil} {
			site, load := project(t, map[string]string{
				"group_vars/all.yml": "x: base",
				"site.yml": "- {hosts: all, gather_facts: false, tasks: [" + earlier + "]}\n" +
					"- {hosts: g, gather_facts: false, tasks: [" + task + "]}\n" +
					"- {hosts: h, gather_facts: false, tasks: [{name: P, debug: {}}]}",
			})
			answer, err := explain.Ask(t.Context(), explain.Question{Inventory: load(), Playbook: site, Host: "h", Subject: "x", Task: "P"})
			if err != nil {
				t.Fatal(err)
			}
			known, isOpen := statedAt(answer, "P")
			if !slices.Equal(known, want) || isOpen != (want == nil) {
				t.Errorf("after %s and %s, explain states %q, want %q", earlier, task, known, want)
			}
		}
	}
}

func TestAHostMayHaveJoinedAPlay(t *testing.T) {
	for subject, task := range map[string]string{
		"x":            "{set_fact: {x: set}, delegate_to: h, delegate_facts: true, when: inventory_hostname == 'g'}",
		"hostvars.g.x": "{set_fact: {x: set}}",
	} {
		site, load := project(t, map[string]string{
			"group_vars/all.yml": "x: base",
			"site.yml": "- {hosts: g, gather_facts: false, tasks: [{group_by: {key: extra}, when: \"lookup('pipe', 'true') == ''\"}]}\n" +
				"- {hosts: 'h,extra', gather_facts: false, tasks: [" + task + "]}\n" +
				"- {hosts: h, gather_facts: false, tasks: [{name: P, debug: {}}]}",
		})
		answer, err := explain.Ask(t.Context(), explain.Question{Inventory: load(), Playbook: site, Host: "h", Subject: subject, Task: "P"})
		if err != nil {
			t.Fatal(err)
		}
		known, isOpen := statedAt(answer, "P")
		if !isOpen || len(known) > 0 {
			t.Errorf("after %s, explain states %q for %s", task, known, subject)
		}
	}
}

// Each case has a play on g, h and i, with a probe where it says P. A second play has another.
func TestHostsThatAffectEachOther(t *testing.T) {
	const toG = ", delegate_to: g, delegate_facts: true"
	for name, c := range map[string]struct{ keywords, tasks string }{
		"a later batch adds a host":       {"serial: 1", `{add_host: {name: "{{ inventory_hostname }}", groups: extra}}, P`},
		"only a later batch adds one":     {"serial: 1", `{add_host: {name: h, groups: extra}, when: "inventory_hostname != 'g'"}, P`},
		"a later batch has not joined":    {"serial: 1", "{group_by: {key: extra}}, P"},
		"each batch has a leader":         {"serial: 2", "{group_by: {key: extra}, run_once: true}, P"},
		"only the leader joins":           {"order: inventory", "ping: {}, {group_by: {key: extra}, run_once: true}, P"},
		"a later batch has not delegated": {"serial: 1", `{set_fact: {x: late}, when: "inventory_hostname == 'i'"` + toG + "}, P"},
		"an earlier batch writes a file":  {"serial: 1, vars_files: [made.yml]", `{copy: {dest: "{{ playbook_dir }}/made.yml", content: "x: new"}}, P`},
		"a group changes the order":       {"order: inventory", `{group_by: {key: extra}, when: "lookup('pipe', 'echo g') == inventory_hostname", ignore_errors: true}, P`},
	} {
		t.Run(name, func(t *testing.T) {
			var g generator
			compareWithRun(t, map[string]string{
				"group_vars/all.yml":   "x: base",
				"group_vars/extra.yml": "x: extra",
				"made.yml":             "x: old",
				"site.yml": "- {hosts: all, gather_facts: false, " + c.keywords + ", tasks: [" + strings.Replace(c.tasks, "P", g.probe(), 1) + "]}\n" +
					"- {hosts: all, gather_facts: false, order: sorted, tasks: [" + g.probe() + "]}",
			})
		})
	}
}

func TestHostsThatDelegateTheSameFactMayFinishInAnyOrder(t *testing.T) {
	for text, want := range map[string][]string{"{{ inventory_hostname }}": nil, "constant": {"constant"}} {
		site, load := project(t, map[string]string{
			"site.yml": "- {hosts: 'g,h', gather_facts: false, tasks: [" +
				"{set_fact: {x: '" + text + "'}, delegate_to: g, delegate_facts: true}, {name: P, debug: {}}]}",
		})
		answer, err := explain.Ask(t.Context(), explain.Question{Inventory: load(), Playbook: site, Host: "g", Subject: "x", Task: "P"})
		if err != nil {
			t.Fatal(err)
		}
		known, isOpen := statedAt(answer, "P")
		if !slices.Equal(known, want) || isOpen != (want == nil) {
			t.Errorf("for %s, explain states %q, want %q", text, known, want)
		}
	}
}
