package local

import (
	"context"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"sync"
	"syscall"

	"github.com/creack/pty"

	"github.com/hrun-dev/hrun/internal/program/oneoff"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/internal/become"
)

// Session starts a [oneoff.Session]. A terminal does not end with the connection.
func (c *conn) Session(ctx context.Context, s oneoff.Session) (*transport.Shell, error) {
	b := c.become
	if !s.Become {
		b = inventory.Become{}
	}
	if s.Terminal == nil {
		return c.shellAs(ctx, b)
	}
	if c.options.Withheld != nil {
		b.Password = ""
	}
	return become.OnTerminal(ctx, b, s.Terminal.Script, func(_ context.Context, words []string) (*transport.Shell, error) {
		return startOnTerminal(c.command(words, s.Terminal), *s.Terminal)
	})
}

// startOnTerminal starts a command in a new session, on a pseudo-terminal of its own.
func startOnTerminal(cmd *exec.Cmd, t oneoff.Terminal) (*transport.Shell, error) {
	catchIgnored()
	window := func(s oneoff.Size) *pty.Winsize { return &pty.Winsize{Cols: uint16(s.Columns), Rows: uint16(s.Rows)} }
	control, err := pty.StartWithSize(cmd, window(t.Size))
	if err != nil {
		return nil, fmt.Errorf("local: %w", err)
	}
	go func() {
		for size := range t.Resized {
			_ = pty.Setsize(control, window(size)) // it fails once the terminal is closed
		}
	}()
	wait := sync.OnceValue(func() error {
		state, err := cmd.Process.Wait()
		if err != nil {
			return fmt.Errorf("local: %w", err)
		}
		return exitError(state)
	})
	return &transport.Shell{
		Stdin: control, Stdout: screen{control}, Stderr: strings.NewReader(""), Wait: wait,
		Close: func() error {
			_ = cmd.Process.Signal(syscall.SIGHUP) // a pending read may keep the terminal open
			go func() { _ = wait() }()
			return control.Close()
		},
	}, nil
}

// screen is the output of a terminal. Linux reports its end as EIO.
type screen struct{ io.Reader }

func (s screen) Read(p []byte) (int, error) {
	n, err := s.Reader.Read(p)
	if err != nil {
		err = io.EOF
	}
	return n, err
}
