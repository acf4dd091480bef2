package temporalcli_test

import (
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/creack/pty"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/servertest"
	"github.com/hrun-dev/hrun/internal/dev/testenv/porttest"
)

func TestWithoutAServer(t *testing.T) {
	t.Parallel()
	nowhere := porttest.Address(t)
	keyless := newMachine(t).with("TEMPORAL_ADDRESS=" + nowhere)
	m := keyless.project("eu")
	keyless.start("worker").expect(64, "no key: pass --key-file")
	for line, want := range map[string]string{
		"atach":              `"attach"`,
		"attach":             "missing run ID",
		"cancel a b":         `unexpected argument "b"`,
		"worker --qeue eu":   "did you mean --queue",
		"worker --grace -1s": "is negative",
		"runs -n 0":          "at least 1",
		"apply":              "missing recipe",
		"apply wipe -i hosts.yaml --vault-id prompt": "cannot prompt",
		"apply wipe --id a/b":                        "--id must",
		"apply wipe --failover 1s":                   "at least 3s",
		"apply wipe --detach --report r.html":        "--report cannot",
		"apply wipe --detach --assert-idempotent":    "--assert-idempotent cannot",
	} {
		m.start(line).expect(64, want)
	}
	m.start("--help").expect(0, "hrun-temporal attach rollout", "  keygen ")
	help := m.start("apply --help").expect(0, "--detach", "--limit", "is an Ansible playbook", "Exit codes")
	for _, refused := range []string{"PLANFILE", "plan-key", "--unsigned", "--step", "--ask-"} {
		if strings.Contains(help, refused) {
			t.Errorf("the help offers %s:\n%s", refused, help)
		}
	}
	m.start("keygen key").expect(1, "key already exists")
	m.start("runs --key-file missing").expect(1, "cannot read the key file")
	m.start("runs --address http://"+nowhere).expect(1, "must be host:port")
	m.start("runs --key-file hosts.yaml").expect(1, "does not hold a key")
	m.start("--id apply apply wipe -i hosts.yaml --list-hosts").expect(0, "eu1")
	m.start("apply wipe -i hosts.yaml --yes").expect(1, "cannot connect to Temporal at "+nowhere)
	m.start("worker").await("trying again").signal(syscall.SIGTERM).expect(0)
}

const playbook = `
- hosts: all
  gather_facts: false
  tasks:
    - name: Record the environment
      shell: env > {{ inventory_hostname }}.env; echo {{ word | default('') }}; exit {{ status | default(0) }}
      args: {chdir: "{{ playbook_dir }}"}
    - name: Wait for the gate
      shell: echo $$ > {{ gate }}.{{ inventory_hostname }}; until [ -e {{ gate }} ]; do sleep 0.1; done
      args: {chdir: "{{ playbook_dir }}"}
      when: gate is defined
`

