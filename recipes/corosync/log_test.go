package corosync

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

func TestLogIsThatOfThePackage(t *testing.T) {
	const rocky = "ID=\"rocky\"\nID_LIKE=\"rhel centos fedora\"\n"
	for _, c := range []struct{ release, given, want string }{
		{"ID=debian\n", "", debianLog},
		{rocky, "", rpmLog},
		{rocky, "/var/log/own/ring.log", "/var/log/own/ring.log"},
	} {
		h := debiantest.Bare(t, "dash")
		debiantest.Write(t, h, "etc/os-release", c.release)
		debiantest.Write(t, h, "var/log/other", "")
		m := pair()
		m.LogFile = c.given
		text, err := m.Text("hapx-node01")
		if err != nil {
			t.Fatal(err)
		}
		debiantest.Write(t, h, confPath, text)
		role, err := build(m)
		if err != nil {
			t.Fatal(err)
		}
		var notified []string
		for _, w := range role.Work[3:] { // those after the recorder
			if name := w.Task.String(); strings.Contains(name, "key") || name == "packages corosync" || name == "unit corosync" {
				continue
			}
			change, r := h.Apply(w.Task)
			if r.Err() != nil {
				t.Fatalf("%s: %v", w.Task, r.Err())
			}
			if answer, ok := h.Answer(w.Task); ok && answer != h.Probe(w.Task) || !ok && c.want == debianLog {
				t.Errorf("%s: the answer is %q, %v", w.Task, answer, ok)
			}
			for _, handler := range w.Notify {
				if !change.Empty() {
					notified = append(notified, handler.Name)
				}
			}
		}
		written, err := os.ReadFile(h.Root + confPath)
		if got := parse(string(written)).settings["logging.logfile"]; err != nil || got != c.want {
			t.Errorf("%+v: the log is %q, %v", c, got, err)
		}
		if err := os.WriteFile(h.Root+c.want, nil, 0o600); err != nil {
			t.Errorf("%+v: %v", c, err)
		}
		if want := map[string]string{rpmLog: Reload}[c.want]; strings.Join(notified, ", ") != want {
			t.Errorf("%+v: an existing cluster gets %q, want %q", c, notified, want)
		}
	}
}

func TestLogInATemporaryDirectory(t *testing.T) {
	for dir, managed := range map[string]bool{"/tmp": false, "/var/tmp": false, "/var/tmp/ring": true} {
		m := pair()
		m.LogFile = dir + "/corosync.log"
		role, err := build(m)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(recipestest.Outline(role), "directory "+dir+"\n") != managed {
			t.Errorf("want a task for %s: %v", dir, managed)
		}
	}
}
