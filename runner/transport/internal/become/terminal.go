package become

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// loginShell starts the user's shell. A container may not say which that is.
const loginShell = `exec "${SHELL:-$(command -v bash || echo sh)}" -l`

// OnTerminal runs a script, or else a login shell, as the user that b names. start must give
// it a terminal. If sudo asks for the password and b has it, it is typed once, and any other
// prompt ends up in the error. Without a password, prompts are left to the person at the terminal.
func OnTerminal(ctx context.Context, b inventory.Become, script string, start Start) (*transport.Shell, error) {
	if !b.Enabled {
		return start(ctx, []string{"sh", "-c", cmp.Or(script, loginShell)})
	}
	s, err := newAttempt(b, false)
	if err != nil {
		return nil, err
	}
	if s.method != "" || !typable(s.password) {
		s.password = ""
	}
	shell, err := start(ctx, s.terminalWords(script))
	if err != nil || s.password == "" {
		return shell, err
	}
	answered := make(chan error, 1)
	out := bufio.NewReader(shell.Stdout)
	var seen sighting
	go func() { answered <- s.typePassword(shell.Stdin, out, &seen) }()
	select {
	case err = <-answered:
	case <-ctx.Done():
		err = s.late(asking, context.Cause(ctx))
		if text, _ := seen.text.Load().(string); strings.TrimSpace(text) != "" {
			text = strings.ReplaceAll(text, s.password, secret.Placeholder) // the terminal may have echoed it
			err = fmt.Errorf("%w; it printed %q", err, strings.TrimSpace(text))
		}
	}
	if err != nil {
		kill(ctx, start, int(seen.pid.Load()))
		_ = shell.Close()
		return nil, err
	}
	shell.Stdout = out
	return shell, nil
}

// sighting is what [attempt.typePassword] has read so far.
type sighting struct {
	text atomic.Value // a string: what has followed the prompt
	pid  atomic.Int64 // of sudo, while that is running
}

// typable reports whether a terminal would pass the password on unchanged.
func typable(password string) bool {
	return !strings.ContainsFunc(password, func(r rune) bool { return r < ' ' && r != '\t' || r == 0x7f })
}

// terminalWords returns the command. Like [attempt.words], it needs no other program if the
// login user is the right one.
func (s *attempt) terminalWords(script string) []string {
	run, how := cmp.Or(script, "cd 2>/dev/null; "+loginShell), []string(nil)
	if s.password != "" {
		run, how = s.mark(ready)+"; "+run, []string{"-p", s.prompt()}
	}
	var args []string
	switch {
	case s.method != "su":
		args = slices.Concat(how, interactive(s.flags), []string{"-u", s.user, "--", "sh", "-c", run})
	case script == "": // with -c, su would take the terminal away, and job control with it
		args = slices.Concat(s.flags, []string{"-", s.user})
	default:
		args = slices.Concat(s.flags, []string{s.user, "-c", run})
	}
	choose := "if " + s.same() + `; then exec sh -c "$2"; fi; shift 2; `
	if s.password != "" {
		choose += s.announce() + "; "
	}
	return slices.Concat([]string{"sh", "-c", choose + `exec "$@"`, "sh", s.user, run}, s.exe, args)
}

// typePassword reads the terminal up to the mark of the other user's shell, and answers
// sudo's first prompt. A second one means that the password was wrong.
func (s *attempt) typePassword(keyboard io.Writer, screen *bufio.Reader, seen *sighting) error {
	var said strings.Builder
	prompt, mark, asked := s.prompt(), s.prefix()+string(ready), false
	for said.Len() < maxNoise {
		seen.text.Store(said.String())
		c, err := screen.ReadByte()
		if err != nil {
			seen.pid.Store(0)
			break
		}
		said.WriteByte(c)
		switch text := said.String(); {
		case c == '\n' && strings.HasSuffix(strings.TrimSpace(text), mark):
			return nil
		case c == '\n':
			if before, pid, _ := s.cutStart(text); pid != 0 {
				seen.pid.Store(int64(pid))
				said.Reset()
				said.WriteString(before)
			}
		case !strings.HasSuffix(text, prompt):
		case asked:
			return s.refused(transport.PasswordWrong, "")
		default:
			asked = true
			said.Reset()
			if _, err := io.WriteString(keyboard, s.password+"\n"); err != nil {
				return errors.Join(s.refused(transport.BecomeFailed, ""), err)
			}
		}
	}
	text := strings.ReplaceAll(said.String(), "\r", "")
	why := classify(text)
	if asked && why != transport.PasswordWrong && !s.failedAfterAuthentication(text) {
		return s.wrong(presumption(s.name(), strings.ReplaceAll(text, s.password, secret.Placeholder)), "")
	}
	return s.refused(why, text)
}
