package dataflow_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/dataflow"
	"github.com/hrun-dev/hrun/internal/value"
)

func parse(t *testing.T, yaml string) value.Node {
	t.Helper()
	n, err := value.ParseYAML([]byte(yaml), value.Place{File: "site.yml"})
	if err != nil {
		t.Fatalf("%s: %v", yaml, err)
	}
	return n
}

// readsInputs is a template that reads one input of each kind.
const readsInputs = "{{ lookup('env', 'CI_JOB_ID') }}{{ lookup('file', 'build.txt') }}{{ pipeline }}"

const (
	allIdle  = "env file variable"
	noneIdle = ""
)

// idleInputs returns the kinds of the inputs in [readsInputs] that cannot reach a change.
func idleInputs(g *dataflow.Graph) string {
	var kinds []string
	for i, idle := range []bool{g.IdleEnv("CI_JOB_ID"), g.IdleFile("build.txt"), g.IdleVariable("pipeline")} {
		if idle {
			kinds = append(kinds, strings.Fields(allIdle)[i])
		}
	}
	return strings.Join(kinds, " ")
}

func expectIdle(t *testing.T, what string, g *dataflow.Graph, want string) {
	t.Helper()
	if got := idleInputs(g); got != want {
		t.Errorf("%s: the idle inputs are %q, want %q", what, got, want)
	}
}

func text(s string) value.Node { return value.Node{Kind: value.Text, Text: s} }

func TestInputThatNothingNamesIsNotIdle(t *testing.T) {
	var g dataflow.Graph
	expectIdle(t, "empty", &g, noneIdle)
	g.Define("unused", text("txt"))
	expectIdle(t, "the end of a name", &g, noneIdle)
}

// The variable id reads all inputs, and each template can reach a change.
func TestTemplateReachesWhatItNamesOrMayCompute(t *testing.T) {
	for template, want := range map[string]string{
		"{{ other }} {{ id2 }} {{ my_id }}": allIdle,
		"{{ id }}":                          noneIdle,
		"{{ pipeline }}":                    "env file",

		"{{ lookup('env', 'CI_JOB_ID') }}":            "file variable",
		"{{ lookup('env', 'OTHER') }}":                allIdle,
		`{{ lookup("env", "OTHER", default=1) }}`:     allIdle,
		"{{ lookup('env', 'CI_' ~ rest) }}":           "file variable",
		"{{ lookup('env', 'OTHER', more) }}":          "file variable",
		"{{ lookup('env', '{{ name }}') }}":           "file variable",
		"{{ query ( 'ansible.builtin.env', name ) }}": "file variable",

		"{{ lookup('file', 'build.txt') }}":                "env variable",
		"{{ lookup('file', 'other.txt') }}":                allIdle,
		"{{ lookup('file', 'build.log', rstrip=false) }}":  allIdle,
		"{{ lookup('file', 'other', errors='ignore') }}":   allIdle,
		"{{ q('file', name) }}":                            "env variable",
		"{{ lookup('ansible.builtin.fileglob', 'b*') }}":   "env variable",
		"{{ lookup('dict', users) }} {{ uniq(anything) }}": allIdle,

		"{{ hostvars[peer].port }} {{ hostvars[all[0]]['port'] }}": allIdle,
		"hostvars[peer].port":                                     allIdle,
		"{{ hostvars[peer].id }}":                                 noneIdle,
		"{{ hostvars[peer][name] }}":                              noneIdle,
		"{{ hostvars[peer].get(name) }}":                          noneIdle,
		"{{ hostvars[vars[name]].port }}":                         noneIdle,
		"{{ lookup('community.general.merge_variables', 'd$') }}": noneIdle,
		"{{ lookup(plugin, 'x') }}":                               noneIdle,
	} {
		var before, after dataflow.Graph
		before.Text(template)
		before.Define("id", text(readsInputs))
		expectIdle(t, template+" before the variable", &before, want)
		after.Define("id", text(readsInputs))
		after.Text(template)
		expectIdle(t, template+" after the variable", &after, want)
	}
}

func TestValueCountsByItselfIfItHasAnEffectOrIsALogin(t *testing.T) {
	for variables, want := range map[string]string{
		`{id: "JOB", copy: "{{ id }}"}`:                     allIdle,
		`{id: "JOB", ran: "{{ lookup('pipe', id) }}"}`:      noneIdle,
		`{id: "JOB", ran: [x, "{{ lookup('own', id) }}"]}`:  noneIdle,
		`{id: "JOB", ansible_host: "{{ id }}"}`:             noneIdle,
		`{id: "JOB", ansible_host: [{deep: ["{{ id }}"]}]}`: noneIdle,
		`{id: "JOB", ansible_host: {"{{ id }}": 1}}`:        noneIdle,
		`{id: "JOB", ansible_host: {id: 1}}`:                allIdle,
	} {
		var g dataflow.Graph
		g.Variables(parse(t, strings.ReplaceAll(variables, "JOB", readsInputs)))
		expectIdle(t, variables, &g, want)
	}
}

func TestLoginIsNeverIdle(t *testing.T) {
	var g dataflow.Graph
	g.Define("unused", text("{{ ansible_host }}"))
	if g.IdleVariable("ansible_host") {
		t.Error("ansible_host is idle, although hrun reads it")
	}
}

func TestEveryDefinitionInACycleOfVariablesIsFollowed(t *testing.T) {
	const length = 1000
	var g dataflow.Graph
	g.Define("v0", text(readsInputs))
	for i := range length {
		g.Define(fmt.Sprint("v", i), text(fmt.Sprintf("{{ v%d }}", (i+1)%length)))
	}
	expectIdle(t, "unused", &g, allIdle)
	g.Text("{{ v1 }}")
	expectIdle(t, "used", &g, noneIdle)
}

func TestAnyVariableReachesAllValuesAndWords(t *testing.T) {
	var g dataflow.Graph
	g.Define("id", text(readsInputs))
	g.Text("{{ groups }}")
	if g.Reaches("pipeline", "other") || !g.Reaches("other", "groups") {
		t.Error("Reaches does not go by the text that can reach a change")
	}
	g.AnyVariable()
	expectIdle(t, "AnyVariable", &g, noneIdle)
	if !g.Reaches("other") {
		t.Error("a word is out of reach")
	}
}

func TestReadsIndirectly(t *testing.T) {
	for want, templates := range map[bool][]string{
		true: {
			"hostvars", "vars[name]", "vars | dict2items", "{{ vars }}", "vars.get(name)", "vars.items()", "vars.keys()", "vars.values()",
			"lookup('vars', name)", `q("ansible.builtin.varnames", "x")`, "with_vars", "with_ansible.builtin.varnames",
		},
		false: {"vars:", "vars/main.yml", "vars.port", "vars.getter", "my_vars[name]", "my_hostvars", "hostvars_copy", "with_items"},
	} {
		for _, template := range templates {
			if got := dataflow.ReadsIndirectly(template); got != want {
				t.Errorf("%s: got %t", template, got)
			}
		}
	}
}
