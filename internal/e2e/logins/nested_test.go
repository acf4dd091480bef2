//go:build lab

package logins_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// TestMain applies a playbook if its arguments are "apply INVENTORY PLAYBOOK".
func TestMain(m *testing.M) {
	if len(os.Args) != 4 || os.Args[1] != "apply" {
		os.Exit(m.Run())
	}
	inv, err := inventory.Load(os.Args[2])
	if err == nil {
		_, err = runner.New(inv, runner.Options{}).Apply(context.Background(), playbook.Playbook{Files: os.Args[3:]})
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func TestLabNestedRuns(t *testing.T) {
	t.Parallel()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	vars := "ansible_connection=local hrun_state=" + filepath.Join(dir, "state")
	hosts := write(t, "hosts", "box "+vars)
	run := func(script string) string {
		return self + " apply " + hosts + " " + playOf(t, fmt.Sprintf("\ntasks: [shell: %q]", script))
	}
	s := newSite(t, vars)
	s.apply(fmt.Sprintf("\ntasks: [shell: %q]", "env -i PATH=$PATH "+run(run("echo deepest >"+dir+"/log"))))
	s.prints("cat "+shPath(dir, "log"), "deepest")

	// Two runs that one task starts still exclude each other.
	s.apply(fmt.Sprintf("\ntasks: [shell: %q]", "cd "+dir+"; mkfifo begun over; "+
		run("cd "+dir+"; echo >begun; cat over")+" & cat begun; "+run("true")+" 2>log; echo >over; wait $!"))
	s.prints("grep -c 'another run holds the lock' "+shPath(dir, "log"), "1")
}

func shPath(dir, name string) sh.Script { return sh.Word(filepath.Join(dir, name)) }
