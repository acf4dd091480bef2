package session

import (
	"context"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
)

func TestLoginSharesNothingWithTheRun(t *testing.T) {
	for script, want := range map[string]string{
		"sleep 14s; echo a": "a\n", "echo a; exit 1": strings.Trim(failure("script", ""), "()"),
		"crash": "the shell exited unexpectedly", "sleep 16s": "the host does not respond",
	} {
		rule(t, script, func(r *trial) {
			l, err := r.manager.LogIn(r.ctx, web(""))
			if err != nil {
				r.t.Fatal(err)
			}
			defer l.Close()
			out, err := l.Run(r.ctx, r.manager.LoginWait(), command(script))
			r.equal("result", out+show(err), want)
			r.equal("events", len(r.events), 0)
		})
	}
	for become, want := range map[inventory.Become]string{{}: "", {Enabled: true}: "-k", {Enabled: true, Method: "sudo", Flags: "-H"}: "-H -k", {Enabled: true, Method: "su"}: ""} {
		rule(t, "only sudo is told to ignore a cached password", func(r *trial) {
			r.fake.onDial = func(_ context.Context, in inventory.Host) error {
				r.equal("flags", in.Connection.Become.Flags, want)
				return errDown
			}
			_, err := r.manager.LogIn(r.ctx, inventory.Host{Connection: inventory.Connection{Become: become}})
			r.equal("error", err, errDown)
		})
	}
}