func TestCommands(t *testing.T) {
	t.Parallel()
	server := servertest.Start(t, servertest.Options{})
	m := newMachine(t).with("TEMPORAL_ADDRESS="+server.Address).project("eu", "us")
	m.write("site.yml", playbook)
	const identity = "AGE-SECRET-KEY-1OFTHEWORKER"
	eu, us := m.with("HRUN_AGE_IDENTITY="+identity).start("worker --queue eu"), m.start("worker --queue us")
	eu.await("serves queue eu")
	us.await("serves queue us")
	elsewhere := m
	elsewhere.dir = t.TempDir()
	const apply = "apply site.yml -i hosts.yaml "
	// atGate returns the process of a script that waits.
	atGate := func(gate string) (pid int) {
		m.until(func() bool {
			pid, _ = strconv.Atoi(strings.TrimSpace(m.read(gate + ".eu1")))
			return pid > 0 && m.read(gate+".us1") != ""
		})
		return pid
	}
	gone := func(pid int) { m.until(func() bool { return syscall.Kill(pid, 0) != nil }) }

	const word = "correct-horse"
	m.start(apply+"--id failing -e status=7 -e word="+word+" --report original.html").expect(2, "Run ID: failing\n", "eu1", "us1", word)
	eu.await("run failing: started")
	if env := m.read("eu1.env"); !strings.Contains(env, "TEMPORAL_ADDRESS") || strings.Contains(env, identity) {
		t.Errorf("the script has the environment\n%s", env)
	}
	elsewhere.start("attach failing -o json --report mine.html").expect(2, `"eu1"`, word)
	if m.read("original.html") == "" || elsewhere.read("mine.html") == "" || elsewhere.read("original.html") != "" {
		t.Error("the reports are not where they were asked for")
	}
	m.start(apply+"--id failing").expect(1, "run failing already exists")
	lost := elsewhere.start("worker --queue lost").await("serves queue lost")
	m.write("lost.ini", "far ansible_connection=local hrun_queue=lost hrun_state="+m.path("lost.state"))
	m.start("apply site.yml -i lost.ini").expect(1, "the worker of queue lost: inventory: ", "looks for the project in "+elsewhere.dir)
	elsewhere.write("lost.ini", m.read("lost.ini"))
	elsewhere.write("site.yml", strings.ReplaceAll(playbook, "Record", "Save"))
	m.start("apply site.yml -i lost.ini").expect(1, "builds a different play (site.yml is different)", "hint: give the worker the same")
	for text, at := range map[string]machine{"new": m, "old": elsewhere} {
		at.must(os.Mkdir(at.path("plays"), 0o755))
		at.write("plays/copy.yml", `[{hosts: all, gather_facts: false, tasks: [{copy: {src: "{{ item }}", dest: `+m.path("deployed")+`}, loop: [../app.conf]}]}]`)
		at.write("app.conf", text)
	}
	m.start("apply plays/copy.yml -i lost.ini").expect(2, "../app.conf is different")
	lost.signal(syscall.SIGKILL)
	m.start("apply site.yml -i lost.ini --failover 3s --id dead").expect(1, name+": no worker has taken queue lost")
	m.start("cancel dead").expect(0)
	m.start("attach unknown").expect(1, "run unknown not found")

	client := m.start(apply + "--id left -e gate=first")
	atGate("first")
	client.signal(syscall.SIGHUP).expect(0)
	elsewhere.start("attach left").await("Record the environment").signal(syscall.SIGINT).expect(0)
	attached := elsewhere.start("attach left")
	m.write("first", "")
	attached.expect(0, "Wait for the gate")

	// A worker that is stopped lets its script finish, unless that takes too long.
	client = m.start(apply + "--id restarted -e gate=restart")
	atGate("restart")
	us.signal(syscall.SIGTERM).await("have 1m0s to finish")
	m.write("restart", "")
	us.expect(0)
	us = m.start("worker --queue us --grace 100ms").await("serves queue us")
	client.expect(0)
	client = m.start(apply + "-e gate=overdue")
	atGate("overdue")
	us.signal(syscall.SIGTERM).expect(0)
	m.write("overdue", "")
	m.start("worker --queue us")
	client.expect(2, "killed the script when its grace period ended")

	client = m.start(apply + "-e gate=second")
	script := atGate("second")
	client.signal(syscall.SIGINT).expect(130, "interrupted")
	gone(script)

	m.start(apply + "--detach --id stopped -e gate=third").expect(0)
	script = atGate("third")
	elsewhere.start("cancel stopped").expect(0, "has ended")
	gone(script)

	// The check that comes first is followed, and only the real run is left alone.
	keyboard, terminal, err := pty.Open()
	m.must(err)
	defer keyboard.Close()
	defer terminal.Close()
	_, err = keyboard.WriteString("yes\n")
	m.must(err)
	asked := m
	asked.stdin = terminal
	asked.start("apply wipe -i hosts.yaml --detach --id wipe").expect(0, "Run ID: wipe.check\n", "Continue?", "Run ID: wipe\n")
	elsewhere.start("attach wipe").expect(0)
	if m.read("eu1.wiped")+m.read("us1.wiped") != "gone\ngone\n" {
		t.Error("the detached run has not written its files")
	}
	m.until(func() bool {
		return strings.Contains(m.start("runs").expect(0, "left", "completed", "eu,us"), "canceled")
	})
	eu.signal(syscall.SIGTERM).expect(0, "run wipe: finished")

	// The last two are only in the journal's pages, which are compressed.
	stored := server.Contents()
	for text, want := range map[string]bool{"hrun-eu": true, word: false, "site.yml": false, "Record the environment": false, "eu1.wiped": false} {
		if servertest.Holds(stored, text) != want {
			t.Errorf("the server has %q: %t", text, !want)
		}
	}
}
