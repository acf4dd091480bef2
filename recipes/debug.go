package recipes

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Debug prints a message among the host's results, once, with secrets masked. Use it
// instead of fmt.Println: a role is called several times, and also for hosts outside
// the run's limit.
func (h *Host) Debug(format string, args ...any) {
	m := Message{Name: "debug", Text: fmt.Sprintf(format, args...)}
	h.messages++
	if h.messages > 1 {
		m.Name = fmt.Sprint("debug ", h.messages)
	}
	h.add(Work{Task: m, debug: true, caller: program.CallSite()})
}

// Message is a task that changes nothing and prints a text. A [Deferred] task can return
// it to show a value from a host; roles use [Host.Debug].
type Message struct {
	Name string // unique among the tasks of the host
	Text string // printed on one line
}

var _ tasks.Sampler = Message{}

func (m Message) String() string { return m.Name }

// Probe does nothing.
func (Message) Probe() sh.Script { return ":" }

// Plan returns the text, without steps.
func (m Message) Plan(string) (tasks.Change, error) {
	return tasks.Change{Found: strings.ReplaceAll(strings.TrimRight(m.Text, "\n"), "\n", " | ")}, nil
}

// Sample returns the probe's empty output.
func (Message) Sample() (before, after string) { return "", "" }
