package playbook_test

import (
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// Another state directory stands for another account.
const otherAccount = `vars: {hrun_state: "{{ dir }}/other"}`

func TestAccountIsNotAwaitedWithTheLocksOfOtherHosts(t *testing.T) {
	l := newLab(t, "a", "b")
	lock, err := os.Open(l.write("a/other/lock", "a rival\n"))
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		t.Fatal(err)
	}
	l.options.LockWait = time.Hour
	l.fails("a rival", l.play(`
tasks:
- {command: "true"}
- {command: "true", `+otherAccount+`}`))
}

func TestAccountOfTheStartKnowsOfADelegatedChange(t *testing.T) {
	l := newLab(t, "a", "b")
	l.options.Limit = "a"
	l.fails("gate", l.play(`
tasks:
- {command: "true", `+otherAccount+`}
- {command: "true", delegate_to: b, notify: restart}
- {name: gate, fail: {}}`+restart))
	l.apply(l.play("\ntasks: [command: 'true']" + restart))
	l.expect(l.read("a/log"), "restart")
}

func TestAccountIsAskedForHandlersBeforeADelegatedTask(t *testing.T) {
	l := newLab(t, "a", "b")
	site := playbook.Playbook{Files: []string{l.write("site.yml", `
- {hosts: a, gather_facts: false, tasks: [command: "true"], `+otherAccount+`}
- hosts: a
  gather_facts: false
  tasks:
  - {copy: {content: new, dest: "{{ dir }}/conf"}, delegate_to: b, notify: restart}
  - {name: gate, command: "test -e {{ dir }}/fixed"}
  handlers:
  - {name: restart, shell: "echo restart >>{{ dir }}/log"}
`)}}
	l.fails("gate", site)
	l.write("a/fixed", "")
	l.apply(site)
	l.expect(l.read("a/log"), "restart")
}

func TestDialerUnderTheNameOfAPlugin(t *testing.T) {
	t.Parallel()
	for _, kind := range []inventory.Kind{"community.docker.docker", "community.general.docker", "containers.podman.podman"} {
		t.Run(string(kind), func(t *testing.T) {
			l := newLab(t, "a")
			l.write("host_vars/a.yml", "ansible_connection: "+string(kind)+"\nansible_docker_executable: /none\nansible_podman_executable: /none\n")
			l.load()
			l.options.Dialers = transport.ByKind{kind: local.Dialer{}}
			l.apply(l.play("\ntasks: [shell: 'echo reached >{{ dir }}/log']"))
			l.expect(l.read("a/log"), "reached")
		})
	}
}
