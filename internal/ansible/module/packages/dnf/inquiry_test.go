package dnf

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/hosttask/yum"
	"github.com/hrun-dev/hrun/tasks/taskstest/rpmtest"
)

func did(results ...string) want {
	return want{"changed": len(results) > 0, "results": append([]string{}, results...)}
}

func TestUnsignedFileIsRefused(t *testing.T) {
	h := rocky(t)
	const file = "/repo/cc-1.0-1.noarch.rpm"
	got := h.Expect("dnf", args{"name": file, "disablerepo": "*"}, want{"failed": true, "changed": false})
	if message, _ := got["msg"].(string); !strings.Contains(message, "GPG check FAILED") {
		t.Errorf("the message is %q", message)
	}
	h.Expect("dnf", args{"name": file, "disable_gpg_check": true}, did("Installed: cc-1.0-1.noarch"))
}

func TestPatternsAndProviders(t *testing.T) {
	h := rocky(t)
	rpmtest.Publish(t, h.Host, "repo", rpmtest.Package{Name: "ab", Version: "1.0-1"})
	h.Expect("dnf", args{"name": "aa"}, did("Installed: aa-2.0-1.noarch"))
	h.Expect("dnf", args{"name": "a*"}, did("Installed: ab-1.0-1.noarch"))
	h.Check = true
	h.Expect("dnf", args{"name": "a*"}, did())
	h.Check = false
	h.Expect("dnf", args{"name": "virtual", "state": "absent"}, did("Removed: aa-2.0-1.noarch"))
	if _, ok := h.Answer(yum.Transaction{Specs: []string{"virtual", "ab"}, State: yum.Absent}); !ok {
		t.Error("the question has no answer")
	}
}

func TestArgumentsThatAnsibleRefuses(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), map[string]string{"rpm": ":", "dnf": ":"})
	for _, a := range []args{{"name": "aa", "state": "latest", "autoremove": true}, {"name": "/aa.rpm", "state": "absent"}} {
		if _, err := h.Module("dnf", a); err == nil || strings.Contains(err.Error(), "status") {
			t.Errorf("%v: got %v, want a refusal", a, err)
		}
	}
}

func TestOptionsOfDNF5(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), map[string]string{
		"rpm": `case $* in *EPOCH*) echo 'aa|0|1|1|noarch' ;; esac`, "readlink": "echo /usr/bin/dnf5",
		"dnf": `case $* in *--destdir* | *--skip-broken*) exit 2 ;; esac; echo "$*" >>"$ROOT/calls"`,
	})
	h.Expect("dnf", args{"name": "aa", "state": "latest", "skip_broken": true}, nil)
	h.Expect("dnf", args{"name": "aa", "download_only": true, "download_dir": "/opt/rpms"}, nil)
	calls := h.Run(`cat "$ROOT/calls"`).Stdout
	for _, option := range []string{"--setopt=skip_broken=true", "--setopt=destdir=/opt/rpms"} {
		if !strings.Contains(calls, option) {
			t.Errorf("dnf did not get %s:\n%s", option, calls)
		}
	}
}

func TestYum3AcceptsAProvider(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), map[string]string{
		"rpm": ":", "readlink": "echo /usr/bin/yum", "dnf": "exit 1", "unshare": "exit 1",
	})
	h.Expect("yum", args{"name": "vim"}, did())
}

func TestComplaint(t *testing.T) {
	for stderr, want := range map[string]string{
		"Error: \n Problem: a needs b\n(try to add '--skip-broken' to skip)\n":                           "Error: \n Problem: a needs b",
		"Repositories loaded.\nFailed to resolve: a\nYou can try to add to command line:\n  --no-best\n": "Failed to resolve: a",
	} {
		if got := complaint(stderr, errors.New("status 1")); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
