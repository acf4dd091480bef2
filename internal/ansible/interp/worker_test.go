package interp_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/message"
	ansible "github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/recipes/playbook"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/durable"
)

// The first letter of a host is its queue. recordings_test.go has more playbooks for workers.

func newFleet(t *testing.T) *lab {
	l := newLab(t, "a1", "b1", "a2", "b2")
	l.workers = &workers{}
	return l
}

func TestHostsLearnWhatThoseOfOtherWorkersHaveDone(t *testing.T) {
	t.Parallel()
	const onB = "- hosts: b1\n  tasks: "
	const onA = "\n- hosts: a1\n  tasks: "
	for name, c := range map[string]struct {
		mode        mode
		plays, want string
	}{
		"variables":       {applies, onB + "[set_fact: {x: 1}]" + onA + "[assert: {that: hostvars.b1.x == 1}]", "assert=ok"},
		"of a failure":    {applies, onB + "[{set_fact: {x: 1}, failed_when: true, ignore_errors: true, register: r}]" + onA + "[assert: {that: [hostvars.b1.x is undefined, hostvars.b1.r.failed]}]", "assert=ok"},
		"delegated facts": {applies, onB + "[{set_fact: {x: 1}, delegate_to: a1, delegate_facts: true}]" + onA + "[assert: {that: x == 1}]", "assert=ok"},
		"absent host":     {applies, "- hosts: all\n  tasks: [{include_tasks: once.yml, when: inventory_hostname == 'b2'}, assert: {that: x == 1}]", "assert=ok"},
		"end_host":        {applies, "- hosts: b*,a*\n  tasks: [{meta: end_host, when: ansible_play_hosts | length > 2}, assert: {that: ansible_play_hosts | join == 'a1a2'}]", "assert=ok"},
		"end_play":        {applies, "- hosts: b1,a1\n  serial: 1\n  tasks: [ping: , meta: end_play]", ""},
		"end_batch":       {applies, "- hosts: b1,a1\n  serial: 1\n  tasks: [ping: , meta: end_batch]", "ping=ok"},
		"order of groups": {applies, "- hosts: b1,a1,b2\n  tasks: [group_by: {key: 'of_{{ inventory_hostname }}', parents: p}]\n- hosts: p\n  tasks: [assert: {that: ansible_play_batch | join == 'b1a1b2'}]", "group_by=changed assert=ok"},
		"unknown result":  {checks, onB + "[" + unknown + "]" + onA + "[debug: {var: hostvars.b1.out.rc}, debug: {var: hostvars.b1.out.changed}]", "debug=waiting debug=ok"},
		"unknown groups":  {checks, onB + "[" + unknown + "group_by: {key: '{{ out.rc }}'}]" + onA + "[debug: {var: groups}]", "debug=waiting"},
		"unknown end":     {checks, "- hosts: b1,a1\n  tasks: [" + unknown + "{meta: end_play, when: out.rc == 1}, ping: ]", "run=planned ping=waiting"},
		"planned file":    {checks, onB + "[{copy: {content: x, dest: /x}, delegate_to: localhost}]" + onA + "[copy: {src: missing, dest: /y}]", "copy=waiting"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newFleet(t)
			l.reversed = true
			l.write("once.yml", "[{set_fact: {x: 1}, run_once: true}]")
			r, err := l.try(c.mode, l.plays(c.plays))
			l.must(err)
			l.expect(r.resultsOf("a1"), c.want)
		})
	}
}

func TestStartAtTaskReachesOtherWorkers(t *testing.T) {
	l := newFleet(t)
	site := l.plays("- hosts: b1\n  tasks: [fail: , {name: here, ping: }]\n- hosts: a1\n  tasks: [ping: ]")
	site.StartAt = "here"
	l.expect(l.apply(site).order(), "b1:here a1:ping")
}

func TestHiddenResultStaysHiddenOnOtherWorkers(t *testing.T) {
	l := newFleet(t)
	l.apply(l.plays("- hosts: b1\n  tasks: [{command: echo, register: r, no_log: true}]\n- hosts: a1\n  tasks: [{ping: , when: hostvars.b1.r.rc == 1}]"))
	l.contains(conditionOf(l.verdict("ping")), "(hidden by no_log)")
}

func TestWorkersRefuseWhatOnlyTheRunShows(t *testing.T) {
	t.Parallel()
	for task, want := range map[string]string{
		"pause: {prompt: sure}":                                            "pause cannot wait for input",
		`pause: {seconds: "{{ omit }}"}`:                                   "pause cannot wait for input",
		"meta: clear_host_errors":                                          "clear_host_errors cannot be used",
		"meta: refresh_inventory":                                          "refresh_inventory cannot be used",
		"{ping: , delegate_to: b1}":                                        "a1 cannot delegate to b1",
		"{set_fact: {x: 1}, delegate_to: localhost, delegate_facts: true}": "would set the facts of localhost at once",
		`debug: {msg: "{{ vars['host' ~ 'vars'].b1.dir }}"}`:               "b1 is on another worker",
		`debug: {msg: "{{ lookup('password', root ~ '/password') }}"}`:     "each worker would generate a different password",
	} {
		t.Run(want, func(t *testing.T) {
			l := newFleet(t)
			l.setVariables("root: " + l.dir)
			l.write("late.yml", "- "+task)
			_, err := l.try(applies, l.tasks(`include_tasks: "{{ 'late' }}.yml"`))
			l.contains(err, want, "late.yml:1")
		})
	}
}

