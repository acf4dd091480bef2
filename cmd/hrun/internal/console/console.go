// Package console is the terminal of one invocation: it prints messages without secrets,
// and prompts.
package console

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/term"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// Console holds the streams of one invocation, and the secrets that it has seen.
type Console struct {
	Name           string // what users type to get hrun's commands
	Stdin          io.Reader
	Stdout, Stderr io.Writer

	Commands []string // those of hrun's that the program has; nil means all

	WarningPrefix, ErrorPrefix string // empty means "warning: ", and the name

	Concluded bool // a report ends with the errors of all hosts, also of those that were only held up

	lines    *bufio.Reader // wraps Stdin, for piped answers
	secrets  secret.Set    // values to mask
	deferred []func()      // print messages when the command ends
	warnings warnings
	shown    atomic.Pointer[human.Reporter]
}

// Note prints a message to stderr.
func (c *Console) Note(format string, args ...any) error {
	_, err := fmt.Fprintf(c.Stderr, "%s: %s\n", c.Name, human.Clean(c.WithName(fmt.Sprintf(format, args...))))
	return err
}

// printError prints a message on standard error, fitted to its terminal. The message
// may quote a host.
func (c *Console) printError(message string) {
	columns := 0
	if file, ok := c.Stderr.(interface{ Fd() uintptr }); ok {
		columns, _, _ = term.GetSize(int(file.Fd())) // 0 unless it is a terminal
	}
	_, _ = fmt.Fprintln(c.Stderr, human.Wrap(message, columns))
}

// PrintList prints one name per line to stdout.
func (c *Console) PrintList(names []string) error {
	_, err := fmt.Fprintln(c.Stdout, human.Clean(strings.Join(names, "\n")))
	return err
}

// Defer postpones a message until the command ends, so that it does not scroll away.
func (c *Console) Defer(print func()) { c.deferred = append(c.deferred, print) }

// Flush prints the deferred messages, and the warnings that still wait for an inventory.
func (c *Console) Flush() {
	c.Accept(nil)
	for _, print := range c.deferred {
		print()
	}
	c.deferred = nil
}

var commandInText = lazyregexp.New(`\bhrun\s(apply|certificate|convert|doc|exec|facts|handlers|init|inventory|log|plan|recipes|secret|ssh|vault)\b`)

// WithName puts the program's name into the commands that a text suggests, if it has them.
func (c *Console) WithName(text string) string {
	if c.Name == "hrun" {
		return text
	}
	var b strings.Builder
	done := 0
	for _, at := range commandInText().FindAllStringIndex(text, -1) {
		end := at[0] + len("hrun")
		has := c.Commands == nil || slices.Contains(c.Commands, text[end+1:at[1]])
		if has && !strings.HasSuffix(text[:end], c.Name) { // a name such as my-hrun is already there
			b.WriteString(text[done:at[0]] + c.Name)
			done = end
		}
	}
	return b.String() + text[done:]
}
