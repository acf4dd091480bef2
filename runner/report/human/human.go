// Package human prints a run for people: a line for each task that changed, would
// change, is waiting or failed; then a recap, a block for each distinct error, and the
// verdict. Hosts with the same result share a line. On a terminal, lines fit its width, and a live area shows what each host is
// doing. The layout may change between releases; programs should read JSON instead.
package human

import (
	"io"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// Options control what is shown. The zero value suits a file: no colors and no
// live area.
type Options struct {
	Verbose bool // show ok and skipped tasks, durations and round trips, with a line per host
	Printed bool // with Verbose, also show the command of each task, and what it has printed
	Diff    bool // show every difference in full
	Color   bool // use the terminal's colors
	Tasks   int  // expected number of tasks on all hosts; 0 hides the progress bar

	// Hosts are the hosts of the run. If they are given, names are aligned, a result
	// waits for other hosts to share its line, and a log that has been
	// silent for 30 seconds shows what is still running.
	Hosts []string

	// Size returns the current size of the terminal. Nil means that the writer is
	// not a terminal: there is no live area, and long lines are not broken.
	Size func() (columns, lines int)

	Whole bool // results arrive complete, so there is no progress to show

	// BeforeRecap, if set, is called when the last result is printed and the live area is
	// gone, so that other messages to the terminal can precede the verdict. It must not
	// call the reporter.
	BeforeRecap func()
}

// Reporter prints a run for people. It is safe for concurrent use.
type Reporter struct {
	options Options
	styles  styles
	width   int // of the host column
	stop    func()

	mu      sync.Mutex
	screen  screen
	live    live
	stage   string    // of the last heading
	printed time.Time // when the log last grew
	begun   bool      // something was printed
	urgent  bool      // the process may exit at any moment, so nothing is held back
	ended   bool

	// Not printed yet.
	parts       reporttext.Parts
	waiting     []waiting
	folder      folder
	met         []report.Event // new host keys
	answers     answers
	problems    reporttext.Problems
	unannounced []unannounced
	notes       reporttext.Notes
	unlisted    unlisted

	// Already printed.
	handlers   possibleHandlers
	warnings   reporttext.Warnings
	repeats    int                          // of warnings, for other places; those are left out
	blocks     map[reporttext.Digest]string // diffs and script output, with the first host of each
	acceptable bool                         // a warning had a name
}

const (
	refresh   = 200 * time.Millisecond // between frames of the live area
	suspense  = 5 * time.Second        // how long the cause of a failure waits for the end of the run
	heartbeat = 30 * time.Second       // the longest silence in a log
)

// New returns a reporter that writes to w. Close it when the run is over.
func New(w io.Writer, o Options) *Reporter {
	stopped := make(chan struct{})
	r := &Reporter{
		options: o, styles: newStyles(o.Color), width: hostColumn(o), screen: screen{w: w},
		stop: sync.OnceFunc(func() { close(stopped) }), printed: time.Now(), blocks: map[reporttext.Digest]string{},
		problems: reporttext.Problems{Verbose: o.Verbose, Diff: o.Diff},
	}
	r.live = newLive(r.styles, r.width, o.Tasks)
	if !o.Whole && (o.Size != nil || len(o.Hosts) > 0) {
		r.live.started = time.Now()
		go r.tick(stopped)
	}
	return r
}

// Report prints the event. A warning appears at once. A failure is explained at the end, and
// also briefly in between if the run goes on for long.
func (r *Reporter) Report(e report.Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	e, complete := r.parts.Join(e)
	if !complete || e.Kind == report.Skip && !r.options.Verbose || r.meet(e) {
		return
	}
	e.Stage = reporttext.Heading(e)
	text := ""
	if e.Kind == report.Done || e.Kind == report.Task && e.Stage != r.live.reported {
		text = r.flush()
	}
	r.live.note(e)
	r.notes.Add(e)
	repeats := false
	if !r.options.Verbose {
		repeats = r.handlers.add(e)
	}
	e = withCondition(e)
	text += r.release(e)
	switch {
	case repeats:
	case r.hold(e):
	case e.Kind == report.Task:
		r.record(e)
		text += r.task(e)
	case e.Kind == report.Skip:
		text += r.task(e)
	case e.Kind == report.Host && e.Err != nil:
		r.record(e)
		if !r.options.Whole {
			text += r.task(hostRow(e))
		}
	case e.Kind == report.Warning:
		text += r.warn(e)
	case e.Kind == report.Done:
		r.end(text)
		if r.options.BeforeRecap != nil {
			r.options.BeforeRecap()
		}
		text = r.sections(r.repeatedWarnings()+r.howToAccept(), r.slowest(e.Summary), r.recap(e.Summary), r.explanations(), r.remarks(e.Summary), r.conclusion(e.Summary))
	}
	if r.urgent && !r.ended {
		text += r.announce(time.Now())
	}
	if text != "" {
		r.print(text)
	}
}

// Note prints a remark about the run itself, after all results so far.
func (r *Reporter) Note(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.print(r.flush() + r.paragraph("", "  ", r.styles.wait, reporttext.Line(text)))
}

// Interrupt prints the results that are waiting to share a line, and makes later ones
// appear at once. Call it when the process may exit before Close.
func (r *Reporter) Interrupt() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.urgent = true
	r.print(r.flush() + r.announce(time.Now()))
}

