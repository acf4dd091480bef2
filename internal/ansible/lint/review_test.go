package lint

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/registry"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

const reviewedHosts = `
web:
  hosts: {web1: }
  vars: {listed: "{{ http_port }}", tls: true}
empty:
# optional:
`

// expectWarnings reviews site.yml. A line that causes a warning ends in "# warns" and parts of that.
func expectWarnings(t *testing.T, archive string) {
	t.Helper()
	w, plays := load(t, archive)
	if err := os.WriteFile("hosts.yml", []byte(reviewedHosts), 0o644); err != nil {
		t.Fatal(err)
	}
	inv, err := inventory.Load("hosts.yml")
	if err != nil {
		t.Fatal(err)
	}
	modules := registry.Modules()
	for name := range strings.FieldsSeq("debug assert set_fact include_vars include_tasks include_role meta add_host group_by") {
		modules = append(modules, module.Module{Names: []string{name}})
	}
	warnings := Reviewer{
		Walker: w, Modules: modules, Roster: roster.Unwrap(inv.Roster(inventory.Host{Name: "localhost"})),
		Constant: func(n value.Node) (any, error) {
			if on, ok := value.ParseBool(n.Text); ok {
				return on, nil
			}
			return n.Text, nil
		},
		Pattern: func(p *project.Play) string { return p.Hosts.Text },
		Hosts: func(p *project.Play) []inventory.Host {
			hosts, _ := inv.Match(p.Hosts.Text)
			return hosts
		},
	}.Review(plays)
	for _, file := range txtar.Parse([]byte(archive)).Files {
		for i, line := range strings.Split(string(file.Data), "\n") {
			_, mark, ok := strings.Cut(line, " # warns ")
			if !ok {
				continue
			}
			at := slices.IndexFunc(warnings, func(warning string) bool {
				return strings.HasPrefix(warning, fmt.Sprintf("%s:%d: ", file.Name, i+1)) &&
					!slices.ContainsFunc(strings.Fields(mark), func(word string) bool { return !strings.Contains(warning, word) })
			})
			if at < 0 {
				t.Errorf("nothing like that at %s:%d: %s", file.Name, i+1, line)
				continue
			}
			warnings = slices.Delete(warnings, at, at+1)
		}
	}
	for _, warning := range warnings {
		t.Errorf("unexpected: %s", warning)
	}
}

func TestUndefinedVariables(t *testing.T) {
	expectWarnings(t, `
-- site.yml --
- hosts: web
  gather_facts: false
  tasks:
  - debug: msg={{ ansible_hostname }} # warns facts
- hosts: web
  vars:
    http_port: 80
    url: "http://{{ server }}" # warns server
    unused: "{{ nobody_reads_this }}"
  roles: [app]
  tasks:
  - debug: msg={{ htpp_port }} # warns htpp_port "http_port"
  - debug: msg={{ url }}{{ forgotten }} # warns forgotten more
  - debug: msg={{ forgotten }}
  - shell: >
      one
      {{ folded }} # warns folded
  - {ping: , when: lisetd} # warns "listed"
  - {ping: , loop: "{{ nothing }}"} # warns nothing
  - {ping: , register: result, until: reslt.rc == 0} # warns "result"
  - assert: {that: [asserted > 1]} # warns asserted
  - debug: msg={{ item }} # warns loop
  - {debug: {msg: "{{ usr }}"}, loop: "{{ listed }}", loop_control: {loop_var: user}} # warns "user"
  - debug: msg={{ ansible_os_famly }} # warns "ansible_os_family"
  - debug: msg={{ ansible_facts['distributon'] }} # warns "distribution"
  - debug: msg={{ inventory_hostnme }} # warns "inventory_hostname"
  - {debug: {msg: "{{ http_prot }}"}, when: result.changed} # warns "http_port"
  - {debug: {msg: "{{ certificate }}"}, when: tls} # warns certificate
  - {ping: , notify: restart}
  - include_tasks: "{{ ansible_os_family }}.yml"
  handlers:
  - {name: restart, service: {name: "{{ daemon }}"}} # warns daemon
-- Debian.yml --
- debug: msg={{ app_usr }} # warns "app_user"
-- roles/app/defaults/main.yml --
app_user: app
tls: false
-- roles/app/tasks/main.yml --
- template: {src: "{{ item }}.j2", dest: /a}
  loop: [a]
-- roles/app/templates/a.j2 --
{% for peer in groups.web %}
{{ pear }} # warns "peer"
{% include 'b.j2' %}
{% endfor %}
{{ in_template }} # warns in_template
-- roles/app/templates/b.j2 --
{{ peer }} {{ loop.index }}
{{ app_uesr }} # warns "app_user"
`)
}

