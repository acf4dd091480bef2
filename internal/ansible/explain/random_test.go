package explain_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// generator writes a random project for the hosts g, h and i, whose tasks set the variables x and y in
// many ways. Its probes print the subjects.
type generator struct {
	*rand.Rand
	files  map[string]string
	number int  // of the last value, probe or file
	inRole bool // end_role is allowed

	isDense bool // many plays have batches, and many tasks affect other hosts
}

// subjects are the expressions that a probe prints. None can fail.
var subjects = []string{
	"x | default('none')",
	"y | default('none')",
	"hostvars.g.x | default('none')",
	"ansible_play_hosts | join(',')",
	"groups.extra | default([]) | sort | join(',')",
	"lookup('file', playbook_dir ~ '/made.yml')",
}

func generate(seed uint64, isDense bool) map[string]string {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 0)), isDense: isDense, files: map[string]string{
		"group_vars/all.yml":   "{x: all, numbers: [1, 2]}",
		"group_vars/extra.yml": "x: extra",
		"made.yml":             "x: old",
		"vars/g.yml":           "x: of_g",
		"vars/h.yml":           "y: of_h",
		"vars/i.yml":           "{x: of_i, y: of_i}",
		"elsewhere/more.yml":   "y: elsewhere",
		"library/own":          "#!/bin/sh\n# WANT_JSON\necho '{\"ansible_facts\": {\"x\": \"module\", \"y\": \"module\"}}'",
	}}
	g.inRole = true
	g.files["roles/r/tasks/main.yml"] = g.tasks(0)
	g.files["roles/r/defaults/main.yml"] = "y: default"
	g.inRole = false
	plays := []string{`{hosts: all, gather_facts: false, tasks: [set_fact: {
  yes_at_once: true, two: "{{ lookup('pipe', 'echo 1 2').split() }}", who: "{{ lookup('pipe', 'echo h') }}"}]}`}
	if isDense && g.IntN(2) == 0 { // no host can fail in this one
		plays[0] = "{hosts: all, gather_facts: false, tasks: [set_fact: {\n  yes_at_once: true, two: ['1', '2'], who: h}]}"
	}
	for range 1 + g.IntN(2) {
		plays = append(plays, g.play())
	}
	plays = append(plays, "{hosts: all, gather_facts: false, tasks: ["+g.probe()+"]}")
	g.files["site.yml"] = "- " + strings.Join(plays, "\n- ")
	return g.files
}

func (g *generator) oneOf(texts ...string) string { return texts[g.IntN(len(texts))] }

// sometimes returns one of the texts once in n times.
func (g *generator) sometimes(n int, texts ...string) string {
	if g.IntN(n) > 0 {
		return ""
	}
	return g.oneOf(texts...)
}

func (g *generator) next(prefix string) string {
	g.number++
	return fmt.Sprint(prefix, g.number)
}

func (g *generator) play() string {
	roles := g.sometimes(3, "roles: [r], ", "roles: [{role: r"+g.when()+"}, r], ")
	orderOdds := 4
	if g.isDense {
		orderOdds = 1
	}
	return fmt.Sprintf("{hosts: %s, gather_facts: false, %s%s%s\n  tasks: %s,\n  handlers: [%s]}",
		g.oneOf("all", "all", "all", "'g,h'", "g", "'h,extra'"),
		g.sometimes(orderOdds, "serial: 1, ", "serial: 2, ", "strategy: free, ", "order: reverse_sorted, ", "force_handlers: true, "),
		g.sometimes(6, "vars: {y: play}, ", "vars_files: [made.yml], "), roles, g.tasks(2),
		"{name: handler, "+g.setFact()+"}")
}

func (g *generator) probe() string {
	return fmt.Sprintf(`{name: %s, debug: {msg: ["{{ %s }}"]}}`, g.next("probe"), strings.Join(subjects, ` }}", "{{ `))
}

func (g *generator) tasks(depth int) string {
	var all []string
	for range 1 + g.IntN(2+depth) {
		all = append(all, g.task(depth))
		if g.IntN(2) == 0 {
			all = append(all, g.probe())
		}
	}
	return "[\n    " + strings.Join(all, ",\n    ") + "]"
}

