package sshcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/term"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/program/oneoff"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var errEscaped = errors.New("disconnected")

// linger is how long a terminal may stay silent and open after its program has exited. A job
// in the background can keep it open for good.
const linger = time.Second

// interact connects the terminal on standard input to one on the host, which runs the script
// or else a login shell. starting bounds its start.
func interact(ctx, starting context.Context, in *invocation.Invocation, start starter, script sh.Script) error {
	fd := int(in.Stdin.(*os.File).Fd())
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGQUIT) // which would leave the terminal raw
	defer stop()
	resized := watchSize(ctx, fd)
	shell, err := start(starting, &oneoff.Terminal{
		Script: string(script), Type: cmp.Or(in.Config.Getenv("TERM"), "dumb"), Size: sizeOf(fd), Resized: resized,
	})
	if err != nil {
		return err
	}
	defer func() { _ = shell.Close() }()
	before, err := term.MakeRaw(fd)
	if err != nil {
		return fmt.Errorf("setting up the terminal: %w", err)
	}
	defer func() { _ = term.Restore(fd, before) }() // it fails only if the terminal is gone

	ended := make(chan error, 3)
	go func() {
		if _, err := io.Copy(shell.Stdin, &escapes{from: in.Stdin}); errors.Is(err, errEscaped) {
			ended <- errEscaped
		}
	}()
	go func() { _, _ = io.Copy(in.Stderr, shell.Stderr) }()
	screen := &activity{Reader: shell.Stdout}
	go func() {
		err := copyOutput(in.Stdout, screen)
		if err == nil {
			err = shell.Wait()
		}
		ended <- err
	}()
	go func() {
		err := shell.Wait()
		screen.awaitSilence(ctx)
		ended <- err
	}()
	return await(ctx, func() error { return <-ended })
}

// activity is a reader that knows how long it has been waiting for data.
type activity struct {
	io.Reader
	waitingSince atomic.Pointer[time.Time] // nil between reads
}

func (a *activity) Read(p []byte) (int, error) {
	a.waitingSince.Store(new(time.Now()))
	defer a.waitingSince.Store(nil)
	return a.Reader.Read(p)
}

// awaitSilence returns once one read has been waiting for all of [linger], or the context ends.
func (a *activity) awaitSilence(ctx context.Context) {
	for ctx.Err() == nil {
		since := a.waitingSince.Load()
		time.Sleep(linger)
		if since != nil && since == a.waitingSince.Load() {
			return
		}
	}
}

func sizeOf(fd int) oneoff.Size {
	columns, rows, _ := term.GetSize(fd) // 0 if it is unknown, which programs allow for
	return oneoff.Size{Columns: columns, Rows: rows}
}

// watchSize sends the terminal's size whenever it changes, until the context ends.
func watchSize(ctx context.Context, fd int) <-chan oneoff.Size {
	signals, sizes := make(chan os.Signal, 1), make(chan oneoff.Size)
	signal.Notify(signals, syscall.SIGWINCH)
	go func() {
		defer close(sizes)
		defer signal.Stop(signals)
		for ctx.Err() == nil {
			select {
			case <-ctx.Done():
			case <-signals:
				select {
				case <-ctx.Done():
				case sizes <- sizeOf(fd):
				}
			}
		}
	}()
	return sizes
}

// escapes filters keystrokes as ssh(1) does. At the start of a line, "~." ends the input with
// errEscaped, and "~~" is one tilde.
type escapes struct {
	from    io.Reader
	midLine bool
	tilde   bool // one is held back
}

func (e *escapes) Read(p []byte) (int, error) {
	typed := make([]byte, max(len(p)-1, 0)) // leave room for the tilde
	n, err := e.from.Read(typed)
	out := p[:0]
	for _, c := range typed[:n] {
		switch {
		case e.tilde && c == '.':
			return len(out), errEscaped
		case e.tilde && c != '~':
			out = append(out, '~')
		case !e.tilde && !e.midLine && c == '~':
			e.tilde = true
			continue
		}
		out = append(out, c)
		e.tilde, e.midLine = false, c != '\r' && c != '\n'
	}
	return len(out), err
}
