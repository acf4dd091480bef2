package cli

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/hrun-dev/hrun/internal/input"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// passwords come from the command line and apply to all hosts. Either may be empty.
type passwords struct{ login, become inventory.Password }

// passwords prompts for or reads the passwords that the flags request.
func (f *connectionFlags) passwords(ctx context.Context, p *Program) (got passwords, err error) {
	if f.askPass {
		if got.login, err = p.ask(ctx, "login password: "); err != nil {
			return got, err
		}
	}
	if f.askBecomePass {
		question := "sudo password: "
		if f.askPass {
			question = "sudo password (empty: the login password): "
		}
		if got.become, err = p.ask(ctx, question); err != nil {
			return got, err
		}
		if got.become == "" {
			got.become = got.login
		}
	}
	if f.becomePasswordFile != "" {
		if got.become, err = passwordIn(ctx, f.becomePasswordFile); err != nil {
			return got, usagef("--become-password-file: %w", err)
		}
	}
	p.mask(got.secrets)
	return got, nil
}

func (p passwords) secrets() []sh.Secret {
	return []sh.Secret{sh.NewSecret(string(p.login)), sh.NewSecret(string(p.become))}
}

// ask reads a password from the terminal, or line by line from a pipe.
func (p *Program) ask(ctx context.Context, question string) (inventory.Password, error) {
	if p.onTerminal() {
		return p.hidden(ctx, int(p.Stdin.(*os.File).Fd()), question)
	}
	if p.lines == nil {
		p.lines = bufio.NewReader(p.Stdin)
	}
	line, err := input.Line(ctx, p.lines, "the standard input", input.Secret)
	if err != nil {
		return "", fmt.Errorf("reading the %s from standard input: %w", strings.TrimSuffix(question, ": "), err)
	}
	if input.IsUTF16(line) && len(line)%2 == 1 { // the rest of the line feed
		line = bytes.TrimSuffix(line, []byte{0})
	}
	return inventory.Password(bytes.TrimSuffix(input.Value(line), []byte("\r"))), nil
}

// onTerminal reports whether stdin is a terminal.
func (p *Program) onTerminal() bool {
	f, ok := p.Stdin.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// hidden prompts without echo. If the context ends, it restores the terminal and
// abandons the read.
func (p *Program) hidden(ctx context.Context, fd int, question string) (inventory.Password, error) {
	before, err := term.GetState(fd)
	if err != nil {
		return "", fmt.Errorf("asking for a password: %w", err)
	}
	type answer struct {
		password []byte
		err      error
	}
	_, _ = fmt.Fprint(p.Stderr, question)
	answers := make(chan answer, 1)
	go func() {
		password, err := term.ReadPassword(fd)
		answers <- answer{password, err}
	}()
	defer func() { _, _ = fmt.Fprintln(p.Stderr) }()
	select {
	case <-ctx.Done():
		return "", errors.Join(context.Cause(ctx), term.Restore(fd, before))
	case a := <-answers:
		return inventory.Password(a.password), a.err
	}
}
