package playbook_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/internal/script/procgroup"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// newCrowd returns a lab with n hosts in the group web, and the host lb.
func newCrowd(t *testing.T, n int) (l *lab, web []string) {
	for i := range n {
		web = append(web, fmt.Sprintf("web%02d", i))
	}
	return newLab(t, append(slices.Clone(web), "lb")...), web
}

func (l *lab) onWeb(tasks string) string {
	return "\n- hosts: web*\n  vars: {there: '{{ hostvars.lb.dir }}'}\n  tasks:" + strings.ReplaceAll(tasks, "\n", "\n  ")
}

// meet is a command that ends only once so many of them have started.
func meet(n int) string {
	return fmt.Sprintf(`touch {{ there }}/at.{{ inventory_hostname }}; until [ $(ls {{ there }} | grep -c ^at) -ge %d ]; do sleep 0.05; done`, n)
}

func TestDelegatedCommandsRunAtTheSameTime(t *testing.T) {
	t.Parallel()
	for _, delegate := range []string{"lb", "localhost"} {
		t.Run(delegate, func(t *testing.T) {
			l, web := newCrowd(t, 6)
			l.apply(l.plays(l.onWeb(`
- {shell: '` + meet(6) + `; echo {{ inventory_hostname }}', delegate_to: ` + delegate + `, timeout: 100, register: r, notify: note}
- assert: {that: r.stdout == inventory_hostname}
- {shell: 'touch {{ there }}/{{ item }}.{{ inventory_hostname }}', loop: [x, y], delegate_to: ` + delegate + `}
handlers: [{name: note, shell: 'echo handled >>{{ dir }}/log'}]`)))
			for _, host := range web {
				l.expect(l.read(host+"/log"), "handled")
			}
		})
	}
}

func TestDelegatedCommandTakesOneRoundTrip(t *testing.T) {
	l, _ := newCrowd(t, 1)
	site := l.plays(l.onWeb("\n- {command: 'true', loop: [1, 2, 3, 4], delegate_to: lb}"))
	if lb := l.apply(site).Hosts["lb"]; lb.Trips != 5 { // with the lock
		t.Errorf("%+v", lb.Counts)
	}
}

func TestBatchesShareTheShellsOfADelegate(t *testing.T) {
	l, _ := newCrowd(t, 4)
	l.apply(l.plays(l.onWeb(`
- {shell: 'read -r s </proc/self/stat; set -- $s; touch {{ there }}/shell.$5; ` + meet(2) + `', delegate_to: lb, timeout: 100}
- {shell: 'rm {{ there }}/at.*; ls {{ there }} | grep -c ^shell >>{{ there }}/log', delegate_to: lb, run_once: true}
serial: 2`)))
	l.expect(l.read("lb/log"), "2 2")
}

func TestDelegateThatIsLostBetweenCommandsIsReachedAgain(t *testing.T) {
	l, _ := newCrowd(t, 2)
	l.apply(l.plays(l.onWeb(`
- {shell: 'read -r s </proc/self/stat; set -- $s; echo $5 >{{ dir }}/shell; ` + meet(2) + `', delegate_to: lb, timeout: 100}
- {shell: ` + strconv.Quote(procgroup.Signal+"signal_group KILL $(cat {{ dir }}/shell)") + `}
- {shell: 'while [ -e /proc/$(cat {{ dir }}/shell) ]; do sleep 0.05; done', timeout: 100}
- {shell: 'echo next >>{{ there }}/log', delegate_to: lb}`)))
	l.expect(l.read("lb/log"), "next next")
}

// The shells that are open when the file "cut" gets a line lose their next program, and only then end.
func TestDelegateThatIsLostSilentlyIsReachedAgain(t *testing.T) {
	t.Parallel()
	const link = `dir=$1; shift; before=$(cat $dir/cut)
while IFS= read -r line; do [ ! -s $dir/cut ] || [ -n "$before" ] || break; printf '%s\n' "$line"; done | "$@"`
	for name, c := range map[string]struct {
		hosts      int
		first, cut string
	}{
		"by its visitor":      {1, "true", ""},
		"by another delegate": {1, "true", ", delegate_to: localhost"},
		"with its lanes":      {3, meet(3), ""},
	} {
		t.Run(name, func(t *testing.T) {
			l, _ := newCrowd(t, c.hosts)
			l.write("lb/cut", "")
			l.options.Dialers = transport.ByKind{inventory.Local: local.Prefix(func(h inventory.Host) []string {
				if h.Name != "lb" {
					return []string{"env"}
				}
				return []string{"sh", "-c", link, "sh", filepath.Join(l.dir, "lb")}
			})}
			l.apply(l.plays(l.onWeb(`
- {shell: '` + c.first + `', delegate_to: lb, timeout: 100}
- {shell: 'echo cut >>{{ there }}/cut'` + c.cut + `}
- {shell: 'sleep 0.1; echo next >>{{ there }}/log', delegate_to: lb}`)))
			l.expect(l.read("lb/log"), strings.TrimSpace(strings.Repeat("next ", c.hosts)))
		})
	}
}