func TestDefinedVariables(t *testing.T) {
	expectWarnings(t, `
-- site.yml --
- hosts: web
  vars: {http_port: 80, azure: false, ip: a, later: "{{ item.name }}"}
  vars_files: ["{{ ansible_os_family }}.yml"]
  vars_prompt: [{name: answer}]
  roles: [{role: app, parameter: 1}]
  tasks:
  - debug: msg={{ [listed, answer, from_file, by_default, in_role, parameter] }}
  - debug: msg={{ a | default(1) }}{{ b.c[d] | upper | d('') }}{{ e if e is defined else omit }}{{ [f, g] | select('defined') }}
  - debug: msg={{ ansible_eth0.ipv4 }}{{ ansible_facts.ens3 }}{{ ansible_become_user }}{{ hostvars[inventory_hostname].x }}
  - debug: msg={{ lookup('first_found', h) }}{{ range(3) }}{% set own = 1 %}{{ own }}
  - debug: {msg: !unsafe "{{ verbatim }}"}
  - {debug: {msg: "{{ i }}"}, when: i is defined}
  - {debug: {msg: "{{ tenant }} {{ ip6 }}"}, when: azure}
  - {debug: {msg: "{{ j }}"}, tags: skipped}
  - {debug: {msg: "{{ k }}"}, ignore_errors: true}
  - {debug: {msg: "{{ l }}"}, loop: []}
  - {debug: {msg: "{{ later }} {{ n }}"}, loop: [1], loop_control: {index_var: n}}
  - {include_tasks: looped.yml, loop: [1]}
  - {command: x, register: result}
  - set_fact: {fact: 1, "port_{{ listed }}": 2}
  - getent: database=passwd
  - package_facts:
  - include_vars: more.yml
  - include_vars: {dir: many}
  - include_vars: {file: more.yml, name: named}
  - {include_vars: "{{ item }}", with_first_found: ["{{ flavor }}.yml", first.yml]}
  - debug: msg={{ result }}{{ fact }}{{ port_a }}{{ getent_passwd }}{{ packages }}{{ more }}{{ many }}{{ named }}{{ first }}
  - template: {src: a.j2, dest: /a}
  - template: {src: other.j2, dest: /a, variable_start_string: "[%"}
  - {debug: {msg: "{{ item }}"}, when: item is defined}
  - debug: msg={{ still_found }} # warns still_found
  - {set_fact: {"{{ item.key }}": 1}, with_dict: {http_post: 1}}
  - debug: msg={{ anything }}{{ http_post }}
- hosts: empty
  tasks:
  - debug: msg={{ for_their_hosts }}{{ http_ports }}
- hosts: web
  tasks:
  - group_by: key=os_{{ ansible_os_family }}
  - debug: msg={{ https_port }}
-- group_vars/empty.yml --
http_ports: []
-- group_vars/os_Debian/web.yml --
https_port: 443
-- looped.yml --
- debug: msg={{ item }}
-- vars/Debian.yml --
from_file: 1
-- vars/more.yml --
more: 1
-- vars/first.yml --
first: 1
-- vars/many/a/b.yml --
many: 1
-- templates/a.j2 --
{% import 'macros.j2' as m %}{{ m.f(1) }} {{ ansible_managed }} {{ template_path }}
{% if feature is defined %}{{ feature }} {{ its_setting }}{% endif %}{% raw %}{{ raw }}{% endraw %}
-- templates/macros.j2 --
{% macro f(x) %}{{ x }}{{ varargs }}{% endmacro %}
-- templates/other.j2 --
{{ not_jinja }}
-- roles/app/defaults/main.yml --
by_default: 1
-- roles/app/vars/main.yml --
in_role: 1
`)
}

func TestVariablesFromFilesThatAreNotThereYet(t *testing.T) {
	for _, tasks := range []string{
		`{include_vars: "vars/{{ listed }}"}`,
		`{get_url: {url: x, dest: vars/urls.yml}, delegate_to: localhost}, {include_vars: urls.yml}`,
		`{include_vars: missing.yml}`,
	} {
		expectWarnings(t, `
-- site.yml --
- {hosts: web, vars: {http_port: 80}, tasks: [`+tasks+`, {debug: {msg: "{{ download_url }}"}}]}
-- vars/urls.yml --
other: 1
`)
	}
}

