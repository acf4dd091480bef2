package sshx

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/program/oneoff"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/internal/become"
)

// Session starts a [oneoff.Session].
func (c *conn) Session(ctx context.Context, s oneoff.Session) (*transport.Shell, error) {
	if s.Become && s.Terminal == nil {
		return c.Shell(ctx)
	}
	b := c.become
	if contact := c.client.contact; contact.sudoPassword && !contact.hostKey.Trusted() {
		// As in a run, a new host is refused if it asks for the password, and recorded otherwise.
		shell, err := c.Shell(ctx)
		if err != nil {
			return nil, err
		}
		_ = shell.Close()
		b.Password = ""
	}
	if !s.Become {
		b = inventory.Become{}
	}
	switch {
	case s.Terminal == nil:
		return c.client.start(ctx, []string{"sh"})
	case s.Terminal.Script == "" && !b.Enabled:
		return c.client.terminal(ctx, *s.Terminal, nil)
	}
	return become.OnTerminal(ctx, b, s.Terminal.Script, func(ctx context.Context, words []string) (*transport.Shell, error) {
		return c.client.terminal(ctx, *s.Terminal, words)
	})
}

// terminal runs a command on a pseudo-terminal, or the login shell if there are no words.
// RFC 4254, section 6 describes the requests.
func (c *client) terminal(ctx context.Context, t oneoff.Terminal, words []string) (*transport.Shell, error) {
	channel, exit, err := c.session(ctx)
	if err != nil {
		return nil, err
	}
	abandon := func() error {
		exit.abandon()
		_ = channel.Close() // it fails only if it is closed already
		return nil
	}
	started := make(chan error, 1)
	go func() { started <- c.requestTerminal(channel, t, words) }()
	select {
	case err = <-started:
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	if err != nil {
		_ = abandon()
		return nil, fmt.Errorf("start a terminal: %w", err)
	}
	go func() {
		for size := range t.Resized {
			_, _ = channel.SendRequest("window-change", false, windowSize(size)) // Wait reports a broken connection
		}
	}()
	return &transport.Shell{
		Stdin: stdin{channel}, Stdout: channel, Stderr: channel.Stderr(),
		Wait: func() error { return exit.wait(c.host.Name) }, Close: abandon,
	}, nil
}

func (c *client) requestTerminal(channel ssh.Channel, t oneoff.Terminal, words []string) error {
	text := func(s string) []byte { return ssh.Marshal(struct{ Text string }{s}) }
	request := func(name string, payload []byte, refusal string) error {
		ok, err := channel.SendRequest(name, true, payload)
		if err == nil && !ok {
			err = errors.New(refusal)
		}
		return err
	}
	modes := string([]byte{ssh.IUTF8, 0, 0, 0, 1, 0}) // so that Backspace erases a whole character
	err := request("pty-req", slices.Concat(text(t.Type), windowSize(t.Size), text(modes)),
		"the host refuses one; check PermitTTY in its sshd_config, and the options of the key or certificate")
	if err != nil {
		return err
	}
	if c.contact.forwards() {
		_, _ = channel.SendRequest("auth-agent-req@openssh.com", false, nil)
	}
	for _, variable := range c.contact.settings.Environment() { // a person wants their locale, too
		name, value, _ := strings.Cut(variable, "=")
		_, _ = channel.SendRequest("env", false, slices.Concat(text(name), text(value)))
	}
	if words == nil {
		return request("shell", nil, "the host refuses to start a shell")
	}
	escaped := make([]string, len(words))
	for i, w := range words {
		escaped[i] = strings.ReplaceAll(w, "'", `'\''`)
	}
	return request("exec", text(quote(escaped)), "the host refuses to run a command")
}

func windowSize(s oneoff.Size) []byte {
	return ssh.Marshal(struct{ Columns, Rows, Width, Height uint32 }{Columns: uint32(s.Columns), Rows: uint32(s.Rows)})
}
