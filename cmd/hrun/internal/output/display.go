package output

import (
	"sync"

	"github.com/hrun-dev/hrun/runner/report"
)

// Display is a reporter that leaves the terminal free for prompts: it opens with the first
// event, and again with the first one after a close.
type Display struct {
	Open     func() Reporter
	WithName func(hint string) string // puts the program's name into a hint
	Also     report.Reporter          // gets every event too; may be nil
	Observe  func(report.Event)       // likewise

	mu  sync.Mutex
	out Reporter
}

// Opened returns a display whose reporter is already open, so that Close always closes it.
func Opened(out Reporter, withName func(hint string) string) *Display {
	return &Display{Open: func() Reporter { return out }, WithName: withName, out: out}
}

// Report implements [report.Reporter].
func (d *Display) Report(e report.Event) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.out == nil {
		d.out = d.Open()
	}
	e.Hint = d.WithName(e.Hint)
	if d.Observe != nil {
		d.Observe(e)
	}
	if d.Also != nil {
		d.Also.Report(e) // first, since a terminal may block
	}
	d.out.Report(e)
}

// Close returns a [*cmderr.ReportError] if the report could not be written.
func (d *Display) Close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	out := d.out
	if out == nil {
		return nil
	}
	d.out = nil
	out.Close()
	return WriteError(out)
}