func TestRolesThatAVariableNames(t *testing.T) {
	expectWarnings(t, `
-- site.yml --
- hosts: web
  vars: {engine: a, engines: {x: b}}
  tasks:
  - include_role: {name: "engine_{{ engine }}"}
  - include_role: {name: "engine_{{ engines[engine] }}"}
-- roles/engine_a/tasks/main.yml --
- debug: msg={{ enigne }} # warns "engine"
-- roles/engine_b/tasks/main.yml --
- debug: msg={{ engiens }} # warns "engines"
`)
}

func TestMissingHandlersTemplatesAndHosts(t *testing.T) {
	expectWarnings(t, `
-- site.yml --
- hosts: web
  vars: {http_port: 80, name: x}
  tasks:
  - {ping: , notify: [restart nginx, topic, "app : reload", reload, stop x, "{{ name }}"]}
  - {ping: , notify: restart ngnix} # warns "restart nginx"
  - {ping: , notify: unheard, when: ansible_fips} # warns unheard
  - include_role: name=app
  - template: {src: a.conf.j2, dest: /a}
  - template: {src: a.cnof.j2, dest: /a} # warns "a.conf.j2"
  - {template: {src: a.conf, dest: /a}, when: ansible_fips} # warns "a.conf.j2"
  - template: {src: nowhere.j2, dest: /a} # warns nowhere.j2
  - debug: msg={{ lookup('template', 'absent.j2') }} # warns absent.j2
  - {template: {src: supplied.j2, dest: /a}, when: ansible_fips}
  - {copy: {content: x, dest: "{{ playbook_dir }}/made.j2"}, delegate_to: localhost}
  - template: {src: made.j2, dest: /a}
  - add_host: {name: new1, groups: "added,more"}
  - group_by: key=os_{{ ansible_distribution }}
  - {ping: , when: "'spare' in groups"}
  handlers:
  - {name: restart nginx, ping: , listen: topic}
  - {name: "stop {{ name }}", ping: }
- hosts: wbe # warns "web"
- hosts: web:!databases # warns databases
- hosts: added:more:new1:os_Debian:empty:optional:spare:localhost
- hosts: web
  tasks:
  - {ping: , notify: topic} # warns topic
- hosts: web
  tasks:
  - include_tasks: "{{ ansible_os_family }}.yml"
  - {ping: , notify: reload}
-- Debian.yml --
- import_role: name=app
-- templates/a.conf.j2 --
{% include 'part.j2' %} # warns part.j2
{% include 'extra.j2' ignore missing %}
-- roles/app/handlers/main.yml --
- {name: reload, ping: }
`)
}

func TestAPlaybookIsNoFileOfVariables(t *testing.T) {
	expectWarnings(t, `
-- site.yml --
- hosts: wbe # warns "web"
  tasks:
  - include_vars: {file: "{{ ansible_os_family }}.yml", name: os_vars}
`)
}

func TestMisspelledSettings(t *testing.T) {
	expectWarnings(t, `
-- site.yml --
- {hosts: web, vars: {http_port: 80}, roles: [app]}
-- group_vars/web.yml --
app_tiemout: 5 # warns app_tiemout "app_timeout"
for_another_playbook: 1
app_min_age: 1
app_address6: "::1"
app_worker: 1
app_workers: 2
app_groups: [a]
app_limits: 1
app_spares: 1
-- roles/app/defaults/main.yml --
app_timeout: 1
app_max_age: 1
app_address: a
app_workers: 1
app_group: a
app_limit: 1
app_spare: 1
-- roles/app/tasks/main.yml --
- debug: msg={{ [app_timeout, app_max_age, app_address, app_workers, app_group, app_groups, app_limit] }}
- debug: msg={{ lookup('vars', 'app_limits') }}
`)
}

func TestUndefinedNamesTakeMemoryInProportion(t *testing.T) {
	allocated := func(count int) uint64 {
		var variables, tasks string
		for i := range count {
			variables += fmt.Sprintf("    defined_%d: 1\n", i)
			tasks += fmt.Sprintf("    - debug: {msg: '{{ missing_%[1]d }}'} # warns missing_%[1]d\n", i)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		expectWarnings(t, "-- site.yml --\n- hosts: all\n  vars:\n"+variables+"  tasks:\n"+tasks)
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	if few, many := allocated(100), allocated(1000); many > 16*few {
		t.Errorf("%d bytes, and %d for ten times the names", few, many)
	}
}
