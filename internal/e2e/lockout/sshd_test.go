//go:build lab && soak

package lockout_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
)

const (
	dropIn    = "/etc/ssh/sshd_config.d/test.conf"
	setDropIn = "\n- copy: {dest: " + dropIn + ", content: MaxAuthTries 7}"
	untested  = "does not test the undo of these paths"
	takenBack = "has taken back the undo; a new login works again"
)

// daemon is a site whose sshd is started in a certain way.
type daemon struct {
	site
	restart sh.Script
}

func TestSoakRestartOfSSHD(t *testing.T) {
	s := start(t)
	t.Run("service", func(t *testing.T) {
		d := daemon{s, "systemctl reset-failed; systemctl restart ssh"}
		d.testRestarts(t)
		t.Run("address is gone", d.testLostAddress)
		t.Run("taking back loads no edit", d.testTakingBack)
	})
	t.Run("socket", func(t *testing.T) {
		s.Sh("box", "systemctl disable --now ssh.service; systemctl enable --now ssh.socket")
		d := daemon{s, "systemctl reset-failed; systemctl restart ssh"}
		d.testRestarts(t)
		s.Sh("box", "systemctl is-active ssh.socket")
		t.Run("edit of the socket", func(t *testing.T) {
			s.Sh("box", `cd /etc/systemd/system && mkdir ssh.socket.d && printf '[Socket]\nListenStream=\nListenStream=2222\n' >ssh.socket.d/port.conf`)
			d.replace(t, "MaxAuthTries 8", "")
			wantText(t, d.undoWithoutRestart(t, 0), untested)
		})
	})
	t.Run("without systemd", func(t *testing.T) {
		const launch = "rm -f /run/sshd.pid; mkdir -p /run/sshd; /usr/sbin/sshd -o LogLevel=VERBOSE && until [ -s /run/sshd.pid ]; do sleep 0.1; done"
		s.Sh("box", "systemctl stop ssh.socket ssh.service; mv /run/systemd/system /run/systemd/hidden; "+launch)
		d := daemon{s, "start-stop-daemon --stop --retry 60 --pidfile /run/sshd.pid; " + launch}
		d.testRestarts(t)
		t.Run("address is gone", d.testLostAddress)
		wantText(t, s.Sh("box", "cat /proc/$(cat /run/sshd.pid)/cmdline"), "LogLevel=VERBOSE")
	})
}

// replace applies a run whose undo will restore a line, and has sshd load the run's files.
func (d daemon) replace(t *testing.T, line, moreTasks string) {
	d.Sh("box", "echo "+sh.Word(line)+" >"+dropIn)
	d.apply(t, 0, setDropIn+moreTasks, "")
	d.Sh("box", d.restart)
}

func (d daemon) started() string { return d.Sh("box", "stat -c %z /run/sshd.pid") }

func (d daemon) undo(t *testing.T, code int) string {
	return d.hrun(t, code, "undo", "last", "--yes")
}

func (d daemon) undoWithoutRestart(t *testing.T, code int) string {
	before := d.started()
	out := d.undo(t, code)
	if d.started() != before {
		t.Error("sshd was restarted")
	}
	return out
}

func (d daemon) testRestarts(t *testing.T) {
	t.Run("prune", func(t *testing.T) {
		d.apply(t, 0, "\n- copy: {dest: /etc/ssh/sshd_config.d/old.conf, content: MaxSessions 20}", "")
		d.Sh("box", "rm -f "+dropIn+"; "+d.restart)
		before := d.started()
		out := d.apply(t, 0, "", "", "--prune", "--yes")
		if d.started() == before || strings.Contains(out, "lock you out") {
			t.Error("sshd does not run without the file")
		}
		d.Sh("box", "! [ -e /etc/ssh/sshd_config.d/old.conf ]")
	})
	t.Run("login is denied", func(t *testing.T) {
		d.replace(t, "DenyUsers admin", "")
		wantText(t, d.undo(t, 2), "a new login failed", takenBack)
	})
	t.Run("invalid file", func(t *testing.T) {
		d.replace(t, "Nonsense yes", "")
		d.Sh("box", "touch /etc/ssh/sshd_config") // the files are tested even if sshd must not be restarted
		wantText(t, d.undoWithoutRestart(t, 2), "sshd does not work with the changed files", "Nonsense", takenBack)
		d.Sh("box", "/usr/sbin/sshd -t")
	})
}

// sshd accepts this configuration, but then exits.
func (d daemon) testLostAddress(t *testing.T) {
	d.replace(t, "ListenAddress 192.168.99.77", "")
	wantText(t, d.undo(t, 2), "sshd did not start", takenBack)
}

func (d daemon) testTakingBack(t *testing.T) {
	d.replace(t, "MaxAuthTries 8", "\n- copy: {dest: /etc/sudoers.d/own, content: \"admin ALL=(ALL) NOPASSWD:ALL\\n\", mode: '440'}")
	d.Sh("box", "mv /etc/sudoers.d/admins /root; echo DenyUsers admin >/etc/ssh/sshd_config.d/edit.conf")
	defer d.Sh("box", "mv /root/admins /etc/sudoers.d; rm /etc/sudoers.d/own /etc/ssh/sshd_config.d/edit.conf")
	wantText(t, d.undoWithoutRestart(t, 2), takenBack)
}
