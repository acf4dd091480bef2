package become

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/runner/transport"
)

// errTerminal says that the program only works on a terminal.
var errTerminal = errors.New("a terminal is needed")

// attended answers the program until the shell is ready, it refuses or the context ends.
func (s *attempt) attended(ctx context.Context, inner *transport.Shell) (*transport.Shell, error) {
	stderr := newPump(inner.Stderr)
	abandon := func() error {
		stderr.stop()
		return inner.Close()
	}
	fail := func(err error) (*transport.Shell, error) {
		_ = abandon()
		go func() { _ = inner.Wait() }()
		return nil, err
	}
	stdout := &markReader{from: inner.Stdout, prefix: []byte(s.prefix())}
	talk := &conversation{attempt: s, stdin: inner.Stdin}
	settled := make(chan struct{})
	go func() {
		defer close(settled)
		talk.run(stdout, stderr)
	}()
	select {
	case <-settled:
	case <-ctx.Done():
		return fail(s.late(stdout.stage(), context.Cause(ctx)))
	}
	said, at := talk.said, stdout.stage()
	if talk.asked == 1 && !s.withheld && s.password != "" && at == asking && classify(said) == transport.PasswordWrong {
		s.noteWrong()
	}
	switch {
	case talk.asked > 0 && s.withheld:
		return fail(ErrAsked)
	case talk.asked > 0 && s.password == "":
		return fail(s.refused(transport.PasswordNeeded, said))
	case s.typed() && at == ready && talk.asked == 0: // the typist would take a line of the program
		return fail(s.refused(transport.BecomeFailed, "it has not asked for the password that it needed before"))
	case s.method != "" && s.password != "" && !s.terminal && at == asking && classify(said) == transport.PasswordNeeded,
		s.lacksTerminal(at, said):
		return fail(errTerminal)
	}
	return &transport.Shell{
		Stdin:  inner.Stdin,
		Stdout: stdout,
		Stderr: io.MultiReader(strings.NewReader(said), stderr),
		Wait: func() error {
			end := inner.Wait()
			if talk.asked > 1 && at != ready {
				return s.refused(transport.PasswordWrong, said)
			}
			return s.refusal(end, stdout.stage(), said)
		},
		Close: abandon,
	}, nil
}

// late returns an error that names the step that timed out.
func (s *attempt) late(at stage, why error) error {
	if at == asking {
		return fmt.Errorf("cannot become %s: %s does not answer: %w", s.user, s.name(), why)
	}
	return fmt.Errorf("cannot become %s: the login user's shell runs no command: %w", s.user, why)
}

// conversation is the exchange with the method's program.
type conversation struct {
	*attempt
	stdin io.WriteCloser

	said  string // what else was on standard error so far
	begun bool   // the program has started, as standard error tells
	asked int    // how often it has prompted
}

// foreignPrompt matches the prompts of su and doas, which cannot be chosen: an unfinished
// line that mentions a password.
var foreignPrompt = lazyregexp.New(`(?i)[^\n]*password[^\n]*: ?$`)

// run answers the program until the shell is ready or the output ends. It sends the
// password only after a prompt, and only once. If none is needed (cached credentials,
// NOPASSWD), none is sent, so a shell never reads it as a command. A second prompt
// means that the password was wrong.
func (c *conversation) run(stdout *markReader, stderr *pump) {
	if _, err := io.WriteString(c.stdin, c.question()); err != nil {
		return // the end of the output says why
	}
	c.listen(stdout, stderr)
}

// listen is [conversation.run] after the question.
func (c *conversation) listen(stdout *markReader, stderr *pump) {
	settled, prompts := make(chan struct{}), make(chan struct{}, 2)
	go func() {
		defer close(settled)
		stdout.await(func(held []byte) []byte { // the su of BusyBox prompts here
			at := foreignPrompt().FindIndex(held)
			if at == nil || c.method != "su" {
				return held
			}
			select {
			case prompts <- struct{}{}:
			default: // a third one changes nothing
			}
			return held[:at[0]]
		})
	}()
	for chunks := stderr.chunks; chunks != nil || settled != nil; {
		n := 0
		select {
		case <-settled:
			settled = nil // the reason for a refusal may still be on its way
		case <-prompts:
			n = 1
		case chunk, more := <-chunks:
			if !more {
				chunks = nil
			}
			n = c.hear(string(chunk))
		}
		if stdout.settled() {
			n = 0
		}
		for range n {
			if c.asked++; c.withheld || c.password == "" {
				return
			}
			c.answer()
		}
		if settled == nil && stdout.settled() && (c.method == "" || c.begun || !stdout.needed()) {
			return
		}
	}
}

// hear adds to what was said, and returns how many prompts it has taken out.
func (c *conversation) hear(chunk string) (prompts int) {
	c.said += chunk
	if c.method == "" {
		prompts = strings.Count(c.said, c.prompt())
		c.said = strings.ReplaceAll(c.said, c.prompt(), "")
	} else if before, after, found := strings.Cut(c.said, c.prefix()+string(asking)+"\n"); found {
		c.said, c.begun = before+after, true
		chunk = after
	}
	if c.begun && chunk != "" {
		if at := foreignPrompt().FindStringIndex(c.said); at != nil {
			c.said, prompts = c.said[:at[0]], 1
		}
	}
	if c.typed() { // in case it echoes
		c.said = strings.ReplaceAll(c.said, c.password+"\r\n", "")
	}
	if len(c.said) > 2*maxNoise {
		c.said = c.said[len(c.said)-maxNoise:]
	}
	return prompts
}

// answer answers the latest prompt. A write that fails needs no care here: the program has
// gone, and the end of its output says so.
func (c *conversation) answer() {
	if c.asked == 1 {
		_, _ = io.WriteString(c.stdin, c.password+"\n")
		return
	}
	c.noteWrong()
	_ = c.stdin.Close()
}
