// Package event delivers the events of a run to the program that started it: masked,
// one at a time, and without letting that program's code crash or hang the run.
//
// The subpackage mask does the masking. Both may import runner/report and fault, but not session.
package event

import (
	"cmp"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/event/mask"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
)

// Emitter sends events to a reporter. It is safe for concurrent use.
type Emitter struct {
	Reporter report.Reporter // nil discards the events
	Audience fault.Audience  // of the hints
	Mask     mask.Mask
	Callback Callback // calls the reporter

	// Accepted reports whether a host, or for "" the whole inventory, accepts a warning. It may be nil.
	Accepted func(host string, name warning.Name) bool
	// Refused reports whether a warning is an error too; see [Emitter.Refusal]. It may be nil.
	Refused func(warning.Name) bool

	warned  sync.Map
	refusal atomic.Pointer[doubtError]
}

// Emit adds the time, masks secrets and reports the event.
func (em *Emitter) Emit(e report.Event) {
	if em.Reporter == nil {
		return
	}
	e.Time = time.Now()
	if panicked, ok := errors.AsType[*fault.PanicError](e.Err); ok {
		e.Stderr = cmp.Or(program.RecipeFrames(panicked.Stack), panicked.Stack)
	}
	em.Mask.Event(&e)
	n := ordinary
	switch e.Kind {
	case report.Progress:
		n = optional
	case report.Done:
		n = essential
	}
	em.Callback.call(n, func() { em.Reporter.Report(e) })
}

// Progress says what a host is doing. An empty activity means that it is idle.
func (em *Emitter) Progress(stage, host, activity, line string) {
	em.Emit(report.Event{Kind: report.Progress, Stage: stage, Host: host, Task: activity, Line: line})
}

// Warn reports each warning once per run: a play may be built several times, and
// many hosts may find the same problem.
func (em *Emitter) Warn(warnings ...string) {
	for _, w := range warnings {
		em.WarnOf("", w)
	}
}

// WarnOf is like Warn for a warning about one host, which only that host has to accept.
func (em *Emitter) WarnOf(host, joined string) {
	for _, labeled := range warning.Separate(joined) {
		text, name := warning.Split(labeled)
		if name != "" && em.Accepted != nil && em.Accepted(host, name) {
			continue
		}
		if em.Refused != nil && em.Refused(name) {
			em.refusal.CompareAndSwap(nil, &doubtError{name: name, text: text})
		}
		if _, sent := em.warned.LoadOrStore(text, true); !sent {
			em.Emit(report.Event{Kind: report.Warning, Warning: text, WarningName: string(name)})
		}
	}
}

// Refusal returns the first warning that is an error too, or nil. It is not masked.
func (em *Emitter) Refusal() error {
	first := em.refusal.Load()
	if first == nil {
		return nil
	}
	return first
}

// Hint says what the audience can do about err; it may be empty.
func (em *Emitter) Hint(err error) string { return fault.Hint(err, em.Audience) }

// Err returns why events were dropped or could not be masked, or nil.
func (em *Emitter) Err() error { return errors.Join(em.Mask.Err(), em.Callback.Err(&em.Mask)) }
