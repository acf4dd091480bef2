package become

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/hrun-dev/hrun/runner/transport"
)

// attended answers sudo until the shell is ready, sudo refuses or the context ends.
func (s *sudo) attended(ctx context.Context, inner *transport.Shell) (*transport.Shell, error) {
	stderr := newPump(inner.Stderr)
	abandon := func() error {
		stderr.stop()
		return inner.Close()
	}
	stdout := &markReader{from: inner.Stdout, prefix: []byte(s.prefix())}
	settled := make(chan outcome, 1)
	go func() { settled <- s.converse(inner.Stdin, stdout, stderr) }()
	var end outcome
	select {
	case end = <-settled:
	case <-ctx.Done():
		_ = abandon()
		go func() { _ = inner.Wait() }()
		return nil, s.late(stdout.stage(), context.Cause(ctx))
	}
	if end.withheld {
		_ = abandon()
		go func() { _ = inner.Wait() }()
		return nil, ErrAsked
	}
	return &transport.Shell{
		Stdin:  inner.Stdin,
		Stdout: stdout,
		Stderr: io.MultiReader(strings.NewReader(end.said), stderr),
		Wait: func() error {
			if end.wrong {
				_ = inner.Wait()
				return &transport.BecomeError{User: s.user, Reason: transport.PasswordWrong, Stderr: end.said}
			}
			return s.refusal(inner.Wait(), stdout.stage(), end.said)
		},
		Close: abandon,
	}, nil
}

// late returns an error that names the step that timed out.
func (s *sudo) late(at stage, why error) error {
	if at == asking {
		return fmt.Errorf("cannot become %s: sudo does not answer: %w", s.user, why)
	}
	return fmt.Errorf("cannot become %s: the login user's shell runs no command: %w", s.user, why)
}

// outcome is the result of the exchange with sudo.
type outcome struct {
	said     string // what else was on standard error so far
	wrong    bool   // sudo asked again
	withheld bool   // sudo asked, and must not be answered
}

// converse answers sudo until the shell is ready or the output ends. It sends the
// password only after a prompt, and only once. If sudo needs none (cached credentials,
// NOPASSWD), none is sent, so a shell never reads it as a command. A second prompt
// means that the password was wrong.
func (s *sudo) converse(stdin io.WriteCloser, stdout *markReader, stderr *pump) outcome {
	if _, err := io.WriteString(stdin, s.question()); err != nil {
		return outcome{} // the end of the output says why
	}
	said := ""
	settled := make(chan struct{})
	go func() {
		stdout.await()
		close(settled)
	}()
	chunks, asked := stderr.chunks, 0
	for chunks != nil || settled != nil {
		select {
		case <-settled:
			if stdout.settled() {
				return outcome{said: said}
			}
			settled = nil // sudo's reason may still be on its way
		case chunk, more := <-chunks:
			if !more {
				chunks = nil
				continue
			}
			said += string(chunk)
			for strings.Contains(said, s.prompt()) {
				said = strings.Replace(said, s.prompt(), "", 1)
				if s.withheld {
					return outcome{withheld: true}
				}
				asked++
				s.answer(stdin, asked)
			}
			if len(said) > 2*maxNoise {
				said = said[len(said)-maxNoise:]
			}
		}
	}
	return outcome{said: said, wrong: asked > 1}
}

// answer answers the question that sudo asks for the asked-th time. A write
// that fails needs no care here: sudo has gone, and the end of its output
// says so.
func (s *sudo) answer(stdin io.WriteCloser, asked int) {
	if asked == 1 {
		_, _ = io.WriteString(stdin, s.password+"\n")
		return
	}
	_ = stdin.Close()
}
