//go:build lab && soak

package lockout_test

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestSoakLockouts(t *testing.T) {
	s := start(t)
	const reboot = "\n- reboot: {}"
	t.Run("slow task", func(t *testing.T) {
		s.keeps(t, "\n- command: sleep 30\n- meta: reset_connection\n- command: 'true'", "")
	})
	t.Run("reboot", func(t *testing.T) { s.keeps(t, reboot+"\n- command: 'true'", "") })
	t.Run("reboot by a command", func(t *testing.T) {
		s.keeps(t, "\n- command: systemd-run --on-active=1 --timer-property=AccuracySec=1ms systemctl reboot\n- wait_for_connection: {delay: 10}", "")
	})
	t.Run("locked out by a reboot", func(t *testing.T) {
		s.undoes(t, wrongGroup+"\n- reboot: {reboot_timeout: 30}", restartSSH)
	})
	t.Run("restarted by a command", func(t *testing.T) { s.undoes(t, wrongGroup, "{name: apply, command: systemctl restart ssh}") })
	t.Run("sshd does not start", func(t *testing.T) {
		s.undoes(t, "\n- {copy: {dest: /etc/ssh/sshd_config.d/bad.conf, content: Nonsense}, notify: apply}", restartSSH)
	})
	t.Run("loaded by a command", func(t *testing.T) { s.undoes(t, dropPort22, "{name: apply, command: nft -f /etc/nftables.conf}") })
	t.Run("cached password", func(t *testing.T) {
		s.Sh("box", `echo admin:word | chpasswd && printf '%s\n' 'Defaults timestamp_type=global' 'admin ALL=PASSWD: /bin/true' >/etc/sudoers.d/cache &&
echo word | runuser -u admin -- sudo -S /bin/true && runuser -u admin -- sudo -n /bin/true`)
		defer s.Sh("box", "rm /etc/sudoers.d/cache")
		s.undoes(t, "\n- copy: {dest: /etc/sudoers.d/zz, content: \"admin ALL=(ALL) ALL\\n\", mode: '440'}", "")
	})
	t.Run("two accounts", func(t *testing.T) {
		s.undoes(t, "\n- {copy: {dest: /tmp/own, content: x}, vars: {ansible_become: false}}"+brokenSudoers, "")
		s.Sh("box", "! [ -e /tmp/own ]")
	})
	t.Run("another user", func(t *testing.T) { // last, since the inventory's user stays locked out
		s.Sh("box", `useradd -m -p '*' deploy && cp -r ~admin/.ssh ~deploy && chown -R deploy ~deploy && echo 'deploy ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/deploy`)
		s.apply(t, 0, `
- {copy: {dest: /tmp/own, content: x}, vars: {ansible_become: false}}
- {copy: {dest: /etc/ssh/sshd_config.d/10-users.conf, content: "DenyUsers admin\nAllowUsers deploy\n"}, notify: apply}
- meta: flush_handlers
- set_fact: {ansible_user: deploy}
- wait_for_connection: {timeout: 20}`, restartSSH, guarded()...)
	})
}

func TestSoakAccounts(t *testing.T) {
	s := start(t)
	s.Sh("box", "echo 'DenyGroups games' >/etc/ssh/sshd_config.d/games.conf && systemctl restart ssh && useradd -p old other && usermod -p hash admin")
	for _, c := range [][2]string{
		{"groups", "user: {name: admin, groups: adm}"},
		{"denied group", "user: {name: admin, groups: games, append: true}"},
		{"shell and lock", "user: {name: admin, shell: /usr/sbin/nologin, password_lock: true}"},
		{"password", "user: {name: admin, password: another, expires: 1}"},
		{"removal", "user: {name: admin, state: absent, force: true, remove: true}"},
		{"expired password", "command: chage -d 0 admin"},
		{"home", "command: sed -i s,/home/admin:,/srv:, /etc/passwd"},
	} {
		t.Run(c[0], func(t *testing.T) {
			out := s.undoes(t, "\n- "+c[1], "")
			isWhole := strings.Contains(c[0], "group") || c[0] == "shell and lock"
			if strings.Contains(out, "has undone the run") != isWhole {
				t.Errorf("want the whole run undone: %v", isWhole)
			}
		})
	}
	t.Run("mode of the home", func(t *testing.T) {
		s.undoes(t, "\n- file: {path: /home/admin, mode: '777'}\n- command: chmod 757 /home/admin", "")
	})
	t.Run("no hashes stay", func(t *testing.T) {
		s.keeps(t, "", "")
		s.Sh("box", "! find /var/lib/hrun/lockout -name shadow | grep .")
	})
	t.Run("what others write stays", func(t *testing.T) {
		s.undoes(t, "\n- user: {name: other, shell: /bin/false}\n- shell: usermod -p new other && useradd -p late late && usermod -L late"+expireLogin, "")
		wantText(t, s.Sh("box", "cat /etc/shadow /etc/passwd"), "other:new:", "late:!late:", "/home/other:/bin/sh")
	})
	t.Run("nothing to reverse", func(t *testing.T) {
		s.write(t, "command.yml", "- {hosts: box, gather_facts: false, tasks: [command: rm /etc/sudoers.d/admins]}")
		out := s.hrun(t, 2, guarded("apply", "command.yml")...)
		wantText(t, out, "could undo no part of the run; a new login still fails")
	})
}

