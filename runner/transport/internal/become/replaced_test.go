package become_test

import (
	"context"
	"errors"
	"io"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/internal/become"
)

// instead uses a login shell that starts this program for any command. It returns the output of the
// shell that was meant to be the user's.
func instead(t *testing.T, b inventory.Become, program string) (stdout string, err error) {
	t.Helper()
	s, err := become.Shell(t.Context(), b, &become.Memory{}, func(context.Context, []string) (*transport.Shell, error) {
		cmd := exec.Command("sh", "-c", program)
		stdin, inErr := cmd.StdinPipe()
		out, toOut := io.Pipe()
		errs, toErrs := io.Pipe()
		cmd.Stdout, cmd.Stderr = toOut, toErrs
		ended := make(chan error, 1)
		if err := errors.Join(inErr, cmd.Start()); err != nil {
			return nil, err
		}
		go func() {
			end := cmd.Wait()
			if exit := (*exec.ExitError)(nil); errors.As(end, &exit) {
				end = &transport.ExitError{Status: exit.ExitCode()}
			}
			ended <- end
			_, _ = toOut.Close(), toErrs.Close()
		}()
		return &transport.Shell{
			Stdin: stdin, Stdout: out, Stderr: errs,
			Wait:  func() error { end := <-ended; ended <- end; return end },
			Close: stdin.Close,
		}, nil
	})
	if err != nil {
		return "", err
	}
	go func() {
		_, _ = io.WriteString(s.Stdin, "echo ran\n")
		_ = s.Stdin.Close()
	}()
	go func() { _, _ = io.Copy(io.Discard, s.Stderr) }()
	out, _ := io.ReadAll(s.Stdout)
	return string(out), s.Wait()
}

// A login shell that starts another one instead of the command would have it run
// the program as the wrong user.
func TestShellThatTakesOverIsAskedWhoItIs(t *testing.T) {
	t.Parallel()
	me, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	for _, password := range []inventory.Password{"", "right"} {
		for program, shell := range map[string]string{"bash": "exec bash", "dash": "exec dash", "busybox": "echo Welcome; exec busybox sh"} {
			t.Run(program, func(t *testing.T) {
				testenv.NeedPrograms(t, program)
				out, err := instead(t, inventory.Become{Enabled: true, User: other, Password: password}, shell)
				var refused *transport.BecomeError
				if !errors.As(err, &refused) || refused.Reason != transport.ShellReplaced || strings.Contains(out, "ran") {
					t.Errorf("%s: printed %q, %v", shell, out, err)
				}
				for _, name := range []string{me.Username, "#" + me.Uid} {
					if out, err := instead(t, inventory.Become{Enabled: true, User: name, Password: password}, shell); err != nil || !strings.HasSuffix(out, "ran\n") {
						t.Errorf("%s as %s: printed %q, %v", shell, name, out, err)
					}
				}
			})
		}
	}
}

// An account that refuses logins reports that itself; sudo never runs.
func TestLoginShellThatEndsIsNotSudo(t *testing.T) {
	t.Parallel()
	for _, password := range []inventory.Password{"", "right"} {
		out, err := instead(t, inventory.Become{Enabled: true, Password: password}, "echo This account is not available.; exit 1")
		var exit *transport.ExitError
		if out != "This account is not available.\n" || !errors.As(err, &exit) || exit.Status != 1 {
			t.Errorf("printed %q, %v", out, err)
		}
	}
}

// Who is that user already needs no sudo, which may not even be there.
func TestRightUserNeedsNoSudo(t *testing.T) {
	me, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	dir := standIn(t, "exit 9\n")
	for _, name := range []string{me.Username, "#" + me.Uid} {
		for _, password := range []inventory.Password{"", "right"} {
			stdout, stderr, err := run(t, inventory.Become{Enabled: true, User: name, Password: password}, program)
			works(t, stdout, stderr, err)
		}
	}
	if called, _ := filepath.Glob(filepath.Join(dir, "arguments")); called != nil {
		t.Error("sudo was called")
	}
}