func (g *generator) when() string {
	return `, when: "` + g.oneOf("inventory_hostname == 'g'", "inventory_hostname != 'g'", "inventory_hostname == who",
		"inventory_hostname != who", "yes_at_once", "not yes_at_once", "y is defined") + `"`
}

func (g *generator) setFact() string {
	text := g.oneOf(g.next("v"), g.next("v"), "{{ inventory_hostname }}", "{{ x }}+", "{{ y | default('no') }}!")
	return fmt.Sprintf(`set_fact: {%s: "%s"}`, g.oneOf("x", "y"), text)
}

func (g *generator) task(depth int) string {
	when := g.sometimes(3, g.when())
	if g.isDense && g.IntN(2) == 0 {
		return "{" + g.forOthers() + g.sometimes(3, ", run_once: true") + when + "}"
	}
	if depth > 0 && g.IntN(3) == 0 {
		return "{" + g.compound(depth-1) + when + "}"
	}
	switch g.IntN(12) {
	case 0, 1, 2:
		return "{" + g.setFact() + when + g.sometimes(5, `, loop: "{{ numbers }}"`, `, loop: "{{ two }}"`, ", loop: []") + "}"
	case 3, 4:
		return "{" + g.setFact() + ", run_once: true" + when + "}"
	case 5:
		return "{" + g.oneOf("fail: {}", `set_fact: {x: half, z: "{{ two[7] }}"}`) + g.when() + g.sometimes(4, ", ignore_errors: true") + "}"
	case 6:
		actions := []string{"end_host", "end_host", "end_play", "flush_handlers", "clear_facts"}
		if g.inRole {
			actions = append(actions, "end_role", "end_role")
		}
		return "{meta: " + g.oneOf(actions...) + g.when() + "}"
	case 7:
		file := g.oneOf("made.yml", "made.yml", "i.yml", "{{ inventory_hostname }}.yml", "{{ who }}.yml", "{{ two and 'elsewhere/more.yml' }}")
		return `{include_vars: "` + file + `"` + when + "}"
	case 8:
		return "{" + g.oneOf(`copy: {dest: "{{ playbook_dir }}/made.yml", content: "x: `+g.next("copied")+`"}, run_once: true`,
			`shell: "cd {{ playbook_dir }} && for f in made*; do echo 'y: `+g.next("written")+`' >$f; done", run_once: true`, "own: {}") + when + "}"
	case 9:
		return "{debug: {}, changed_when: true, notify: handler" + when + "}"
	case 10:
		return "{" + g.oneOf("group_by: {key: extra}", "add_host: {name: h, groups: extra, y: added}") + when + "}"
	}
	return "{" + g.setFact() + ", delegate_to: h, delegate_facts: true, run_once: true" + when + "}"
}

// forOthers returns the action of a task that other hosts can see.
func (g *generator) forOthers() string {
	return g.oneOf(
		"group_by: {key: extra}",
		"add_host: {name: h, groups: extra}",
		`add_host: {name: "{{ inventory_hostname }}", groups: extra}`,
		`add_host: {name: g, y: "{{ inventory_hostname }}"}`,
		"add_host: {name: g, x: "+g.next("added")+"}",
		g.setFact()+", delegate_to: g, delegate_facts: true",
		g.setFact(),
	)
}

func (g *generator) compound(depth int) string {
	switch g.IntN(7) {
	case 0:
		return "block: " + g.tasks(depth) + ", rescue: " + g.tasks(depth)
	case 1:
		return "block: " + g.tasks(depth) + ", always: " + g.tasks(depth)
	case 2:
		return "block: " + g.tasks(depth) + ", rescue: " + g.tasks(depth) + ", always: " + g.tasks(depth)
	case 3:
		return g.oneOf("include_role: {name: r}", "import_role: {name: r}", `include_role: {name: "{{ two and 'r' }}"}`)
	}
	file := g.next("tasks") + ".yml"
	g.files[file] = g.tasks(depth)
	if g.IntN(4) == 0 {
		return "import_tasks: " + file
	}
	return "include_tasks: " + file + g.sometimes(2, `, loop: "{{ numbers }}"`, `, loop: "{{ two }}"`)
}