func TestSoakSocketAndLogind(t *testing.T) {
	s := start(t, "libpam-systemd")
	const movePort = `
- file: {path: /etc/systemd/system/ssh.socket.d, state: directory}
- {copy: {dest: /etc/systemd/system/ssh.socket.d/port.conf, content: "[Socket]\nListenStream=\nListenStream=2222\n"}, notify: apply}`
	const toSocket = "systemctl daemon-reload; systemctl stop ssh.service; systemctl restart ssh.socket"
	t.Run("from the service", func(t *testing.T) { s.undoes(t, movePort, "{name: apply, shell: "+toSocket+"}") })
	s.Sh("box", "systemctl disable ssh.service; systemctl enable ssh.socket; "+toSocket)
	t.Run("by a command", func(t *testing.T) { s.undoes(t, movePort, "{name: apply, shell: "+toSocket+"}") })
	t.Run("by handlers", func(t *testing.T) {
		out := s.undoes(t, movePort, `{name: stop, listen: apply, systemd: {name: ssh.service, state: stopped}},
   {name: move, listen: apply, systemd: {name: ssh.socket, state: restarted, daemon_reload: true}}`)
		wantText(t, out, "has undone the run")
	})
	t.Run("AllowGroups", func(t *testing.T) { wantText(t, s.undoes(t, wrongGroup, restartSSH), "has undone the run") })

	t.Run("KillUserProcesses", func(t *testing.T) {
		s.Sh("box", "apt-get install -qy libpam-systemd")
		s.write(t, "own.yml", "- {hosts: box, gather_facts: false, tasks: [copy: {dest: /home/admin/.ssh/authorized_keys, content: none}]}")
		for _, kills := range []bool{false, true} {
			s.Sh("box", sh.Script(fmt.Sprintf("echo KillUserProcesses=%v >>/etc/systemd/logind.conf && systemctl restart systemd-logind", kills)))
			out := s.hrun(t, 2, guarded("apply", "own.yml", "-e", "ansible_become=false")...)
			wantText(t, out, "has undone the run; a new login works again")
			beforeChange, _, _ := strings.Cut(out, "changed")
			if strings.Contains(beforeChange, "KillUserProcesses") != kills {
				t.Errorf("want a warning before the change: %v", kills)
			}
		}
	})
}

func TestSoakPruneOfItsOwnLogin(t *testing.T) {
	s := start(t)
	s.apply(t, 0, newAdmin, "")
	prune := []string{"--prune", "--yes", "-e", "ansible_user=admin2"}
	const task = "\n- copy: {dest: /etc/kept, content: x}"
	wantText(t, s.apply(t, 2, task, "", prune...), "has taken back the prune; a new login works again")
	s.Sh("box", "ls /etc/kept /etc/sudoers.d/admin2")
	s.apply(t, 0, task, "", "--prune", "--yes")
	s.Sh("box", "! [ -e /etc/sudoers.d/admin2 ]")
}