func TestWorkerRefusesAMessageThatItCannotRead(t *testing.T) {
	l := newFleet(t)
	play := l.flowOf(l.tasks("")).Sharing
	d := &driver{engine: &engine{lab: l}, host: &host{name: "b1"}, batch: &program.Batch{}}
	const greeting, unknownKind = 1, 99
	run := ansible.New(ansible.Options{Context: t.Context(), Inventory: l.inv})
	l.must(play.Receive(d, message.New(greeting, run).Bytes()))
	for _, m := range []*message.Encoder{message.New(unknownKind, run), message.New(greeting, run).Text("more")} {
		if err := play.Receive(d, m.Bytes()); err == nil {
			t.Errorf("%q is accepted", m.Bytes())
		}
	}
}

// Only the run shows the names of these files.
func TestWorkersVerifyTheFilesThatTheyRead(t *testing.T) {
	t.Parallel()
	const (
		dest      = `dest: "{{ dir }}/out"`
		copyItem  = `copy: {src: "{{ item }}", ` + dest + "}, "
		glob      = copyItem + `with_fileglob: "{{ name | dirname }}/*.conf"`
		first     = copyItem + `with_first_found: ["{{ name }}.local", "{{ name }}", "{{ name | dirname }}/other.conf"]`
		different = "conf/app.conf is different"
	)
	for name, c := range map[string]struct{ task, changed, removed, want string }{
		"item":                 {copyItem + "loop: [conf/app.conf]", "app.conf", "", different},
		"template":             {`template: {src: "{{ name }}", ` + dest + "}", "app.conf", "", different},
		"included template":    {`copy: {content: "{% include name ignore missing %}", ` + dest + "}", "app.conf", "", different},
		"script":               {`script: "{{ name }}"`, "app.conf", "", different},
		"variables":            {`include_vars: "{{ name }}"`, "app.conf", "", different},
		"lookup":               {`copy: {content: "{{ lookup('file', name, errors='ignore') }}", ` + dest + "}", "app.conf", "", different},
		"glob":                 {glob, "app.conf", "", different},
		"glob, one more":       {glob, "old.conf", "", "conf/old.conf is left over"},
		"glob, one less":       {glob, "", "app.conf", "conf/app.conf is missing"},
		"glob, another file":   {glob, "worker.log", "", ""},
		"first found, earlier": {first, "app.conf.local", "", "conf/app.conf.local is left over"},
		"first found, later":   {first, "", "app.conf", "conf/app.conf is missing"},
		"file tree":            {`debug: , with_filetree: "{{ name | dirname }}"`, "", "sub/deep", "conf/sub/deep is missing"},
		"not read":             {copyItem + "loop: [conf/app.conf]", "other.conf", "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a")
			checkout := func(dir string) playbook.Playbook {
				for name, text := range (files{"app.conf": "v: 2", "other.conf": "v: 2", "sub/deep": "v: 2"}) {
					l.write(dir+"/conf/"+name, text)
				}
				text := "[{hosts: a, gather_facts: false, vars: {name: conf/app.conf}, tasks: [{" + c.task + "}]}]"
				return playbook.Playbook{Files: []string{l.write(dir+"/site.yml", text)}}
			}
			site := checkout("worker")
			if c.changed != "" {
				l.write("worker/conf/"+c.changed, "#v 1")
			} else {
				l.must(os.Remove(filepath.Join(l.dir, "worker/conf", c.removed)))
			}
			client := l.flowOf(checkout("client")).Sharing
			digest, err := client.Digest()
			l.must(err)
			manifest, err := client.Manifest()
			l.must(err)
			l.workers = &workers{request: durable.Request{Manifests: map[string][]byte{digest: manifest}}}
			if c.want == "" {
				l.apply(site)
				return
			}
			l.fails(c.want, site)
			if strings.Contains(l.results(), "=changed") {
				t.Errorf("the host has changed: %s", l.results())
			}
		})
	}
}

func TestWorkerNamesTheFilesThatDifferFromTheClients(t *testing.T) {
	l := newFleet(t)
	site := l.tasks("")
	l.write("templates/t.j2", "old")
	manifest, err := l.flowOf(site).Sharing.Manifest()
	l.must(err)
	for _, name := range []string{"hosts", "templates/t.j2"} {
		l.write(name, "a1")
		l.contains(l.flowOf(site).Sharing.(program.Comparer).Differences(manifest), name)
	}
}

func TestOutcomeOfATaskThatRunsOnceReachesOtherWorkers(t *testing.T) {
	forEach(t, "b1 a1", map[string]example{
		"result":          {"{ping: , register: r, run_once: true}, assert: {that: r.ping == 'pong'}", "assert=ok"},
		"variables":       {"{set_fact: {x: '{{ inventory_hostname }}'}, run_once: true}, assert: {that: x == 'b1'}", "assert=ok"},
		"failure":         {"{fail: , run_once: true}, debug: ", "fail=failed"},
		"ignored failure": {"{fail: , run_once: true, ignore_errors: true}, debug: ", "debug=ok"},
		"lost host":       {"{ping: , run_once: true, " + down + "}, debug: ", "ping=failed"},
	}, func(l *lab, tasks string) string {
		l.workers = &workers{}
		r, _ := l.try(applies, l.tasks(tasks))
		return r.resultsOf("a1")
	})
}
