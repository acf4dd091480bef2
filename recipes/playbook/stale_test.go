package playbook_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// primed starts the tasks of a play with two round trips, after which all later ones are probed.
const primed = `
tasks:
- {file: {path: "{{ dir }}", state: directory}}
- {file: {path: "{{ dir }}/none", state: absent}}`

func TestRoleIsIncludedAsItIsNow(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ change, want string }{
		"tasks":            {"sed -i s/task/TASK/ roles/r/tasks/main.yml", "TASK default handler"},
		"defaults":         {"echo 'word: other' >roles/r/defaults/main/a.yml", "task other handler"},
		"more defaults":    {"echo 'word: other' >roles/r/defaults/main/b.yml", "task other handler"},
		"new variables":    {"mkdir roles/r/vars; echo 'word: other' >roles/r/vars/main.yml", "task other handler"},
		"handlers":         {"sed -i s/handler/HANDLER/ roles/r/handlers/main.yml", "task default HANDLER"},
		"a new dependency": {"mkdir roles/r/meta; echo 'dependencies: [d]' >roles/r/meta/main.yml", "dependency task default handler"},
		"same size and time": {
			"f=roles/r/defaults/main/a.yml; cp -p $f old; echo 'word: DEFAULT' >$f; touch -r old $f", "task DEFAULT handler",
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("roles/r/tasks/main.yml", `- {shell: "echo task {{ word }} >>{{ dir }}/log", notify: h}`)
			l.write("roles/r/handlers/main.yml", `- {name: h, shell: "echo handler >>{{ dir }}/log"}`)
			l.write("roles/r/defaults/main/a.yml", "word: default\n")
			l.write("roles/d/tasks/main.yml", `- shell: echo dependency >>{{ dir }}/log`)
			l.apply(l.play(primed + `
- shell: "cd {{ playbook_dir }}; ` + c.change + `"
- include_role: {name: r}`))
			l.expect(l.read("a/log"), c.want)
		})
	}
}

func TestModuleThatARoleGains(t *testing.T) {
	l := newLab(t, "a")
	l.write("roles/r/tasks/main.yml", "[]")
	l.write("new/tasks/main.yml", "- gained:")
	l.write("new/library/gained", "#!/bin/sh\n# WANT_JSON\necho ran >"+l.dir+"/a/log; echo {}\n")
	l.apply(l.play(primed + `
- shell: cd {{ playbook_dir }} && cp -R new/* roles/r
- include_role: {name: r}`))
	l.expect(l.read("a/log"), "ran")
}

func TestRoleOfACollectionThatATaskInstalls(t *testing.T) {
	l := newLab(t, "a")
	l.write("new/ansible_collections/n/c/roles/r/tasks/main.yml", `- shell: echo ran >{{ dir }}/log`)
	l.apply(l.play(primed + `
- command: mv {{ playbook_dir }}/new {{ playbook_dir }}/collections
- include_role: {name: n.c.r}`))
	l.expect(l.read("a/log"), "ran")
}

func TestVariablesOfAFileWithTheSameSizeAndTime(t *testing.T) {
	l := newLab(t, "a")
	l.write("v.yml", "word: old\n")
	book := l.play(`
vars_files: [v.yml]
tasks:
- shell: "cd {{ playbook_dir }}; cp -p v.yml was; echo 'word: new' >v.yml; touch -r was v.yml"
- include_vars: {file: v.yml, name: included}`)
	book.Files = append(book.Files, l.write("next.yml", `
- {hosts: a, gather_facts: false, vars_files: [v.yml], tasks: [{shell: "echo {{ included.word }} {{ word }} >{{ dir }}/log"}]}`))
	l.apply(book)
	l.expect(l.read("a/log"), "new new")
}

func TestLookupWithEffectsEndsObservations(t *testing.T) {
	t.Parallel()
	for name, lookup := range map[string]string{
		"password": `lookup('password', playbook_dir ~ '/made')`,
		"pipe":     `lookup('pipe', 'touch made')`,
		"lines":    `lookup('lines', 'touch made')`,
		"bridged":  `lookup('touch', playbook_dir ~ '/made')`,
	} {
		t.Run(name, func(t *testing.T) {
			if name == "bridged" {
				needAnsible(t)
			}
			l := newLab(t, "a", "b")
			l.write("lookup_plugins/touch.py", `from ansible.plugins.lookup import LookupBase
class LookupModule(LookupBase):
    def run(self, terms, variables=None):
        open(terms[0], "w").close()
        return terms
`)
			l.apply(l.play(primed + `
- {set_fact: {x: "{{ ` + lookup + ` }}"}, when: inventory_hostname == 'b'}
- {name: remove, file: {path: "{{ playbook_dir }}/made", state: absent}, when: inventory_hostname == 'a'}`))
			l.expect(l.results(), "file=ok file=ok remove=changed")
		})
	}
}

