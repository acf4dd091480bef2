package lint

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/rogpeppe/go-internal/txtar"
)

// load returns the plays of site.yml in an archive, for a run that skips the tag skipped.
func load(t *testing.T, archive string) (walk.Walker, []*project.Play) {
	t.Helper()
	t.Chdir(t.TempDir())
	if err := txtar.Write(txtar.Parse([]byte(archive)), "."); err != nil {
		t.Fatal(err)
	}
	w := walk.Walker{Loader: project.NewLoader(project.Options{}), Selects: func(tags []string) bool { return !slices.Contains(tags, "skipped") }}
	plays, err := w.Loader.Playbook("site.yml")
	if err != nil {
		t.Fatal(err)
	}
	return w, plays
}

// A line with a finding ends in "# certain" or "# possible", and then a word of the finding.
const marked = `
-- site.yml --
- hosts: all
  become_method: su # possible su
  vars: {a: "{{ b | nofilter }}"} # possible nofilter
  roles: [web]
  tasks:
  - pnig: # certain "ping"
  - ansible.builtin.ping: {data: x}
  - ping: {dta: x} # certain "data"
  - ping: {dta: "{{ omit }}"} # possible "data"
  - set_fact: {anything: 1}
  - action: "{{ ansible_pkg_mgr }} name=x"
  - {pacman: , when: arch} # possible pacman
  - {pacman: , loop: "{{ l }}"} # possible pacman
  - {pacman: , tags: skipped} # possible pacman
  - {pacman: , ignore_errors: yes} # possible pacman
  - {ping: , become: yes, become_method: doas} # possible doas
  - {ping: , with_nolookup: a} # certain nolookup
  - ping: {data: "{{ lookup('nolookup', 1) }}"} # certain nolookup
  - ping: {data: "{{ a }"} # certain invalid
  - ping: {data: !unsafe "{{ a }"}
  - ping: {data: "{{ a | nofilter if b else c }}"} # possible nofilter
  - ping:
    when:
    - a is notest # certain notest
    - b == # possible invalid
  - block:
    - pacman: # possible pacman
    rescue:
    - pacman: # possible pacman
    always:
    - pacman: # certain pacman
  - {include_tasks: maybe.yml, when: a}
  - {include_tasks: twice.yml, when: a}
  - include_tasks: twice.yml
  - include_tasks: "{{ later }}.yml"
  - include_role: name=missing # certain missing
  - {ping: , connection: winrm} # possible winrm
  - include_tasks: generated.yml # possible generated
  - {meta: end_host, when: a}
  - pacman: # possible pacman
  handlers:
  - pacman: # possible pacman
- hosts: nobody
  tasks:
  - pacman: # possible pacman
-- maybe.yml --
- pacman: # possible pacman
- include_tasks: maybe.yml
-- twice.yml --
- pacman: # certain pacman
-- roles/web/defaults/main.yml --
a: ["{{ b | nofilter }}"] # possible nofilter
-- roles/web/tasks/main.yml --
- template: src=a.j2
-- roles/web/templates/a.j2 --
fine
{{ a | nofilter }} # certain nofilter
`

func TestCheck(t *testing.T) {
	w, plays := load(t, marked)
	findings := Checker{
		Walker: w,
		Modules: []module.Module{
			{Names: []string{"ping"}, Params: []module.Param{{Name: "data"}}},
			{Names: []string{"template"}, Params: []module.Param{{Name: "src"}}},
			{Names: []string{"set_fact"}, Params: []module.Param{{Name: module.Any}}},
			{Names: []string{"meta"}, Params: []module.Param{{Name: module.FreeForm}}},
		},
		Lookup:        func(name string) bool { return name == "env" },
		BecomeMethods: []string{"sudo"}, Connections: []string{"ssh"},
		Runs: func(p *project.Play) bool { return p.Hosts.Text == "all" },
	}.Check(plays)
	for _, file := range txtar.Parse([]byte(marked)).Files {
		data, _ := os.ReadFile(file.Name)
		for i, line := range strings.Split(string(data), "\n") {
			_, mark, ok := strings.Cut(line, " # ")
			if !ok {
				continue
			}
			kind, word, _ := strings.Cut(mark, " ")
			at := slices.IndexFunc(findings, func(f Finding) bool {
				return f.Place.File == file.Name && f.Place.Line == i+1 && f.Certain == (kind == "certain") && strings.Contains(f.Problem, word)
			})
			if at < 0 {
				t.Errorf("nothing like that at %s:%d: %s", file.Name, i+1, line)
				continue
			}
			findings = slices.Delete(findings, at, at+1)
		}
	}
	for _, f := range findings {
		t.Errorf("unexpected: %v (certain: %t)", f, f.Certain)
	}
}

func TestReport(t *testing.T) {
	at := func(line int) value.Place { return value.Place{File: "a.yml", Line: line} }
	findings := []Finding{
		{Place: at(1), Problem: "x", Kind: warning.PlaybookCheck},
		{Place: at(2), Problem: "y", Certain: true},
		{Place: at(3), Problem: "x", Kind: warning.PlaybookCheck},
		{Place: at(4), Problem: "z", Kind: warning.BrokenInclude},
		{Place: at(5), Problem: "no pkgng", Kind: warning.OtherSystem, plugin: "pkgng"},
		{Place: at(6), Problem: "no zypper", Kind: warning.OtherSystem, plugin: "zypper"},
	}
	const lead = "the run fails if it reaches one of these: "
	for detailed, rest := range map[bool][]string{
		false: {"tasks for some systems need modules that are not installed: pkgng, zypper; see --syntax-check [other-system]"},
		true:  {lead + "a.yml:5: no pkgng [other-system]", lead + "a.yml:6: no zypper [other-system]"},
	} {
		want := append([]string{lead + "a.yml:1: x (and 1 more) [playbook-check]", lead + "a.yml:4: z [broken-include]"}, rest...)
		if warnings, err := Report(findings, detailed); !slices.Equal(warnings, want) || fmt.Sprint(err) != "a.yml:2: y" {
			t.Errorf("got %q and %v", warnings, err)
		}
	}
	if warnings, err := Report(nil, false); warnings != nil || err != nil {
		t.Errorf("without findings, got %q and %v", warnings, err)
	}
}

func TestOutline(t *testing.T) {
	w, plays := load(t, `
-- site.yml --
- hosts: all
  tags: play
  become: no
  roles: [{role: web, tags: role}, {role: web, tags: role}]
  tasks:
  - {ping: , tags: skipped}
  - include_tasks: {file: a.yml, apply: {tags: applied}}
    tags: own
- hosts: all
  tasks:
  - include_tasks: "{{ later }}"
  - include_tasks: {file: a.yml, apply: {become: yes}}
-- a.yml --
- {name: included, ping: }
-- roles/web/tasks/main.yml --
- {name: install, ping: }
-- roles/web/handlers/main.yml --
- {name: restart, ping: }
`)
	want := Outline{Tags: []string{"applied", "own", "play", "role", "skipped"}, Tasks: []Entry{
		{Name: "web : install", Tags: []string{"play", "role"}},
		{Name: "include_tasks a.yml", Tags: []string{"own", "play"}},
		{Name: "included", Tags: []string{"applied", "play"}},
		{Name: "web : restart", Tags: []string{"play", "role"}, Handler: true},
	}}
	if diff := cmp.Diff(want, OutlineOf(w, plays[0])); diff != "" {
		t.Error(diff)
	}
	if got := OutlineOf(w, plays[1]); !got.Become || !got.Opaque || !got.Tasks[0].Opaque {
		t.Errorf("got %+v", got)
	}
}
