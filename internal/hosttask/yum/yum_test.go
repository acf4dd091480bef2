package yum

import (
	"cmp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestCompareVersions(t *testing.T) {
	ordered := strings.Fields("1.0~rc1 1.0 1.0^git 1.0a 1.0b 1.0.0 1.0.1 1.02 1.10")
	for i, a := range ordered {
		for j, b := range ordered {
			if compareVersions(a, b) != cmp.Compare(i, j) {
				t.Errorf("%s and %s are in the wrong order", a, b)
			}
		}
	}
}

func TestRemovalNeedsItsDryRun(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	for answer, want := range map[string]string{
		"Transaction Summary:": "removed\n",
		"Removing dependent packages:\n bb\nTransaction Summary:": "",
		"Failed to open the database":                             "",
	} {
		r := h.Run("dnf=false answer=" + sh.Word(answer) + `
dnf5() { :; }
run() { if [ "$1" = --assumeno ]; then echo "$answer"; false; else echo removed; fi; }
set -- aa
` + transaction{}.remove())
		if r.Stdout != want || (r.Err() == nil) != (want != "") {
			t.Errorf("after %q: got %q and %v, want %q", answer, r.Stdout, r.Err(), want)
		}
	}
}
