package manager

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestRollbackSaysWhatServes(t *testing.T) {
	holder, standby := program.Answer{Host: "a", Printed: "vrrp 192.0.2.9\n"}, program.Answer{Host: "b", Printed: "vrrp\n"}
	lost := program.Answer{Host: "b", Err: errors.New("no route")}
	for _, c := range []struct {
		restored        []program.Answer
		addresses, want string
	}{
		{[]program.Answer{holder, standby}, "192.0.2.1\n192.0.2.9\n", "the vrrp cluster has been restored, and holds 192.0.2.9 again"},
		{[]program.Answer{holder, standby}, "192.0.2.90\n", "but no node holds 192.0.2.9 yet; apply vrrp/verify"},
		{[]program.Answer{holder, lost}, "192.0.2.9\n", "b has not confirmed its rollback (no route)"},
		{[]program.Answer{{Host: "a"}}, "", ""},
	} {
		got := armed{}.Rollback(func(script sh.Script) []program.Answer {
			if strings.Contains(string(script), restoreUnit) {
				return c.restored
			}
			return []program.Answer{{Host: "a", Printed: c.addresses}}
		})
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestOnlyTheMovesOwnRestoreIsARollback(t *testing.T) {
	script := sh.Script(strings.NewReplacer(backupDir, ".", restoredNote, "note").Replace(string(notRolledBack)))
	for _, c := range []struct {
		state, file string
		status      int
	}{
		{"inactive", "restore", 0},
		{"failed", "other", 0},
		{"failed", "restore", 1},
		{"activating", "restore", 1},
		{"failed", "note", 1},
		{"inactive", "note", 1},
	} {
		h := taskstest.NewHost(t, "dash", map[string]string{"systemctl": "echo " + c.state})
		r := h.Run(sh.Subshell(sh.Cmd("cd", h.Root) + " && " + sh.Cmd("touch", c.file) + "\n" + script))
		if r.Status != c.status {
			t.Errorf("%+v: %+v", c, r)
		}
	}
}