func TestDelegatedCommandsSeeANewLogin(t *testing.T) {
	l, _ := newCrowd(t, 3)
	l.write("a/.bashrc", "export COLOR=red")
	l.logsIn(`export HOME=$dir; . $dir/.bashrc`)
	l.apply(l.plays(l.onWeb(`
- {shell: '` + meet(3) + `', delegate_to: lb, timeout: 100}
- {shell: 'echo export COLOR=green >~/.bashrc; rm {{ there }}/at.*', delegate_to: lb, run_once: true}
- {shell: '` + meet(3) + `; echo $COLOR >>{{ there }}/log', delegate_to: lb, timeout: 100}`)))
	l.expect(l.read("lb/log"), "green green green")
}

func TestDelegateServesOnAfterCommandsHaveTimedOut(t *testing.T) {
	l, _ := newCrowd(t, 3)
	l.apply(l.plays(l.onWeb(`
- {shell: sleep 600, delegate_to: lb, timeout: 1, ignore_errors: true}
- {shell: '` + meet(3) + `; echo next >>{{ there }}/log', delegate_to: lb, timeout: 100}`)))
	l.expect(l.read("lb/log"), "next next next")
}

func TestHostsThatDelegateToEachOther(t *testing.T) {
	l, web := newCrowd(t, 4)
	l.apply(l.plays(l.onWeb(`
- shell: 'sleep 0.1; echo {{ inventory_hostname }} >>{{ dir }}/log'
  delegate_to: '{{ ansible_play_hosts[(ansible_play_hosts.index(inventory_hostname) + 1) % 4] }}'`)))
	for _, host := range web {
		l.expect(l.read(host+"/log"), host)
	}
}

func TestDelegatedCommandsKeepToThrottleAndForks(t *testing.T) {
	t.Parallel()
	for keyword, forks := range map[string]int{"throttle: 2": 0, "throttle: 0": 2} {
		t.Run(keyword, func(t *testing.T) {
			l, _ := newCrowd(t, 4)
			l.options.Forks = forks
			l.apply(l.plays(l.onWeb(`
- {shell: 'echo + >>{{ there }}/log; ` + meet(2) + `; sleep 0.2; echo - >>{{ there }}/log', delegate_to: lb, timeout: 100, ` + keyword + `}`)))
			running, most := 0, 0
			for sign := range strings.FieldsSeq(l.read("lb/log")) {
				running += map[string]int{"+": 1, "-": -1}[sign]
				most = max(most, running)
			}
			l.expect(fmt.Sprint(most), "2")
		})
	}
}

func TestDelegatedEditsLoseNoUpdate(t *testing.T) {
	l, web := newCrowd(t, 20)
	l.write("lb/count", "0")
	l.apply(l.plays(l.onWeb(`
- {lineinfile: {path: '{{ there }}/log', line: '{{ inventory_hostname }}'}, delegate_to: lb}
- {blockinfile: {path: '{{ there }}/blocks', create: true, block: x, marker: '{mark}{{ inventory_hostname }}'}, delegate_to: lb}
- {shell: 'n=$(cat {{ there }}/count); sleep 0.06; echo $((n+1)) >{{ there }}/count', delegate_to: lb}
- {command: "env LANG=C sh -ec 'n=$(cat count); sleep 0.06; echo $((n+1)) >count'", args: {chdir: '{{ there }}'}, delegate_to: lb}`)))
	l.expect(l.read("lb/log"), strings.Join(web, " "))
	l.expect(fmt.Sprint(strings.Count(l.read("lb/blocks"), " x ")), "20")
	l.expect(l.read("lb/count"), "40")
}

func TestDelegatedCommandsThatShareAGuardRunOnce(t *testing.T) {
	l, _ := newCrowd(t, 4)
	l.write("lb/make", "sleep 0.2; echo $1 >>log; touch made")
	l.apply(l.plays(l.onWeb(`
- {command: {cmd: 'sh make {{ inventory_hostname }}', chdir: '{{ there }}', creates: made}, delegate_to: lb}
- {shell: {cmd: '` + meet(4) + `', creates: '{{ there }}/at.{{ inventory_hostname }}'}, delegate_to: lb, timeout: 100}`)))
	l.expect(l.read("lb/log"), "web00")
}