func TestSoakFilesThatNeedAReload(t *testing.T) {
	s := start(t)
	box, _ := s.Inventory.Host("box")
	const allow = "/etc/ssh/sshd_config.d/allow.conf"
	s.apply(t, 0, "\n- {copy: {dest: "+allow+", content: AllowUsers admin}, notify: apply}", "{name: apply, command: systemctl restart ssh}")
	s.hrun(t, 0, "exec", "box", "--", "echo 'AllowUsers "+box.Connection.User+"' >>/etc/ssh/sshd_config && systemctl restart ssh")
	wantText(t, s.hrun(t, 2, "undo", "last", "--yes"), "has taken back the undo; a new login works again")

	wantText(t, s.apply(t, 2, "", "", "--prune", "--yes"), "has taken back the prune; a new login works again")
	wantText(t, s.apply(t, 2, "", "", guarded("--prune", "--yes")...), "has undone the run; a new login works again")

	s.Sh("box", "echo DenyUsers admin >>/etc/ssh/sshd_config") // hrun must not load this
	wantText(t, s.apply(t, 0, "", "", "--prune", "--yes"), "the next start of sshd may lock you out")
	pick := []string{"--prune-path", allow, "--yes"}
	wantText(t, s.apply(t, 0, "", "", pick...), "does not test the prune of these paths")
}

func TestSoakUndoOfANewKeyAndUser(t *testing.T) {
	s := start(t)
	const forget = "sed -i /^login/d /var/lib/hrun/record-1/*/log" // as in the record of an earlier build
	const former = "only accepts the login from before the undone run (user admin,"
	s.apply(t, 0, newAdmin+"\n- copy: {dest: /home/admin/.ssh/authorized_keys, content: none}", "")
	s.Sh("box", forget)
	wantText(t, s.hrun(t, 0, "undo", "last", "--yes", "-u", "admin2"), former)

	s.apply(t, 0, newAdmin, "", "-u", "admin")
	s.Sh("box", forget)
	wantText(t, s.hrun(t, 0, "undo", "last", "--yes", "-u", "admin2"), former)

	old, err := exec.Command("sh", "-c", `ssh-keygen -q -t ed25519 -N '' -f "$0" && cat "$0.pub"`, s.dir+"/old").Output()
	if err != nil {
		t.Fatal(err)
	}
	s.Sh("box", "echo "+sh.Word(string(old))+" >~admin/.ssh/authorized_keys")
	s.apply(t, 0, "\n- copy: {dest: /home/admin/.ssh/authorized_keys, src: key.pub}", "", "--private-key", "./old")
	wantText(t, s.hrun(t, 0, "undo", "last", "--yes", "--private-key", "./key"), former, "/old)")

	s.apply(t, 0, "\n- copy: {dest: /home/admin/.ssh/authorized_keys, src: key.pub}", "", "--private-key", "./old")
	s.Sh("box", forget)
	wantText(t, s.hrun(t, 0, "undo", "last", "--yes", "--private-key", "./key"), former, "/old)")
}

// The run only changes the modes of the database's files, while rows are committed.
func TestSoakDatabaseKeepsItsRows(t *testing.T) {
	s := start(t, "postgresql")
	const psql = "runuser -u postgres -- psql -qAt"
	s.Sh("box", "cd / && apt-get install -qy postgresql && pg_ctlcluster 15 main restart && "+psql+" -c 'create table entries (n int)' -c checkpoint")
	s.Sh("box", `systemd-run --unit=client sh -c 'until [ -e /run/enough ]; do `+psql+` -c "insert into entries values (1) returning n" >>/run/committed; sleep 0.2; done'`)
	out := s.undoes(t, `
- file: {path: /var/lib/postgresql/15/main, mode: g+rX, recurse: true}
- command: `+psql+` -c 'insert into entries select 2 from generate_series(1, 1000)' -c checkpoint`+wrongGroup, restartSSH)
	wantText(t, out, "a part of the run")
	got := s.Sh("box", `cd / && touch /run/enough && while systemctl -q is-active client; do sleep 0.1; done
pg_ctlcluster 15 main restart && `+psql+` -c "select count(*) - $(wc -l </run/committed) from entries" && stat -c %a /var/lib/postgresql/15/main/global/pg_control
grep -m 1 -e '^restarted sshd' -e /var/lib/postgresql /var/lib/hrun/lockout/*/said`)
	if want := "1000\n600\nrestarted sshd\n"; got != want {
		t.Errorf("rows, mode and first step: %q, want %q", got, want)
	}
}
