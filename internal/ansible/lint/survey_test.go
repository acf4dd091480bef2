package lint

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hrun-dev/hrun/internal/ansible/bridge"
	"github.com/hrun-dev/hrun/internal/ansible/lookup"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/registry"
	"github.com/hrun-dev/hrun/internal/ansible/needs"
	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/config/ansiblecore"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/inventory"
)

// surveyed returns the needs and the findings of site.yml. The archive's directory core stands for ansible-core.
func surveyed(t *testing.T, archive string) (*needs.Table, []Finding) {
	t.Helper()
	w, plays := load(t, archive+surveyedHosts)
	inv, err := inventory.Load("hosts.yml")
	if err != nil {
		t.Fatal(err)
	}
	index := plugins.New(t.Context(), nil, []string{paths.Abs("collections")})
	index.Core = func() (*ansiblecore.Installation, error) {
		return &ansiblecore.Installation{Package: paths.Abs("core")}, nil
	}
	index.Add(".", true)
	modules := append(registry.Modules(), module.Module{Names: []string{"debug", "assert", "include_vars"}, Params: []module.Param{{Name: module.Any}}})
	c := Checker{Walker: w, Modules: modules, Lookup: lookup.Exists, Bridge: bridge.New(index, "", nil), Connections: []string{"ssh"}}
	r := Reviewer{
		Modules: modules, Roster: roster.Unwrap(inv.Roster(inventory.Host{Name: "localhost"})),
		Hosts: func(*project.Play) []inventory.Host { return inv.Hosts() },
	}
	table := needs.New()
	return table, c.Survey(r, plays, c.Check(plays), table)
}

const surveyedHosts = "-- hosts.yml --\nall: {hosts: {web1: }}\n"

func expectRows(t *testing.T, table *needs.Table, want ...string) {
	t.Helper()
	var got []string
	for _, c := range table.Collections {
		row := fmt.Sprintf("%s installed=%t python=%t:", c.Name, c.Installed, c.Python)
		for _, p := range c.Plugins {
			row += " " + p.Name
			if p.Absent {
				row += "?"
			}
		}
		got = append(got, row)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestSurveyFollowsTemplatedIncludes(t *testing.T) {
	table, findings := surveyed(t, `
-- site.yml --
- hosts: all
  vars: {apps: [{name: db}], base: "{{ playbook_dir }}/more", cycle: "a{{ cycle }}"}
  tasks:
  - include_tasks: "setup-{{ ansible_os_family }}.yml"
  - include_tasks: "{{ base }}/a.yml"
  - {include_role: {name: "{{ item.name }}"}, loop: "{{ apps }}"}
  - include_role: {name: "{{ 'cloud-' + provider }}"}
  - include_tasks: "nowhere/{{ cycle }}"
  - action: "{{ manager }}"
-- setup-Suse.yml --
- x.y.pattern:
-- more/a.yml --
- x.y.variable:
-- roles/cloud-a/tasks/main.yml --
- x.y.cloud:
-- roles/other/tasks/main.yml --
- x.y.unused:
-- more/b.yml --
- x.y.unused:
-- roles/db/tasks/main.yml --
- {include_tasks: "{{ item }}", with_first_found: ["{{ ansible_distribution }}.yml", default.yml]}
- include_tasks: "{{ hook }}"
-- roles/db/tasks/Arch.yml --
- x.y.found:
`)
	expectRows(t, table, "x.y installed=false python=true: cloud found pattern variable")
	var gaps []string
	for _, g := range table.Gaps {
		gaps = append(gaps, g.Place)
	}
	if want := []string{"roles/db/tasks/main.yml:2", "site.yml:7", "site.yml:8", "site.yml:9"}; !slices.Equal(gaps, want) {
		t.Errorf("the gaps are %v", table.Gaps)
	}
	if warnings, err := Report(findings, true); err != nil || len(warnings) != 1 || !strings.Contains(warnings[0], "(and 3 more, with variable, found, cloud)") {
		t.Errorf("got %q and %v, want one warning", warnings, err)
	}
}

func TestSurveyReadsEveryTemplate(t *testing.T) {
	table, _ := surveyed(t, `
-- site.yml --
- hosts: all
  vars_files: [a.yml]
  tasks:
  - {template: {src: "{{ item }}.j2", dest: /a}, loop: [outer]}
  - include_vars: {file: b.yml, name: b}
  - assert: {that: 1 is x.y.asserted}
  - debug: {msg: "{{ lookup('template', 'text.j2') }}"}
-- a.yml --
a: "{{ 1 | x.y.file }}"
-- b.yml --
b: "{{ 1 | x.y.included }}"
-- group_vars/all.yml --
c: "{{ lookup('x.y.inventory') }}"
-- templates/outer.j2 --
{% include 'inner.j2' %}
-- templates/inner.j2 --
{{ [1] | map('x.y.inner') }}
-- templates/text.j2 --
{{ 1 | x.y.looked_up }}
-- templates/unused.j2 --
{{ 1 | x.y.unused }}
`)
	expectRows(t, table, "x.y installed=false python=false: asserted file included inner inventory looked_up")
}

func TestSurveyNamesTheTemplatesThatMayNeedMore(t *testing.T) {
	table, findings := surveyed(t, `
-- site.yml --
- hosts: all
  tasks:
  - template: {src: own.j2, dest: /a, variable_start_string: "[%", variable_end_string: "%]"}
  - template: {src: sealed.j2, dest: /a}
  - {debug: , when: "query(store, 'a')"}
  - debug: {msg: "{{ lookup('config', 'COLOR_OK') }}"}
  - debug: {msg: "{{ lookup('env', key) }} {{ range(n) }}"}
-- templates/own.j2 --
[% 1 | x.y.z %]
-- templates/sealed.j2 --
$ANSIBLE_VAULT;1.1;AES256
3030
`)
	var gaps []string
	for _, g := range table.Gaps {
		gaps = append(gaps, g.Place)
	}
	if want := []string{"site.yml:3", "templates/sealed.j2", "site.yml:5", "site.yml:6"}; !slices.Equal(gaps, want) || len(findings) > 0 {
		t.Errorf("the gaps are %v, and the findings %v", table.Gaps, findings)
	}
}

func TestSurveyNamesTheProviders(t *testing.T) {
	table, findings := surveyed(t, `
-- site.yml --
- hosts: all
  connection: winrm
  tasks:
  - package: {name: a, oldpackage: true}
  - {moved: , delegate_to: localhost}
  - community.general.newer:
  - expect:
  - own:
  - nosuch:
-- library/own --
#!/bin/sh
-- core/modules/expect.py --
-- core/config/ansible_builtin_runtime.yml --
plugin_routing:
  modules:
    moved:
      redirect: x.y.moved
-- collections/ansible_collections/community/general/plugins/modules/zypper.py --
  oldpackage:
`)
	expectRows(t, table,
		"ansible.builtin installed=true python=true: expect",
		"ansible.legacy installed=true python=false: own",
		"community.general installed=true python=true: newer? package",
		"unknown installed=false python=true: nosuch?",
		"x.y installed=false python=false: moved")
	if len(table.Unreachable) != 1 || !slices.Equal(table.Install, []string{"ansible-galaxy collection install x.y"}) {
		t.Errorf("got %v and %q", table.Unreachable, table.Install)
	}
	if slices.ContainsFunc(findings, func(f Finding) bool { return f.Place.Line == 4 }) {
		t.Errorf("the argument of zypper is refused: %v", findings)
	}
}
