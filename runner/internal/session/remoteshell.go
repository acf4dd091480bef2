package session

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/script/language"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// connectionFailed is the status that ssh(1) exits with if it cannot tell that of its command.
const connectionFailed = 255

// runPaired runs a script of a task on the control node, and serves its [program.RemoteShell].
func (s *shell) runPaired(ctx context.Context, task Probe, kind wire.Kind, script sh.Script) Result {
	limited := ctx
	if task.Timeout > 0 {
		var cancel context.CancelFunc
		limited, cancel = context.WithTimeout(ctx, task.Timeout)
		defer cancel()
	}
	began := time.Now()
	w, err := runLocally(limited, script, remoteShell{s.conn, s.cfg.DialTimeout})
	w.Kind, w.Task, w.Took, w.Stderr = kind, task.ID, time.Since(began), s.cfg.Events.Mask.Certain().Text(w.Stderr)
	var b Batch
	r := b.result(w)
	switch {
	case ctx.Err() != nil:
		r.Err = ctx.Err()
	case r.Err != nil && limited.Err() != nil:
		what, _ := b.describe(kind, task.ID)
		r.Err = &fault.TimeoutError{What: what, Limit: task.Timeout}
	case err != nil:
		r.Err = fmt.Errorf("on the control node: %w", err)
	}
	return r
}

// runLocally runs a script with the descriptors that [program.RemoteShell] needs.
func runLocally(ctx context.Context, script sh.Script, remote remoteShell) (wire.Result, error) {
	var reads, writes [3]*os.File // output, input and status of the remote command
	closeAll := func(files ...*os.File) {
		for _, f := range files {
			_ = f.Close()
		}
	}
	defer func() { closeAll(append(reads[:], writes[:]...)...) }()
	for i := range reads {
		var err error
		reads[i], writes[i], err = os.Pipe()
		if err != nil {
			return wire.Result{}, err
		}
	}
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "sh")
	cmd.Stdin = strings.NewReader(string(sh.Group(script+"\nexit") + " </dev/null\n"))
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &stdout, &stderr, grace
	cmd.ExtraFiles = []*os.File{reads[0], writes[1], reads[2]}
	if err := cmd.Start(); err != nil {
		return wire.Result{}, err
	}
	closeAll(cmd.ExtraFiles...)

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	complaints := make(chan string, 1)
	go func() {
		status, said := remote.serve(ctx, reads[1], writes[0])
		_, _ = fmt.Fprintln(writes[2], status)
		closeAll(writes[0], reads[1], writes[2])
		complaints <- said
	}()
	err := cmd.Wait()
	if _, exited := errors.AsType[*exec.ExitError](err); exited {
		err = nil
	}
	// A script that fails need not wait for its command, which may have more to say.
	defer time.AfterFunc(grace, cancel).Stop()
	said := <-complaints
	return wire.Result{Status: cmd.ProcessState.ExitCode(), Stdout: stdout.String(), Stderr: said + stderr.String()}, err
}

// remoteShell runs one command on a host, in a shell of its own.
type remoteShell struct {
	conn    transport.Conn
	timeout time.Duration
}

// interpreter returns the shell for a command. sshd uses the login user's. A plain rsync means the same
// to any shell, and so does not have to run the start-up files of that one again.
func interpreter(command string) sh.Script {
	if strings.HasPrefix(command, "rsync ") {
		return "sh"
	}
	return `"$([ -n "${SSH_CONNECTION-}" ] && [ -z "${SUDO_USER-}" ] && printenv SHELL || echo sh)"`
}

// serve reads a command, and connects it to the rest of the input and to the output. It returns the
// command's status and standard error.
func (r remoteShell) serve(ctx context.Context, input *os.File, output io.Writer) (status int, stderr string) {
	defer context.AfterFunc(ctx, func() { _ = input.Close() })()
	in := bufio.NewReader(input)
	command, err := in.ReadString(0)
	if err != nil { // the script did not need the host
		return connectionFailed, ""
	}
	opening, cancel := fault.Within(ctx, r.timeout)
	defer cancel()
	shell, err := r.conn.Shell(opening)
	if err != nil {
		return connectionFailed, err.Error() + "\n"
	}
	defer func() { _ = shell.Close() }()
	defer context.AfterFunc(ctx, func() { _ = shell.Close() })()
	drained := make(chan []byte, 1)
	go func() {
		kept, _ := io.ReadAll(io.LimitReader(shell.Stderr, maxStderr))
		_, _ = io.Copy(io.Discard, shell.Stderr)
		drained <- kept
	}()

	// As for [receiver], the input follows the mark, when the shell has read all of its program.
	mark, out := rand.Text(), bufio.NewReader(shell.Stdout)
	command = strings.TrimSuffix(command, "\x00")
	_, _ = fmt.Fprintf(shell.Stdin, "{ %sexec %s -c %s\n}\n", language.Restore, interpreter(command), sh.Word("echo; echo "+mark+"; "+command))
	if _, err := marked(out, mark); err == nil {
		go func() {
			_, _ = io.Copy(shell.Stdin, in)
			_ = shell.Stdin.Close()
		}()
		_, _ = io.Copy(output, out)
	}
	_, _ = io.Copy(io.Discard, out)
	stderr = string(<-drained)
	err = shell.Wait()
	if exit, ok := errors.AsType[*transport.ExitError](err); ok {
		return exit.Status, stderr
	} else if err != nil {
		return connectionFailed, stderr + err.Error() + "\n"
	}
	return 0, stderr
}