func TestDelegatedCommandFailsOnlyItsOwnHost(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]string{"status": "exit 1", "lost shell": "kill -KILL 0"} {
		t.Run(name, func(t *testing.T) {
			l, _ := newCrowd(t, 3)
			l.fails("web02", l.plays(l.onWeb(`
- {shell: '`+meet(3)+`; [ {{ inventory_hostname }} != web02 ] || `+end+`', delegate_to: lb, timeout: 100}
- {shell: 'echo next >>{{ dir }}/log', delegate_to: lb}`)))
			l.expect(l.read("web00/log")+" "+l.read("web01/log")+" "+l.read("web02/log"), "next next ")
		})
	}
}

func TestNamesOfOneMachineOverlapOnlyWhereNothingIsLost(t *testing.T) {
	l, _ := newCrowd(t, 5)
	l.write("hosts", fmt.Sprintf("web[1:5] ansible_connection=local hrun_state=%s/state\nlb dir=%[1]s/lb\n", l.dir))
	l.load()
	l.write("lb/count", "0")
	l.apply(l.plays(l.onWeb(`
- {shell: '` + meet(5) + `', timeout: 100}
- {lineinfile: {path: '{{ there }}/log', line: '{{ inventory_hostname }}'}}
- {shell: 'n=$(cat {{ there }}/count); sleep 0.06; echo $((n+1)) >{{ there }}/count'}
- {shell: {cmd: 'sleep 0.1; echo ran >>{{ there }}/runs; touch {{ there }}/made', creates: '{{ there }}/made'}}`)))
	l.expect(fmt.Sprint(len(strings.Fields(l.read("lb/log"))), " ", l.read("lb/count"), " ", l.read("lb/runs")), "5 5 ran")
}

func TestDelegatedCommandsOverlapOnAWorker(t *testing.T) {
	f := newFleet(t, map[string]string{"site.yml": site(`
- hosts: b1,b2
  vars: {there: "{{ root }}"}
  tasks:
  - {name: meet, shell: '` + meet(2) + `; echo ran >>{{ dir }}/log', delegate_to: localhost, timeout: 100}
  - {name: next, shell: 'echo next >>{{ dir }}/log', delegate_to: localhost}`)})
	f.write("client/host_vars/localhost.yml", "hrun_state: "+f.dir+"/state")
	f.write("b/host_vars/localhost.yml", "hrun_state: "+f.dir+"/state")
	f.agree(&durabletest.Engine{}, "b1: meet=changed, next=changed", "b2: meet=changed, next=changed")

	got, _ := f.takeOver("log") // a command whose result was lost fails its host
	for _, host := range []string{"b1", "b2"} {
		if log := f.read("hosts.d/" + host + "/log"); !strings.HasPrefix("ran next", log) || log != "ran next" && !strings.Contains(got, "failed") {
			t.Errorf("%s has logged %q:\n%s", host, log, got)
		}
	}
}

// rendezvous is a module that ends only once four calls have started. It has its directory in its text, since
// an argument with a path would make the calls take turns.
func (l *lab) rendezvous() {
	l.write("library/shell_api", fmt.Sprintf(`#!/bin/sh
# WANT_JSON
cd %s/lb && touch at.$$ && until [ $(ls | grep -c ^at) -ge 4 ]; do sleep 0.05; done
echo '{"changed": true}'`, l.dir))
	l.write("library/python_api.py", fmt.Sprintf(`#!/usr/bin/python3
import glob, time
from ansible.module_utils.basic import AnsibleModule
module = AnsibleModule({"name": {}, "url": {}, "calls": {"type": "int", "default": 4}})
prefix = "%s/lb/at.%%d." %% module.params["calls"]
open(prefix + module.params["name"], "w").close()
while len(glob.glob(prefix + "*")) < module.params["calls"]:
    time.sleep(0.05)
module.exit_json(changed=True)`, l.dir))
}

func TestDelegatedModulesRunAtTheSameTime(t *testing.T) {
	t.Parallel()
	const call = "{name: '{{ inventory_hostname }}', url: 'https://api.example.org/v1'}, timeout: 100"
	for name, tasks := range map[string]string{
		"standalone":      "\n- {shell_api: " + call + ", delegate_to: localhost}",
		"free":            "\n- {shell_api: " + call + ", delegate_to: web00, when: inventory_hostname != 'web00'}\n- {shell_api: " + call + ", when: inventory_hostname == 'web00'}\nstrategy: free",
		"after a warm-up": "\n- {python_api: {name: first, calls: 1}, delegate_to: lb, run_once: true}\n- {python_api: " + call + ", delegate_to: lb}",
	} {
		t.Run(name, func(t *testing.T) {
			if strings.Contains(tasks, "python_api") {
				needAnsible(t)
			}
			l, web := newCrowd(t, 4)
			l.rendezvous()
			result := l.apply(l.plays(l.onWeb(tasks)))
			for _, host := range web {
				if result.Hosts[host].Changed == 0 {
					t.Errorf("%s: %+v", host, result.Hosts[host].Counts)
				}
			}
		})
	}
}

