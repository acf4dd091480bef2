package console

import (
	"context"
	"os"
	"strings"

	"github.com/hrun-dev/hrun/runner/report/human"
)

// Showing notes the report that is on the screen, so that a question of ssh can interrupt it.
func (c *Console) Showing(r *human.Reporter) *human.Reporter {
	c.shown.Store(r)
	return r
}

func (c *Console) interrupt(prompt func()) {
	if r := c.shown.Load(); r != nil {
		r.Pause(prompt)
	} else {
		prompt()
	}
}

// SSHNotice shows a request of the system's ssh.
func (c *Console) SSHNotice(text string) {
	c.interrupt(func() { _ = c.Note("%s", text) })
}

// SSHPrompt returns the function that asks the questions of the system's ssh, or nil if there is no terminal.
// Like ssh, it uses the terminal even if stdin is redirected.
func (c *Console) SSHPrompt() func(ctx context.Context, question string, echo bool) (string, error) {
	terminal, err := os.Open("/dev/tty")
	if err != nil {
		return nil
	}
	_ = terminal.Close()
	return c.askForSSH
}

func (c *Console) askForSSH(ctx context.Context, question string, echo bool) (answer string, err error) {
	terminal, err := os.OpenFile("/dev/tty", os.O_RDWR, 0)
	if err != nil {
		return "", err
	}
	defer terminal.Close()
	direct := &Console{Stdin: terminal, Stderr: terminal}
	ask := direct.AskVariable
	if echo {
		ask = direct.AskLine
	}
	c.interrupt(func() { answer, err = ask(ctx, strings.TrimRight(human.Clean(question), " ")+" ") })
	return answer, err
}
