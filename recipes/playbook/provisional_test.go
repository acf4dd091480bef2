package playbook_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

// newMachines returns a lab whose hosts a and b count as machines of their own. They can still read each
// other's directories, which stands for the network.
func newMachines(t *testing.T) *lab {
	l := newLab(t, "a", "b")
	var hosts string
	for _, name := range []string{"a", "b"} {
		hosts += fmt.Sprintf("%s ansible_host=%[1]s.invalid dir=%[2]s/%[1]s hrun_state=%[2]s/%[1]s/state\n", name, l.dir)
	}
	l.write("hosts", hosts)
	l.load()
	l.options.Dialers = transport.ByKind{inventory.SSH: local.Prefix(func(inventory.Host) []string { return []string{"env"} }), inventory.Local: local.Dialer{}}
	return l
}

// certainty is like results, with a question mark after each that is provisional.
func (l *lab) certainty() string {
	var all []string
	for _, e := range l.events {
		if e.Kind != report.Task || e.Host != "a" {
			continue
		}
		word := e.Task + "=" + string(e.Result)
		if e.Provisional && e.Result != report.Waiting {
			word += "?"
		}
		all = append(all, word)
	}
	return strings.Join(all, " ")
}

func TestChangesThatReachAnotherMachine(t *testing.T) {
	t.Parallel()
	const (
		ask   = `{name: ask, command: "cat {{ playbook_dir }}/b/version", register: r, changed_when: false, check_mode: false}`
		note  = `{name: note, copy: {dest: "{{ dir }}/version", content: "{{ r.stdout }}\n"}}`
		renew = `copy: {dest: "{{ dir }}/version", content: "new\n"}`
		send  = `{name: send, copy: {src: version, dest: "{{ dir }}/version"}}`
	)
	for name, c := range map[string]struct{ plays, want string }{
		"command that asks": {`
- hosts: b
  tasks: [` + renew + `]
- hosts: a
  tasks: [` + ask + `, ` + note + `]`, "ask=ok? note=ok?"},
		"command that asks in the same play": {`
- hosts: all
  tasks:
  - {` + renew + `, when: inventory_hostname == "b"}
  - ` + ask + `
  - ` + note + `
  - {name: insist, assert: {that: r.stdout == "new"}}`, "ask=ok? note=ok? insist=waiting"},
		"variable of another host": {`
- hosts: all
  tasks:
  - {script: renew.sh, environment: {D: "{{ dir }}"}, when: inventory_hostname == "b"}
  - {name: look, file: {path: "{{ dir }}/version"}, register: r}
  - {name: note, copy: {dest: "{{ dir }}/version", content: "{{ 'new' if hostvars.b.r.size == 4 else 'older' }}\n"}}`, "look=ok? note=ok?"},
		"build on the control node": {`
- hosts: a
  tasks:
  - {name: build, script: renew.sh, environment: {D: "{{ playbook_dir }}"}, delegate_to: localhost}
  - ` + send, "build=planned send=ok?"},
		"fetched file": {`
- hosts: b
  tasks: [` + renew + `, fetch: {src: "{{ dir }}/version", dest: version, flat: true}]
- hosts: a
  tasks: [` + send + `]`, "send=waiting"},
		"fetch that waits": {`
- hosts: b
  tasks:
  - {command: echo new, register: r, changed_when: false}
  - ` + note + `
  - fetch: {src: "{{ dir }}/version", dest: fetched}
- hosts: a
  tasks:
  - {name: other, copy: {src: version, dest: "{{ dir }}/version"}}
  - {name: send, copy: {src: "fetched/b{{ hostvars.b.dir }}/version", dest: "{{ dir }}/version"}}`, "other=ok send=waiting"},
		"new host": {`
- hosts: a
  tasks:
  - {name: find, command: echo new, register: r, changed_when: false}
  - {name: add, add_host: {name: "{{ r.stdout }}", groups: pool}, changed_when: false}
  - {name: list, copy: {dest: "{{ dir }}/version", content: "{{ groups.pool | default(['older']) | join }}\n"}}
  - {name: variables, debug: {msg: "{{ hostvars.new.inventory_hostname }}"}}`,
			"find=ok add=waiting hosts of later plays=waiting list=waiting variables=waiting"},
		"new group": {`
- hosts: a
  tasks:
  - {name: find, command: echo primary, register: r, changed_when: false}
  - {name: sort, group_by: {key: "{{ r.stdout }}"}}
  - {name: wipe, file: {path: "{{ dir }}/log", state: absent}, when: "'primary' not in group_names"}
  - {name: write, ` + renew + `}`,
			"find=ok sort=waiting hosts of later plays=waiting wipe=waiting write=planned?"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newMachines(t)
			for _, file := range []string{"version", "a/version", "b/version"} {
				l.write(file, "older\n")
			}
			l.write("renew.sh", "#!/bin/sh\necho new >\"$D/version\"\n")
			site := l.plays(c.plays)
			made := l.saved(site)
			l.expect(l.certainty(), c.want)
			l.must(l.applyPlan(made, site))
			l.expect(l.read("a/version"), "new")
		})
	}
}

