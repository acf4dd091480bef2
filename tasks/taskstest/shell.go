package taskstest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// basePath is the search path that the runner sets on hosts.
const basePath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// patience is the timeout for one script, generous enough for a busy machine.
const patience = 10 * time.Minute

// Shell runs scripts locally the way the runner does on a host: each in a
// subshell, in /, with umask 022, LC_ALL=C, a fixed PATH and no standard input.
// The zero Shell uses the local sh.
type Shell struct {
	Argv []string // the shell's command line, e.g. busybox sh; nil means sh
	Path []string // directories searched before the usual ones
	Env  []string // additional variables, NAME=VALUE

	enter []string // a command before Argv, see [Host.Mount]
}

// Result is a script's output and exit status.
type Result struct {
	Stdout, Stderr string
	Status         int // exit status; 128+n if signal n ended the shell
}

// Err is nil for exit status 0, and otherwise names the status and what the
// script printed on standard error.
func (r Result) Err() error {
	if r.Status == 0 {
		return nil
	}
	return fmt.Errorf("exited with status %d: %s", r.Status, strings.TrimSpace(r.Stderr))
}

// Run runs a script. It returns an error only if the shell cannot start or
// times out.
func (s Shell) Run(script sh.Script) (Result, error) {
	argv := s.Argv
	if argv == nil {
		argv = []string{"sh"}
	}
	argv = slices.Concat(s.enter, argv)
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.WaitDelay = time.Second
	cmd.Dir = "/"
	cmd.Env = append([]string{
		"LC_ALL=C", "HOME=/", "PATH=" + strings.Join(append(s.Path, basePath), ":"),
	}, s.Env...)
	cmd.Stdin = strings.NewReader("umask 022\n( eval " + sh.Quote(string(script)) + "\n) </dev/null\n")
	var out, err bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &err
	e := cmd.Run()
	r := Result{Stdout: out.String(), Stderr: err.String()}
	var exit *exec.ExitError
	switch {
	case ctx.Err() != nil:
		return r, fmt.Errorf("%s: script did not end within %v", strings.Join(argv, " "), patience)
	case errors.As(e, &exit):
		r.Status = exit.ExitCode()
		if r.Status < 0 {
			r.Status = 128 + 9 // the only expected signal is SIGKILL
		}
		return r, nil
	}
	return r, e
}

// busyboxTools fills dir with links to all busybox applets, to shadow the GNU
// tools.
func busyboxTools(dir string) error {
	busybox, err := exec.LookPath("busybox")
	if err != nil {
		return err
	}
	list, err := exec.Command(busybox, "--list").Output()
	if err != nil {
		return fmt.Errorf("busybox --list: %w", err)
	}
	for name := range strings.FieldsSeq(string(list)) {
		if err := os.Symlink(busybox, filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}