func TestStoredPasswordCostsNoRoundTrip(t *testing.T) {
	l := newLab(t, "a")
	l.write("password", "stored\n")
	result := l.apply(l.play(primed + `
- set_fact: {x: "{{ lookup('password', playbook_dir ~ '/password') }}"}
- file: {path: "{{ dir }}/other", state: absent}`))
	if trips := result.Hosts["a"].Trips; trips != 2 {
		t.Errorf("%d round trips", trips)
	}
}

func TestPromptEndsObservations(t *testing.T) {
	t.Parallel()
	const restore = `{name: restore, copy: {content: right, dest: "{{ dir }}/file"}}`
	for name, step := range map[string]bool{"vars_prompt": false, "step": true} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			l.write("a/file", "right")
			book := l.play(primed + "\n- " + restore)
			book.Step = step
			if !step {
				book.Files = append(book.Files, l.write("next.yml",
					`[{hosts: a, gather_facts: false, vars_prompt: [{name: x, prompt: restore}], tasks: [`+restore+`]}]`))
			}
			book.Ask = func(question string, _ bool) (string, error) {
				if strings.Contains(question, "restore") {
					return "y", os.WriteFile(filepath.Join(l.dir, "a/file"), []byte("wrong"), 0o644)
				}
				return "y", nil
			}
			l.apply(book)
			l.expect(l.read("a/file"), "right")
		})
	}
}

// The wait's own probe creates the files, as if they had appeared just in time.
func TestNoAnswerIsOlderThanAWait(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		hosts    []string
		keywords string
	}{
		"one host":     {[]string{"a"}, ""},
		"delegated":    {[]string{"a"}, ", delegate_to: localhost"},
		"another host": {[]string{"a", "b"}, ", when: inventory_hostname == 'b'"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, c.hosts...)
			l.fake("timeout", "cd "+l.dir+" && touch late1 late2 late3 late4")
			l.apply(l.play(primed + `
- {wait_for: {path: "{{ playbook_dir }}/late1"}, ` + withFakes + c.keywords + `}
- {stat: {path: "{{ playbook_dir }}/late{{ item }}"}, loop: [1, 2, 3, 4], register: seen}
- assert: {that: "seen.results | map(attribute='stat.exists') is all"}`))
		})
	}
}

func TestNoAnswerInARecipeIsOlderThanAWait(t *testing.T) {
	l := newLab(t, "a")
	l.apply(recipe(func(p *recipes.Play) error {
		return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(wait.Until{Name: "the files are there", Holds: sh.Cmd("cd", l.dir) + " && { [ -e once ] || touch once 1 2 3 4; }"})
			for _, name := range []string{"1", "2", "3", "4"} {
				h.Do(file.Absent{Path: filepath.Join(l.dir, name)})
			}
			return nil
		}))
	}))
	if left, _ := filepath.Glob(l.dir + "/[1-4]"); left != nil {
		t.Errorf("%s remain", left)
	}
}

func TestEachTaskGetsItsOwnValue(t *testing.T) {
	l := newLab(t, "a")
	result := l.apply(l.play(primed + `
- {slurp: {src: /proc/sys/kernel/random/uuid}, register: first}
- {slurp: {src: /proc/sys/kernel/random/uuid}, register: more, loop: [1, 2, 3]}
- assert: {that: "([first] + more.results) | map(attribute='content') | unique | length == 4"}`))
	if trips := result.Hosts["a"].Trips; trips != 2 {
		t.Errorf("%d round trips", trips)
	}
}

func TestSetupReadsTheClockAgain(t *testing.T) {
	l := newLab(t, "a")
	const note = `{set_fact: {times: "{{ times | default([]) + [ansible_date_time.iso8601_micro] }}"}}`
	l.apply(playbook.Playbook{Files: []string{l.write("site.yml", `
- {hosts: a, gather_subset: min, tasks: [`+note+`, {setup: {gather_subset: min}}, `+note+`, {setup: {gather_subset: min}}, `+note+`]}
- {hosts: a, gather_subset: min, tasks: [`+note+`, {assert: {that: times == times | unique | sort}}]}`)}})
}

func TestPlaysShareTheirFacts(t *testing.T) {
	l := newLab(t, "a")
	site := playbook.Playbook{Files: []string{l.write("site.yml", "[{hosts: a, gather_subset: min}, {hosts: a, gather_subset: min}]")}}
	if a := l.apply(site).Hosts["a"]; a.OK != 2 || a.Trips != 1 {
		t.Errorf("%+v", a.Counts)
	}
}
