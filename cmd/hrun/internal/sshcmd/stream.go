package sshcmd

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"syscall"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/script/language"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// launcher runs a script with the rest of the shell's input. A shell may read ahead, so it gets
// one command, and that input only after it has printed the mark. The mark also separates the
// output from what the login shell has printed.
const launcher = `{ ` + language.Restore + `echo %s
eval %s
exit
}
`

// stream runs a script with hrun's three streams. starting bounds its start.
func stream(ctx, starting context.Context, in *invocation.Invocation, start starter, script sh.Script) error {
	shell, err := start(starting, nil)
	if err != nil {
		return err
	}
	defer func() { _ = shell.Close() }()
	stderr := &gate{}
	var copying sync.WaitGroup
	copying.Go(func() { _, _ = io.Copy(stderr, shell.Stderr) })
	stdout := bufio.NewReader(shell.Stdout)
	err = await(starting, func() error {
		mark := rand.Text()
		_, _ = fmt.Fprintf(shell.Stdin, launcher, mark, sh.Word(string(script))) // the end of the output says why it failed
		if skipPast(stdout, mark+"\n") {
			return nil
		}
		copying.Wait()
		return notStarted(shell.Wait(), stderr.held.String())
	})
	if err != nil {
		return err
	}
	stderr.open(in.Stderr)
	unreadable := make(chan error, 1)
	go func() {
		input := &errorReader{Reader: in.Input()}
		_, _ = io.Copy(shell.Stdin, input) // a command need not read all its input
		// nohup replaces a terminal with a file that cannot be read, which means no input.
		if input.err != nil && !errors.Is(input.err, syscall.EBADF) {
			unreadable <- fmt.Errorf("reading standard input: %w", input.err)
		}
		_ = shell.Stdin.Close()
	}()
	return await(ctx, func() error {
		if err := copyOutput(in.Stdout, stdout); err != nil {
			return err
		}
		copying.Wait()
		select {
		case err := <-unreadable:
			return err
		default:
			return shell.Wait()
		}
	})
}

// await calls f, and stops waiting for it when the context ends.
func await(ctx context.Context, f func() error) error {
	done := make(chan error, 1)
	go func() { done <- f() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		if ctx.Err() == context.Canceled {
			return ctx.Err() // the caller of the command names the signal
		}
		return context.Cause(ctx)
	}
}

// skipPast discards the input up to the end of a line that ends with the mark.
func skipPast(in *bufio.Reader, mark string) (found bool) {
	var tail []byte
	for {
		chunk, err := in.ReadSlice('\n')
		tail = append(tail[max(0, len(tail)-len(mark)):], chunk...)
		found = bytes.HasSuffix(tail, []byte(mark))
		if found || err != nil && err != bufio.ErrBufferFull {
			return found
		}
	}
}

// notStarted explains why a shell exited before it ran the command, so that its exit
// status is not taken for the command's.
func notStarted(end error, stderr string) error {
	if end != nil && !cmderr.Is[*transport.ExitError](end) {
		return end
	}
	return fmt.Errorf("the login shell did not run the command: %s", cmp.Or(strings.TrimSpace(stderr), "it exited without a message"))
}

// copyOutput copies until the output ends. Whether it was complete is for the shell's Wait to say.
func copyOutput(to io.Writer, from io.Reader) error {
	output := &errorReader{Reader: from}
	switch _, err := io.Copy(to, output); {
	case err == nil || output.err != nil:
		return nil
	case errors.Is(err, syscall.EPIPE): // as in "| head"
		return &cmderr.StatusError{Status: 128 + int(syscall.SIGPIPE)}
	default:
		return fmt.Errorf("writing the output: %w", err)
	}
}

// errorReader keeps its read error, which [io.Copy] does not tell from a write error.
type errorReader struct {
	io.Reader
	err error
}

func (r *errorReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	if err != io.EOF {
		r.err = err
	}
	return n, err
}

// maxHeld is more than a command can write before its mark arrives, in bytes.
const maxHeld = 16 << 20

// gate holds back standard error until the command has started: before that, it is part of
// an error message. Writes never fail, so that the command does not stall.
type gate struct {
	mu   sync.Mutex
	held bytes.Buffer
	to   io.Writer
}

func (g *gate) Write(p []byte) (int, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.to != nil {
		_, _ = g.to.Write(p)
	} else if g.held.Len() < maxHeld {
		g.held.Write(p)
	}
	return len(p), nil
}

func (g *gate) open(to io.Writer) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.to = to
	_, _ = g.held.WriteTo(to)
}
