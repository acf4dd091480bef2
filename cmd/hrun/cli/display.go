package cli

import (
	"sync"

	"github.com/hrun-dev/hrun/runner/report"
)

// display is a reporter that leaves the terminal free for prompts: it opens with the first
// event, and again with the first one after a close.
type display struct {
	open   func() reporter
	rename func(hint string) string

	mu  sync.Mutex
	out reporter
}

func (d *display) Report(e report.Event) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.out == nil {
		d.out = d.open()
	}
	e.Hint = d.rename(e.Hint)
	d.out.Report(e)
}

// close returns a [*ReportError] if the report could not be written.
func (d *display) close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	out := d.out
	if out == nil {
		return nil
	}
	d.out = nil
	out.Close()
	return unwritten(out)
}
