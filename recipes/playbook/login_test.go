package playbook_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// logsIn has each shell start with a script, in which $dir is the directory of host a.
func (l *lab) logsIn(script string) {
	words := []string{"sh", "-c", "dir=$1; shift; " + script + `; exec "$@"`, "sh", filepath.Join(l.dir, "a")}
	l.options.Dialers = transport.ByKind{inventory.Local: local.Prefix(func(inventory.Host) []string { return words })}
}

// sudo replaces the real one with a script.
func (l *lab) sudo(script string) {
	if err := os.Chmod(l.write("a/bin/sudo", "#!/bin/sh\n"+script), 0o755); err != nil {
		l.Fatal(err)
	}
	l.logsIn("export dir PATH=$dir/bin:$PATH")
}

func TestTasksHaveTheUmaskOfTheLogin(t *testing.T) {
	l := newLab(t, "a")
	l.logsIn("umask 027")
	l.apply(l.play("\ntasks: [shell: 'umask >{{ dir }}/log']"))
	l.expect(l.read("a/log"), "0027")
}

func TestShellIsRenewedOnlyIfItsLoginChanges(t *testing.T) {
	l := newLab(t, "a")
	l.write("a/.bashrc", `[ ! -f ~/more ] || . "$HOME/more"`+"\n")
	l.logsIn(`export HOME=$dir; echo login >>$dir/log; . $dir/.bashrc`)
	l.apply(l.play(`
tasks:
- copy: {content: x, dest: "{{ dir }}/unrelated"}
- shell: echo "before${COLOR-}" >>~/log
- shell: echo export COLOR=red >~/more
- shell: echo "$COLOR" >>~/log
- copy: {content: export COLOR=blue, dest: "{{ dir }}/more"}
- setup: {gather_subset: env}
- shell: echo {{ ansible_facts.env.COLOR }} >>~/log
- {name: the lock is still held, shell: "! flock -n ~/state/lock true"}`))
	l.expect(strings.Join(strings.Fields(l.read("a/log")), " "), "login before login red login blue")
}

func TestEachOtherUserIsProbedInOneRoundTrip(t *testing.T) {
	testenv.NeedRoot(t)
	l := newSerialLab(t, "a")
	l.sudo(`echo "$4" >>$dir/log; user=$4; shift 5; exec setpriv --reuid "$user" "$@"`)
	var tasks strings.Builder
	for _, path := range []string{"/usr", "/var", "/etc"} {
		for _, user := range []string{"root", "bin", "sys"} {
			fmt.Fprintf(&tasks, "\n- {file: {path: %s, state: directory}, become: true, become_user: %s}", path, user)
		}
	}
	if a := l.apply(l.play("\ntasks:" + tasks.String())).Hosts["a"]; a.OK != 9 || a.Trips != 4 { // the lock, and the probes of each user
		t.Errorf("got %+v", a)
	}
	if log := l.read("a/log"); strings.Count(log, "bin") != 1 || strings.Count(log, "sys") != 1 {
		t.Errorf("sudo was called for %q", log)
	}
}

func TestRootNeedsNoSudo(t *testing.T) {
	testenv.NeedRoot(t)
	l := newSerialLab(t, "a")
	bin := filepath.Dir(l.write("a/bin/empty", ""))
	for dir := bin; dir != filepath.Clean(os.TempDir()); dir = filepath.Dir(dir) { // the other user needs sh
		if err := os.Chmod(dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"sh", "env", "id", "su"} {
		path, err := exec.LookPath(name)
		if err == nil {
			err = os.Symlink(path, filepath.Join(bin, name))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	l.logsIn("PATH=$dir/bin")
	l.apply(l.play(`
tasks: [{shell: '[ "$(/usr/bin/id -un)" = bin ]', become: true, become_user: bin}]`))
	l.fails("sudo", l.play("\ntasks: [{command: id, become: true, become_user: bin, become_flags: -i}]"))
}

func TestDelegateWithSettingsFromItsName(t *testing.T) {
	l := newLab(t, "a")
	l.write("hosts", `
web
db
[all:vars]
ansible_host="{{ inventory_hostname }}.invalid"
hrun_state="`+l.dir+`/{{ inventory_hostname }}"`)
	l.load()
	l.options.Dialers = transport.ByKind{inventory.SSH: local.Prefix(func(h inventory.Host) []string {
		return []string{"env", "ADDRESS=" + h.Connection.Address}
	})}
	l.apply(l.plays(`
- hosts: web
  tasks: [{shell: "echo $ADDRESS >{{ playbook_dir }}/log", delegate_to: db}]`))
	l.expect(l.read("log"), "web.invalid") // as in Ansible
	if _, err := os.Stat(filepath.Join(l.dir, "db/lock")); err != nil {
		t.Errorf("the delegate's own lock was not taken: %v", err)
	}
	if !slices.ContainsFunc(l.events, func(e report.Event) bool { return strings.Contains(e.Warning, "connects to its own host") }) {
		t.Error("there is no warning")
	}
}

func TestRunEndsWellAfterWithdrawingItsLogin(t *testing.T) {
	l := newLab(t, "a")
	l.logsIn(`export HOME=$dir; [ ! -e $dir/.profile ] || exit 1`)
	l.apply(l.play(`
tasks: [{command: "true", notify: [withdraw, skipped]}]
handlers:
- {name: withdraw, lineinfile: {path: "{{ dir }}/.profile", line: exit, create: true}, register: result}
- {name: skipped, file: {path: "{{ dir }}/never", state: directory}, when: result.msg == "never"}`))
	if pending, _ := filepath.Glob(filepath.Join(l.dir, "a/state/owed/*")); len(pending) > 0 {
		t.Errorf("handlers are pending: %q", pending)
	}
}

func TestModulesStartProgramsAsTheLoginWould(t *testing.T) {
	l := newLab(t, "a")
	for name, script := range map[string]string{
		"crontab": `[ "$1" = - ] || exec /bin/cat $dir/table; /bin/cat >$dir/table; echo "$PATH $LC_ALL" >$dir/log`,
		"stat":    "exit 9",
	} {
		if err := os.Chmod(l.write("a/bin/"+name, "#!/bin/sh\n"+script+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	l.write("a/table", "")
	l.logsIn("export dir PATH=$dir/bin:/usr/bin LC_ALL=C.UTF-8")
	l.apply(l.play(`
tasks:
- cron: {name: job, job: "true"}
- copy: {content: x, dest: "{{ dir }}/copied"}`))
	l.expect(l.read("a/log"), filepath.Join(l.dir, "a/bin")+":/usr/bin C.UTF-8")
}