func TestDelegatedModulesThatNameAPathLoseNoUpdate(t *testing.T) {
	t.Parallel()
	for _, strategy := range []string{"linear", "free"} {
		t.Run(strategy, func(t *testing.T) {
			l, _ := newCrowd(t, 6)
			l.write("lb/count", "0")
			l.write("library/count", `#!/bin/sh
. "$1"; n=$(cat $counter); sleep 0.06; echo $((n+1)) >$counter; echo '{}'`)
			l.apply(l.plays(l.onWeb(`
- {count: {counter: '{{ there }}/count'}, delegate_to: lb}
- {count: {counter: '{{ there }}/count'}, delegate_to: "{{ ['lb', 'localhost'][inventory_hostname[-1] | int % 2] }}"}
- {lineinfile: {path: '{{ there }}/log', line: '{{ inventory_hostname }}'}, delegate_to: "{{ ['lb', 'web00'][inventory_hostname == 'web03'] }}"}
strategy: ` + strategy)))
			l.expect(fmt.Sprint(l.read("lb/count"), " ", len(strings.Fields(l.read("lb/log")))), "12 6")
		})
	}
}

// Each host waits, at a delegate, for something that the other does only after delegated tasks of its own.
func TestFreeHostsDoNotWaitForTheDelegatedTasksOfOthers(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ of00, of01 string }{
		"one delegate":  {"localhost", "localhost"},
		"two delegates": {"lb", "localhost"},
		"each other":    {"web01", "web00"},
	} {
		t.Run(name, func(t *testing.T) {
			l, _ := newCrowd(t, 2)
			l.apply(l.plays(l.onWeb(`
- when: inventory_hostname == 'web00'
  delegate_to: ` + c.of00 + `
  block:
  - {shell: 'touch {{ there }}/waiting; until [ -e {{ there }}/registered ]; do sleep 0.05; done', timeout: 100}
  - {wait_for: {path: '{{ there }}/up', timeout: 100}}
  - {command: 'touch {{ there }}/done'}
- when: inventory_hostname == 'web01'
  block:
  - {wait_for: {path: '{{ there }}/waiting', timeout: 100}, delegate_to: ` + c.of01 + `}
  - {copy: {dest: '{{ there }}/registered', content: db}, delegate_to: ` + c.of01 + `}
  - {command: 'true', delegate_to: ` + c.of01 + `}
  - {copy: {dest: '{{ there }}/up', content: db}}
  - {wait_for: {path: '{{ there }}/done', timeout: 100}}
strategy: free`)))
		})
	}
}

func TestEditsAtDifferentDelegatesRunAtTheSameTime(t *testing.T) {
	l, _ := newCrowd(t, 2)
	l.write("meet", "cd "+l.dir+"; touch at.$1; until [ -e at.web00 ] && [ -e at.web01 ]; do sleep 0.05; done")
	l.apply(l.plays(l.onWeb(`
- copy: {dest: '{{ dir }}/conf', content: x, validate: "sh {{ playbook_dir }}/meet {{ inventory_hostname }} %s"}
  delegate_to: "{{ 'lb' if inventory_hostname == 'web00' else 'localhost' }}"
  timeout: 100`)))
	l.expect(l.read("web00/conf")+l.read("web01/conf"), "xx")
}

// A module of this size is uploaded, and each shell's first upload removes those of killed runs.
func TestLargeDelegatedModulesKeepEachOthersUploads(t *testing.T) {
	l, _ := newCrowd(t, 4)
	l.rendezvous()
	body, err := os.ReadFile(filepath.Join(l.dir, "library/shell_api"))
	if err != nil {
		t.Fatal(err)
	}
	l.write("library/shell_api", string(body)+"\n#"+strings.Repeat("x", 1<<20))
	l.write("lb/state/upload-LEFT", "stale")
	l.apply(l.plays(l.onWeb("\n- {shell_api: {}, delegate_to: lb, timeout: 100}")))
	if left, _ := filepath.Glob(filepath.Join(l.dir, "lb/state/upload-*")); left != nil {
		t.Errorf("%q are left", left)
	}
}
