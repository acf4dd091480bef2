package output

import (
	"cmp"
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

	prompting sync.Mutex // several hosts may have a question

	mu     sync.Mutex
	out    Reporter
	paused bool
	held   []report.Event // while it is paused
	failed error          // of a reporter that a pause has closed
}

// Opened returns a display whose reporter is already open, so that Close always closes it.
func Opened(out Reporter, withName func(hint string) string) *Display {
	return &Display{Open: func() Reporter { return out }, WithName: withName, out: out}
}

// Report implements [report.Reporter].
func (d *Display) Report(e report.Event) {
	d.mu.Lock()
	defer d.mu.Unlock()
	e.Hint = d.WithName(e.Hint)
	if d.Observe != nil {
		d.Observe(e)
	}
	if d.Also != nil {
		d.Also.Report(e) // first, since a terminal may block
	}
	switch {
	case !d.paused:
		d.show(e)
	case e.Kind != report.Progress:
		d.held = append(d.held, e)
	}
}

func (d *Display) show(e report.Event) {
	if d.out == nil {
		d.out = d.Open()
	}
	d.out.Report(e)
}

// Pause frees the terminal for a prompt while other hosts go on. Their results are shown afterwards.
func (d *Display) Pause(prompt func()) {
	d.prompting.Lock()
	defer d.prompting.Unlock()
	d.mu.Lock()
	d.paused, d.failed = true, d.close()
	d.mu.Unlock()
	defer func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		for _, e := range d.held {
			d.show(e)
		}
		d.paused, d.held = false, nil
	}()
	prompt()
}

// Close returns a [*cmderr.ReportError] if the report could not be written.
func (d *Display) Close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.close()
}

func (d *Display) close() error {
	out, err := d.out, d.failed
	d.out, d.failed = nil, nil
	if out == nil {
		return err
	}
	out.Close()
	return cmp.Or(err, WriteError(out))
}
