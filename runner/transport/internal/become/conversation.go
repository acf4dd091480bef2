package become

import (
	"context"
	"errors"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/runner/internal/connect/password"
	"github.com/hrun-dev/hrun/runner/transport"
)

// conversation is the exchange with the method's program.
type conversation struct {
	*attempt
	inner  *transport.Shell
	stdout *markReader
	stderr *pump

	chunks  <-chan []byte // of stderr; nil after its end
	reading chan struct{} // closed when stdout has settled or ended; nil once that was noticed
	prompts chan struct{} // on stdout

	said  string // what else was on standard error so far
	pid   int    // of the program; 0 until it has started
	noisy bool   // some of standard error has been dropped
}

// foreignPrompt matches the prompts of su and doas, which cannot be chosen: an unfinished
// line that mentions a password.
var foreignPrompt = lazyregexp.New(`(?i)[^\n]*password[^\n]*: ?$`)

// promptFrame matches what is left of a prompt of sudo-rs without the text that hrun has chosen.
var promptFrame = lazyregexp.New(`\[sudo(-rs)?: \] [^\n:]*: ?`)

// converse starts to read the outputs of a command.
func (s *attempt) converse(inner *transport.Shell) *conversation {
	c := &conversation{
		attempt: s, inner: inner,
		stdout: &markReader{from: inner.Stdout, prefix: []byte(s.prefix())}, stderr: newPump(inner.Stderr),
		reading: make(chan struct{}), prompts: make(chan struct{}, 2),
	}
	c.chunks = c.stderr.chunks
	go func(reading chan struct{}) {
		defer close(reading)
		c.stdout.await(c.takePrompt)
	}(c.reading)
	return c
}

// takePrompt takes a prompt out of standard output, where the su of BusyBox writes it.
func (c *conversation) takePrompt(held []byte) []byte {
	at := foreignPrompt().FindIndex(held)
	if at == nil || c.method != "su" {
		return held
	}
	select {
	case c.prompts <- struct{}{}:
	default: // a third one changes nothing
	}
	return held[:at[0]]
}

// say writes to the program. A write that fails needs no care: the program has gone, and the end of
// its output says so.
func (c *conversation) say(ctx context.Context, text string) {
	_ = within(ctx, func() error {
		_, err := io.WriteString(c.inner.Stdin, text)
		return err
	})
}

// await reads until the program prompts, which it reports, the conversation is over or the context ends.
func (c *conversation) await(ctx context.Context) (prompted bool) {
	for !c.over() {
		select {
		case <-ctx.Done():
			return false
		case <-c.reading:
			c.reading = nil
		case <-c.prompts:
			prompted = true
		case chunk, more := <-c.chunks:
			if !more {
				c.chunks = nil
			}
			prompted = c.hear(string(chunk))
			c.limitNoise(ctx)
		}
		if prompted && !c.stdout.settled() {
			return true
		}
	}
	return false
}

// limitNoise keeps only the end of what the login has written to standard error. The shell's own output
// there can overtake its mark on standard output, so it first waits for that, once.
func (c *conversation) limitNoise(ctx context.Context) {
	if len(c.said) <= 2*maxNoise {
		return
	}
	if !c.noisy && c.reading != nil {
		select {
		case <-c.reading:
			c.reading = nil
		case <-time.After(lingering):
		case <-ctx.Done():
		}
	}
	if !c.over() {
		c.noisy = true
		c.said = c.said[len(c.said)-maxNoise:]
	}
}

// over reports whether the shell is ready, or the command has ended and said why.
func (c *conversation) over() bool {
	if c.reading != nil {
		return false
	}
	markIsDue := c.attends() && c.stdout.needed() && c.pid == 0 // the caller must not get it
	return c.chunks == nil || c.stdout.settled() && !markIsDue
}

// hear adds to what was said, and reports whether it has taken out a prompt.
func (c *conversation) hear(chunk string) (prompted bool) {
	c.said += chunk
	if before, pid, after := c.cutStart(c.said); pid != 0 {
		c.said, c.pid = before+after, pid
		chunk = after
	}
	if c.method == "" {
		prompted = strings.Contains(c.said, c.prompt())
		c.said = promptFrame().ReplaceAllString(strings.ReplaceAll(c.said, c.prompt(), ""), "")
	} else if at := foreignPrompt().FindStringIndex(c.said); at != nil && c.pid != 0 && chunk != "" {
		c.said, prompted = c.said[:at[0]], true
	}
	if c.typed() { // in case it echoes
		c.said = strings.ReplaceAll(c.said, c.password+"\r\n", "")
	}
	return prompted
}

// cutStart cuts the line of [attempt.announce] out of a text. The ID is 0 if that is not complete.
func (s *attempt) cutStart(text string) (before string, pid int, after string) {
	before, rest, _ := strings.Cut(text, s.prefix()+started)
	digits, after, complete := strings.Cut(rest, "\n")
	if complete {
		pid, _ = strconv.Atoi(strings.TrimSpace(digits))
	}
	return before, pid, after
}

// outcome judges the password that was sent, after the program has not asked again. Its words can
// only prove that the password was accepted: other programs and PAM stacks refuse in other words.
func (c *conversation) outcome(ctx context.Context) password.Outcome {
	if !c.over() {
		return password.Interrupted
	}
	if c.stdout.stage() == ready || c.failedAfterAuthentication(string(c.stdout.held)+c.said) {
		return password.Accepted
	}
	if classify(c.said) == transport.PasswordWrong {
		return password.Wrong
	}
	end := within(ctx, c.inner.Wait)
	if exit, ok := errors.AsType[*transport.ExitError](end); end == nil || ok && exit.Signal == "" {
		return password.Failed
	}
	return password.Interrupted
}

func (c *conversation) close() error {
	c.stderr.stop()
	return c.inner.Close()
}

// abandon closes a command whose end interests nobody.
func (c *conversation) abandon() {
	_ = c.close()
	go func() { _ = c.inner.Wait() }()
}

// within returns the result of f, or the cause of the context if that ends first.
func within(ctx context.Context, f func() error) error {
	result := make(chan error, 1)
	go func() { result <- f() }()
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
