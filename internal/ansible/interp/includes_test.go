package interp_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

func TestIncludeReadsWhatAnEarlierTaskHasWritten(t *testing.T) {
	l := newLab(t, "a")
	if err := os.Chtimes(l.write("old.yml", "- fail:"), time.Time{}, time.Unix(1, 0)); err != nil {
		t.Fatal(err)
	}
	l.apply(l.play(`
tasks:
- {copy: {content: "- {name: '{{ item }}', debug: {}}", dest: "{{ dir }}/../{{ item }}.yml"}, loop: [old, new]}
- {include_tasks: "{{ item }}.yml", loop: [old, new]}`))
	l.expect(l.results(), "copy (item=old)=changed copy (item=new)=changed old=ok new=ok")
}

func TestRoleRunsOnceForTheSameParameters(t *testing.T) {
	forEach(t, "a", map[string]example{
		"twice":            {"roles: [r, r]", "1"},
		"other parameters": {"roles: [r, {role: r, n: 2}]", "1; 2"},
		"as a dependency":  {"roles: [r, user]", "1"},
		"skipped at first": {"roles: [{role: user, when: false}, r]", "1"},
		"included":         {"tasks: [include_role: {name: r}, include_role: {name: r}]", "1; 1"},
		"no duplicates":    {"tasks: [{include_role: {name: r, allow_duplicates: false}, loop: [1, 2]}]", "1"},
	}, func(l *lab, play string) string {
		l.write("roles/r/tasks/main.yml", "[debug: {msg: '{{ n | default(1) }}'}]")
		l.write("roles/user/meta/main.yml", "dependencies: [r]")
		return l.apply(l.play("\n" + play)).said("a")
	})
}

func TestRecursionOfIncludesHasALimit(t *testing.T) {
	l := newLab(t, "a")
	l.write("again.yml", "[debug: , include_tasks: again.yml]")
	l.fails("limit of 200 levels", l.tasks("include_tasks: again.yml"))
	l.expect(fmt.Sprint(strings.Count(l.results(), "debug")), "200")
}

func variableFiles(l *lab) {
	for name, text := range map[string]string{
		"d/a.yml": "{x: a, m: {new: 1}}", "d/b/c.yaml": "x: c", "d/z.json": `{"x": "z"}`, "odd/a.txt": "x: txt", "list.yml": "[1]", "empty.yml": "",
	} {
		l.write("vars/"+name, text)
	}
}

func TestIncludeVarsChoosesItsFiles(t *testing.T) {
	forEach(t, "a", map[string]example{
		"one file":            {"file: d/a.yml", "a new"},
		"an empty one":        {"file: empty.yml", "play old"},
		"below a name":        {"file: d/z.json, name: m", "play x"},
		"merged":              {"file: d/a.yml, hash_behaviour: merge", "a old,new"},
		"subdirectories last": {"dir: d", "c new"},
		"depth":               {"dir: d, depth: 1", "z new"},
		"files_matching":      {"dir: d, files_matching: ^z", "z old"},
		"ignore_files":        {"dir: d, ignore_files: [c.yaml, z.json, a]", "a new"},
		"extensions":          {"dir: odd, extensions: [txt]", "txt old"},
		"unknown extensions":  {"dir: odd, ignore_unknown_extensions: true", "play old"},
	}, func(l *lab, arguments string) string {
		variableFiles(l)
		l.setVariables("{x: play, m: {old: 1}}")
		return saidBy(l, "include_vars: {"+arguments+`}, debug: {msg: "{{ x }} {{ m | join(',') }}"}`)
	})
}

func TestIncludeVarsRefusesWhatHasNoVariables(t *testing.T) {
	l := newLab(t, "a")
	variableFiles(l)
	l.failEach(map[string]string{
		"include_vars: list.yml":                "must be a mapping",
		"include_vars: {dir: odd}":              "lacks a valid extension",
		"include_vars: {dir: none}":             "does not exist",
		"include_vars: {dir: list.yml}":         "is not a directory",
		"include_vars: {dir: d, file: d/a.yml}": "incompatible",
		"include_vars: {dir: d, extensions: 1}": "must be a list",
		"include_vars: {file: '{{ none }}'}":    "neither file nor dir",
	})
}

func TestVarsFilesTakeTheFirstThatExistsAndMayNeedFacts(t *testing.T) {
	l := newLab(t, "a")
	l.write("Linux.yml", "x: linux")
	l.write("other.yml", "x: other")
	const play = "[{hosts: a, vars_files: [[none.yml, '{{ ansible_system }}.yml', other.yml]], tasks: [debug: {var: x}]}]"
	l.expect(l.apply(l.plays(play)).said("a"), "x: linux")
	l.fails("none.yml", l.play("\nvars_files: [\"{{ 'none' }}.yml\"]"))
}
