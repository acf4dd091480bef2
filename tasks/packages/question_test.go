package packages

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
)

// Package wire of the runner compares the same for apt.
func TestSetsAreAnsweredAsProbed(t *testing.T) {
	rpm, apk, pacman := rocky(t, "dash"), taskstest.NewHost(t, "ash", alpine()), arch(t, "busybox")
	if err := rpm.Run(with("/repo/aa-1.0-1.noarch.rpm", "/repo/kernel-2.0-1.noarch.rpm", "/repo/kernel-1.0-1.noarch.rpm")).Err(); err != nil {
		t.Fatal(err)
	}
	alpineHost("kernel 1.0-r0", "aa 2.0-r0", "needy 1.0-r0")(t, apk.Root)
	debiantest.Write(t, pacman, "var/lib/pacman/local/aa-1-1/desc", "%NAME%\naa\n\n%VERSION%\n1-1\n\n")
	for manager, h := range map[Manager]*taskstest.Host{DNF: rpm, Zypper: rpm, APK: apk, Pacman: pacman} {
		var sets []tasks.Task
		for _, names := range []string{"kernel base aa", "aa", "a", "aa.1"} {
			sets = append(sets, Set{Manager: manager, Names: strings.Fields(names)})
		}
		for i, set := range sets {
			want := h.Probe(set)
			if i < 2 && !strings.Contains(want, "\naa|") {
				t.Fatalf("%s: aa is not installed: %q", manager, want)
			}
			ambiguous := i == 3 && h == rpm
			if got, ok := h.Answer(set, sets...); ok == ambiguous || ok && got != want {
				t.Errorf("%s, %s: answer %q, %v; the probe prints %q", manager, set, got, ok, want)
			}
		}
	}
}
