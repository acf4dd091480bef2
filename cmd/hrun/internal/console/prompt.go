package console

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/sys/unix"
	"golang.org/x/term"

	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/inventory"
)

// AskPassword reads a password from the terminal, or line by line from a pipe.
func (c *Console) AskPassword(ctx context.Context, question string) (inventory.Password, error) {
	if c.OnTerminal() {
		return c.readHidden(ctx, int(c.Stdin.(*os.File).Fd()), question)
	}
	if c.lines == nil {
		c.lines = bufio.NewReader(c.Stdin)
	}
	line, err := input.Line(ctx, c.lines, "the standard input", input.Secret)
	if err != nil {
		return "", fmt.Errorf("reading the %s from standard input: %w", strings.TrimSuffix(question, ": "), err)
	}
	if input.IsUTF16(line) && len(line)%2 == 1 { // the rest of the line feed
		line = bytes.TrimSuffix(line, []byte{0})
	}
	return inventory.Password(bytes.TrimSuffix(input.Value(line), []byte("\r"))), nil
}

// Input returns what is left of standard input after the piped answers.
func (c *Console) Input() io.Reader {
	if c.lines != nil {
		return c.lines
	}
	return c.Stdin
}

// HasReadAnswers reports whether a prompt was answered by piped input.
func (c *Console) HasReadAnswers() bool { return c.lines != nil }

// BufferedInput returns how many bytes of [Console.Input] have left Stdin already.
func (c *Console) BufferedInput() int {
	if c.lines == nil {
		return 0
	}
	return c.lines.Buffered()
}

// OnTerminal reports whether stdin is a terminal.
func (c *Console) OnTerminal() bool {
	f, ok := c.Stdin.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// screenOf returns where to print a question whose answer is read from a file descriptor. If that
// is the controlling terminal, so is the result, because stderr may go to a log.
func (c *Console) screenOf(fd int) (screen io.Writer, release func()) {
	_, err := unix.IoctlGetInt(fd, unix.TIOCGPGRP) // it fails for any other file
	if err != nil {
		return c.Stderr, func() {}
	}
	terminal, err := os.OpenFile("/dev/tty", os.O_WRONLY, 0)
	if err != nil {
		return c.Stderr, func() {}
	}
	return terminal, func() { _ = terminal.Close() }
}

// AskPasswordOnTerminal is like [Console.AskPassword], but prefers the controlling terminal, if
// there is one, to stdin.
func (c *Console) AskPasswordOnTerminal(ctx context.Context, question string) (inventory.Password, error) {
	if c.OnTerminal() {
		return c.AskPassword(ctx, question)
	}
	terminal, err := os.OpenFile("/dev/tty", os.O_RDWR, 0)
	if err != nil {
		return c.AskPassword(ctx, question)
	}
	defer terminal.Close()
	return c.readHidden(ctx, int(terminal.Fd()), question)
}

// readHidden prompts without echo. If the context ends, it restores the terminal and
// abandons the read.
func (c *Console) readHidden(ctx context.Context, fd int, question string) (inventory.Password, error) {
	before, err := term.GetState(fd)
	if err == nil {
		err = stopEcho(fd)
	}
	if err != nil {
		return "", fmt.Errorf("asking for a password: %w", err)
	}
	type answer struct {
		password []byte
		err      error
	}
	screen, release := c.screenOf(fd)
	defer release()
	_, _ = fmt.Fprint(screen, question)
	answers := make(chan answer, 1)
	go func() {
		password, err := term.ReadPassword(fd)
		answers <- answer{password, err}
	}()
	defer func() { _, _ = fmt.Fprintln(screen) }()
	select {
	case <-ctx.Done():
		return "", errors.Join(context.Cause(ctx), term.Restore(fd, before))
	case a := <-answers:
		return inventory.Password(a.password), errors.Join(a.err, term.Restore(fd, before))
	}
}

// AskVariable handles an inventory's prompt. It requires a terminal, because prompts come
// in no fixed order that piped input could rely on.
func (c *Console) AskVariable(ctx context.Context, question string) (string, error) {
	if !c.OnTerminal() {
		return "", errors.New("hrun cannot ask without a terminal: " + question)
	}
	answer, err := c.AskPassword(ctx, strings.TrimRight(question, ": ")+": ")
	return string(answer), err
}

// AskPassphrase prompts for an identity's passphrase. Like age(1), it uses the terminal
// even if stdin is redirected.
func (c *Console) AskPassphrase(ctx context.Context, question string) (string, error) {
	if c.OnTerminal() {
		return c.AskVariable(ctx, question)
	}
	terminal, err := os.OpenFile("/dev/tty", os.O_RDWR, 0)
	if err != nil {
		return "", errors.New("hrun cannot ask without a terminal")
	}
	defer terminal.Close()
	answer, err := c.readHidden(ctx, int(terminal.Fd()), question+": ")
	return string(answer), err
}

// Confirm prompts for yes or no. A read error counts as no.
func (c *Console) Confirm(ctx context.Context, question string) (yes bool, err error) {
	answer, _ := c.AskLine(ctx, question)
	answer = strings.ToLower(strings.TrimSpace(answer))
	return answer == "y" || answer == "yes", context.Cause(ctx)
}

// AskLine prompts for a line on the terminal. If the context ends, the read is abandoned.
func (c *Console) AskLine(ctx context.Context, question string) (string, error) {
	screen := c.Stderr
	if keyboard, ok := c.Stdin.(*os.File); ok {
		terminal, release := c.screenOf(int(keyboard.Fd()))
		defer release()
		screen = terminal
	}
	_, _ = fmt.Fprint(screen, question)
	line, err := input.Line(ctx, bufio.NewReader(c.Stdin), "the answer", input.Secret)
	if ctx.Err() != nil {
		_, _ = fmt.Fprintln(screen)
	}
	return string(line), err
}
