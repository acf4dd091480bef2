package liveness

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestFrozenWorkerIsSeenAndResumed(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	config, pidfile := filepath.Join(h.Root, "cfg"), filepath.Join(h.Root, "pid")
	if err := os.WriteFile(config, fmt.Appendf(nil, "global\n stats socket %s/admin\nlisten a\n bind %[1]s/a\n", h.Root), 0o600); err != nil {
		t.Fatal(err)
	}
	function, err := examine(config, pidfile)
	if err != nil {
		t.Fatal(err)
	}
	task := answering{Examine: function, PIDFile: pidfile, Replace: "exit 1"}
	expect := func(when, why string, tracked bool) {
		t.Helper()
		if got := h.Probe(task); got != why {
			t.Errorf("%s: the probe printed %q, want %q", when, got, why)
		}
		if r := h.Run(sh.Script(strings.ReplaceAll(check, pidPath, pidfile))); (r.Status == 0) != tracked {
			t.Errorf("%s: keepalived's check exits with %d", when, r.Status)
		}
	}
	if err := os.WriteFile(pidfile, fmt.Appendln(nil, 1<<22+1), 0o600); err != nil {
		t.Fatal(err)
	}
	expect("with a stale pid file", "", false)

	if err := exec.Command("haproxy", "-W", "-D", "-f", config, "-p", pidfile).Run(); err != nil {
		t.Fatal(err)
	}
	worker := "read -r master <" + sh.Word(pidfile) + "\nuntil worker=$(pgrep -P $master); do sleep 0.1; done\n"
	t.Cleanup(func() { h.Run(worker + "kill -s KILL $master $worker") })
	h.Run(worker)
	expect("after the start", "", true)
	h.Run(worker + `kill -s STOP $worker; while grep -L '^State:.T' /proc/$worker/task/*/status | grep -q .; do sleep 0.1; done`)
	expect("frozen", "its worker is frozen\n", false)
	if _, r := h.Apply(task); r.Err() != nil {
		t.Fatal(r.Err())
	}
	expect("repaired", "", true)
}