// Close prints any remaining results and errors, and removes the live area.
func (r *Reporter) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.end(r.flush())
	r.print(r.sections(r.explanations()))
}

// end prints the last results, and removes the live area.
func (r *Reporter) end(text string) {
	r.ended = true
	r.stop()
	r.print(text)
}

// sections puts an empty line before each text, unless it is empty or starts the output.
func (r *Reporter) sections(texts ...string) (all string) {
	for _, text := range texts {
		if text != "" && (r.begun || all != "") {
			all += "\n"
		}
		all += text
	}
	return all
}

// Err returns the first write error.
func (r *Reporter) Err() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.screen.err
}

// flush returns all lines that were held back.
func (r *Reporter) flush() string {
	return r.releaseAll() + r.rows(r.folder.takeAll()) + r.answered()
}

// print adds text to the log and redraws the live area.
func (r *Reporter) print(text string) {
	text = r.introduce() + text
	if text != "" {
		r.begun, r.printed = true, time.Now()
	}
	r.screen.print(text, r.frame())
}

func (r *Reporter) tick(stopped <-chan struct{}) {
	t := time.NewTicker(refresh)
	defer t.Stop()
	for {
		select {
		case <-stopped:
			return
		case <-t.C:
			r.update()
		}
	}
}

// update prints what has become due without an event.
func (r *Reporter) update() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ended {
		return
	}
	now := time.Now()
	text := r.releaseDue(now)
	if !r.previewsAll() {
		text += r.rows(r.folder.takeDue(now))
	}
	text += r.announce(now.Add(-suspense))
	if text == "" && r.columns() == 0 && now.Sub(r.printed) >= heartbeat && len(r.live.running) > 0 {
		text = r.flush() + r.heading(r.live.stage) + r.live.stillRunning(now)
	}
	r.print(text)
}

func (r *Reporter) frame() []string {
	if r.options.Size == nil || r.options.Whole || r.ended {
		return nil
	}
	columns, rows := r.options.Size()
	r.screen.columns = columns
	frame := r.live.frame(time.Now(), columns, rows)
	if frame == nil {
		return nil
	}
	return append(clip(r.preview(rows-len(frame)-2), columns), frame...)
}

// heading returns the heading of the stage, unless it is the current one.
func (r *Reporter) heading(stage string) string {
	if stage == "" || stage == r.stage {
		return ""
	}
	r.stage = stage
	return r.paragraph("", "", r.styles.strong, reporttext.Line(stage))
}
