package passwd

import (
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestTheNextRunSetsAnInitialPassword(t *testing.T) {
	h := taskstest.NewHost(t, "dash", map[string]string{
		"useradd":  `hash=!; while [ $# -gt 1 ]; do [ "$1" != -p ] || hash=$2; shift; done; echo "$1:$hash:1::::::" >"$ROOT/shadow"`,
		"chpasswd": `[ -e "$ROOT/works" ] && read -r line && echo "$line:1::::::" >"$ROOT/shadow"`,
	})
	a := account{Name: "ann", Password: Password{Hash: sh.NewSecret("$6$salt$hash"), Given: true, Initial: true}}
	plan := func(got string) tasks.Change {
		c, err := a.Plan("tools\n" + got)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	again := func() tasks.Change {
		return plan("user ann:x:1000:1000::/home/ann:/bin/sh\n" + h.Run(`shadow=$(cat "$ROOT/shadow")`+"\n"+a.Password.look()).Stdout)
	}
	if h.Run(plan("").Script()).Status == 0 {
		t.Fatal("chpasswd has not failed")
	}
	h.Run(`: >"$ROOT/works"` + "\n" + again().Script())
	if got, err := os.ReadFile(h.Root + "/shadow"); string(got) != "ann:$6$salt$hash:1::::::\n" {
		t.Errorf("the entry is %q (%v), want the password", got, err)
	}
	a.Password.Hash = sh.NewSecret("$6$salt$other")
	if c := again(); !c.Empty() {
		t.Errorf("a finished user differs: %s", taskstest.Differences(c))
	}
}

func TestAHashWithALockLocks(t *testing.T) {
	for _, tt := range []struct {
		hash, shadow string
		changes      bool
	}{{"!", ":none", true}, {"!", "!:none", false}, {"!!", "!:none", false}, {"", ":none", false}, {"!$6$s$h", ":same", true}, {"!$6$s$h", "!:same", false}} {
		var c tasks.Change
		Password{Hash: sh.NewSecret(tt.hash), Given: true}.plan(&c, "ann", state{exists: true, more: map[string]string{"shadow": tt.shadow}})
		if c.Empty() == tt.changes {
			t.Errorf("%q over %q: want a change: %t", tt.hash, tt.shadow, tt.changes)
		}
	}
}

func TestTheAnswerIsWhatTheProbePrints(t *testing.T) {
	h := taskstest.NewHost(t, "dash", map[string]string{
		"awk":    `printf '%s\n' 'account1:user ann:x:1000:1000:Ann Smith:/home/ann:/bin/sh' 'account1:group staff:50:' 'account1:member staff' 'shadow1:ann:$6$salt$hash:1:0:99:7:::'`,
		"getent": "exit 2",
	})
	a := account{Name: "ann", Groups: []string{"staff"}, Password: Password{Hash: sh.NewSecret("$6$salt$hash"), Given: true}}
	answer, ok := h.Answer(a)
	if probed := h.Probe(a); !ok || answer != probed || !strings.Contains(answer, "shadow :same:") {
		t.Errorf("the answer is %q (%t), and the probe prints %q", answer, ok, probed)
	}
}
