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

func TestRoleHasNotRunOnAHostThatOnlyFollowsItsTask(t *testing.T) {
	l := newLab(t, "a", "b")
	l.write("roles/r/tasks/main.yml", "[{name: once, debug: , run_once: true}, {name: each, debug: }]")
	l.write("roles/user/meta/main.yml", "dependencies: [r]")
	r := l.apply(l.play("\nroles: [{role: user, when: inventory_hostname == 'a'}, r]"))
	l.expect(r.resultsOf("a"), "r : once=ok r : each=ok")
	l.expect(r.resultsOf("b"), "r : once=ok r : each=ok")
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
		"one file":                {"file: d/a.yml", "a new"},
		"an empty one":            {"file: empty.yml", "play old"},
		"below a name":            {"file: d/z.json, name: m", "play x"},
		"merged":                  {"file: d/a.yml, hash_behaviour: merge", "a old,new"},
		"subdirectories last":     {"dir: d", "c new"},
		"depth":                   {"dir: d, depth: 1", "z new"},
		"files_matching":          {"dir: d, files_matching: ^z", "z old"},
		"ignore_files":            {"dir: d, ignore_files: [c.yaml, z.json, a]", "a new"},
		"extensions":              {"dir: odd, extensions: [txt]", "txt old"},
		"unknown extensions":      {"dir: odd, ignore_unknown_extensions: true", "play old"},
		"the last level counts":   {"dir: d, depth: 2", "c new"},
		"ignored, so not unknown": {"dir: odd, ignore_files: [a.txt]", "play old"},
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
		"include_vars: list.yml":                  "must be a mapping",
		"include_vars: {dir: odd}":                "lacks a valid extension",
		"include_vars: {dir: none}":               "does not exist",
		"include_vars: {dir: list.yml}":           "is not a directory",
		"include_vars: {dir: d, file: d/a.yml}":   "incompatible",
		"include_vars: {dir: d, extensions: 1}":   "must be a list",
		"include_vars: {file: '{{ none }}'}":      "neither file nor dir",
		"include_vars: {dir: d, ignore_files: 1}": "must be a list",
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

func TestIncludedTasksInheritOnlySomeKeywords(t *testing.T) {
	forEach(t, "a", map[string]example{
		"variables, above facts": {"{include_tasks: t.yml, vars: {x: own}}", "own"},
		"the item":               {"{include_tasks: t.yml, loop: [1, 2], loop_control: {loop_var: x}}", "1; 2"},
		"not the condition":      {"{include_tasks: t.yml, when: x is undefined}", "set"},
		"unless it is imported":  {"{import_tasks: t.yml, when: x is undefined}", ""},
		"or applied":             {"include_tasks: {file: t.yml, apply: {when: x is undefined}}", ""},
		"or that of a block":     {"{block: [include_tasks: t.yml], when: x is undefined}", ""},
	}, func(l *lab, task string) string {
		l.write("t.yml", "[set_fact: {x: set}, debug: {msg: '{{ x }}'}]")
		return saidBy(l, task)
	})
}

func TestIncludeRoleChoosesItsFiles(t *testing.T) {
	forEach(t, "a", map[string]example{
		"main by default": {"", "main main main; private; main"},
		"tasks_from":      {"tasks_from: other", "other main main; private; main"},
		"vars_from":       {"vars_from: other", "main other main; private; main"},
		"defaults_from":   {"defaults_from: other", "main main other; private; main"},
		"handlers_from":   {"handlers_from: other", "main main main; private; other"},
		"public":          {"public: true", "main main main; main; main"},
	}, func(l *lab, argument string) string {
		for _, name := range []string{"main", "other"} {
			l.write("roles/r/tasks/"+name+".yml", "[{debug: {msg: '"+name+" {{ v }} {{ d }}'}, changed_when: true, notify: h}]")
			l.write("roles/r/vars/"+name+".yml", "v: "+name)
			l.write("roles/r/defaults/"+name+".yml", "d: "+name)
			l.write("roles/r/handlers/"+name+".yml", "[{name: h, debug: {msg: "+name+"}}]")
		}
		return saidBy(l, "include_role: {name: r, "+argument+`}, debug: {msg: "{{ v | default('private') }}"}`)
	})
}

func TestEachRoleDecidesWhetherItRunsAgain(t *testing.T) {
	forEach(t, "a", map[string]example{
		"its dependency":      {"debug: {msg: outer}", "inner; outer; inner"},
		"its import":          {"debug: {msg: outer}, block: [import_role: {name: inner}]", "inner; outer; inner; inner; inner"},
		"it has been skipped": {"{debug: {msg: outer}, when: runs == 2}", "inner; inner; outer"},
	}, func(l *lab, tasks string) string {
		l.write("roles/inner/tasks/main.yml", "[debug: {msg: inner}, set_fact: {runs: '{{ runs | default(0) + 1 }}'}]")
		l.write("roles/inner/meta/main.yml", "allow_duplicates: true")
		l.write("roles/outer/tasks/main.yml", "["+tasks+"]")
		l.write("roles/outer/meta/main.yml", "dependencies: [inner]")
		return l.apply(l.play("\nroles: [outer, outer]")).said("a")
	})
}