func TestChangeToAFileLeavesOtherMachinesCertain(t *testing.T) {
	l := newMachines(t)
	l.write("a/version", "new")
	l.check(l.play(`
tasks:
- {name: write, copy: {dest: "{{ dir }}/version", content: new}}
- {name: look, stat: {path: "{{ dir }}/version"}, register: r}
- {name: directory, file: {path: "{{ dir }}", state: directory}}`))
	l.expect(l.certainty(), "write=ok look=ok directory=ok")
}

func TestWorkersShareWhatReachesOtherMachines(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": site(`
- hosts: b2
  tasks: [command: "true"]
- hosts: a1
  tasks: [{name: look, file: {path: /, state: directory}}]`)})
	f.check = true
	f.certainty = true
	f.agree(&durabletest.Engine{}, "a1: look=ok", "Provisional:1")
}

func TestOnlyChangesToFilesLeaveResultsCertain(t *testing.T) {
	t.Parallel()
	const later = `{name: later, copy: {dest: /opt/kept, content: a, owner: app}}`
	for name, c := range map[string]struct{ tasks, want string }{
		"file":    {`{name: first, copy: {dest: /opt/other, content: a}}, ` + later, "first=planned later=ok"},
		"crontab": {`{name: first, cron: {name: job, job: "true"}}, ` + later, "first=planned later=ok"},
		"unit":    {`{name: first, systemd: {name: web, state: started}}, ` + later, "first=planned later=ok?"},
		"number":  {`{name: first, user: {name: app, uid: 2500}}, ` + later, "first=planned later=ok?"},
		"passwd": {`{name: first, replace: {path: /etc/passwd, regexp: ":2400:", replace: ":2500:"}}, {name: user, user: {name: app, uid: 2400}}, ` + later,
			"first=planned user=ok? later=ok?"},
		"unit after a file": {`{name: first, copy: {dest: /opt/other, content: a}}, {name: unit, systemd: {name: web, state: stopped}}, ` + later,
			"first=planned unit=ok? later=ok"},
		"status of an edited unit": {`{name: first, copy: {dest: /etc/systemd/system/web.service, content: a}}, {name: unit, systemd: {name: web}, register: r},
  {name: use, debug: {}, when: r.status.NeedDaemonReload | default('') == 'yes'}`, "first=planned unit=ok? use=waiting"},
		"facts": {`{name: first, copy: {dest: /opt/other, content: a}}, {name: facts, setup: {gather_subset: min}}, ` + later,
			"first=planned facts=ok later=ok"},
		"source of facts": {`{name: first, copy: {dest: /etc/hosts, content: a}}, {name: facts, setup: {gather_subset: min}}, ` + later,
			"first=planned facts=ok? later=ok?"},
		"new home": {`{name: first, user: {name: web}}, {name: edit, lineinfile: {path: ~web/.bashrc, line: a}}`, "first=planned edit=waiting"},
		"moved home": {`{name: first, user: {name: app, home: /opt/app}}, {name: edit, copy: {dest: ~app/.apprc, content: a}}`,
			"first=planned edit=waiting"},
		"error": {`{name: first, systemd: {name: web, state: started}}, {name: edit, lineinfile: {path: /run/web/conf, line: a}}`,
			"first=planned edit=waiting"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScratchSystem(t)
			s.apply(s.play("\ntasks: [user: {name: app, uid: 2400}, " + later + "]"))
			s.check(s.play("\ntasks: [" + c.tasks + "]"))
			s.expect(s.certainty(), c.want)
		})
	}
}

func TestProvisionalResultExcusesNoMisspelledVariable(t *testing.T) {
	const start = `
tasks:
- {name: run, command: "true"}
- {name: look, file: {path: "{{ dir }}/log"}, register: r}
`
	l := newLab(t, "a")
	_, err := l.client().Check(l.Context(), l.play(start+`- debug: {msg: "{{ typo }}"}`))
	if err == nil || !strings.Contains(err.Error(), "'typo' is undefined") {
		t.Errorf("the check ends with %v", err)
	}
	l.check(l.play(start + `- {set_fact: {grown: true}, when: r.size > 0}
- {name: use, debug: {msg: "{{ grown }}"}}`))
	l.expect(l.results(), "run=planned look=ok use=waiting")
}

func TestCheckDoesNotKnowTheNumberOfAttempts(t *testing.T) {
	l := newLab(t, "a")
	site := l.play(`
tasks:
- name: try
  shell: echo x >>{{ dir }}/log; wc -l <{{ dir }}/log
  register: r
  until: r.stdout | int > 1
  delay: 0
  changed_when: r.attempts > 1
  notify: restart
handlers: [{name: restart, command: "true"}]`)
	made := l.saved(site)
	l.expect(l.results(), "try=waiting restart=waiting")
	l.must(l.applyPlan(made, site))
	l.expect(l.results(), "try=changed restart=changed")
}

func TestSynchronizeSaysWhatNewFilterRulesDelete(t *testing.T) {
	l := newRemoteLab(t)
	for file, text := range map[string]string{
		"src/.rsync-filter": "- cache\n", "src/app": "new", "a/dest/.rsync-filter": "- uploads\n", "a/dest/uploads/1": "photo",
	} {
		l.write(file, text)
	}
	site := l.play(`
tasks:
- {name: sync, synchronize: {src: src/, dest: "{{ dir }}/dest/", delete: true}}
- {name: look, stat: {path: "{{ dir }}/dest/uploads/1"}}`)
	made := l.saved(site)
	l.expect(l.results(), "sync=planned look=waiting")
	if said := l.event("sync").Steps[0].Summary.Planned; !strings.Contains(said, "may delete others") {
		t.Errorf("the check says %q", said)
	}
	l.must(l.applyPlan(made, site))
	l.expect(l.tree("a/dest"), "app=new")
	if shown := fmt.Sprint(l.events); !strings.Contains(shown, "more than its dry run has listed: *deleting uploads/1, *deleting uploads/") {
		t.Errorf("the run does not list the deletions: %s", shown)
	}
}

func TestCheckKnowsWhatAPackageCreatesWithTmpfiles(t *testing.T) {
	s := newScratchSystem(t)
	debiantest.Publish(t, s.host, debiantest.Package{
		Name: "shop", Version: "1", Files: map[string]string{"usr/lib/tmpfiles.d/shop.conf": "d /var/spool/orders 0750 root root -\n"},
	})
	s.apply(s.play("\ntasks: [apt: {update_cache: true}]"))
	site := s.play(`
tasks:
- {name: shop, apt: {name: shop}}
- {name: created, stat: {path: /var/spool/orders}}
- {name: unrelated, stat: {path: /etc/remark}}`)
	s.check(site)
	s.expect(s.certainty(), "shop=planned created=waiting unrelated=ok?")

	s.must(os.Remove(filepath.Join(s.host.Root, "repo/shop_1_all.deb")))
	s.check(site)
	s.expect(s.certainty(), "shop=planned created=waiting unrelated=waiting")
}
