package human

import (
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// answer is the result of a command that one or more hosts share.
type answer struct {
	key   reporttext.Digest
	first report.Exec
	hosts []string
}

// answers are the results of a command that wait for other hosts to share them.
type answers struct {
	held  []*answer
	byKey map[reporttext.Digest]*answer
	count int         // of all hosts that have answered
	bytes int         // of the held output
	timer *time.Timer // releases them
}

// mostHeld is how many bytes of output may wait.
const mostHeld = 16 << 20

// Exec prints a command's exit status, or why it was stopped, and then its standard
// output and standard error. A bar before each line sets the host's text apart from hrun's.
// Hosts that give the same answer within a few seconds share it.
func (r *Reporter) Exec(_ time.Time, e report.Exec) {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := &r.answers
	if all.byKey == nil {
		all.byKey = map[reporttext.Digest]*answer{}
	}
	key := reporttext.DigestOf(fmt.Sprint(e.Status, e.Err), e.Stdout, e.Stderr)
	a := all.byKey[key]
	if a == nil {
		a = &answer{key: key, first: e}
		all.held, all.byKey[key], all.bytes = append(all.held, a), a, all.bytes+len(e.Stdout)+len(e.Stderr)
	}
	a.hosts = append(a.hosts, e.Host)
	all.count++
	if all.count >= len(r.options.Hosts) || all.bytes > mostHeld || r.options.Verbose || r.urgent || r.ended {
		r.print(r.answered())
	} else if all.timer == nil {
		all.timer = time.AfterFunc(linger, func() {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.print(r.answered())
		})
	}
}

// answered returns the held answers, and forgets them.
func (r *Reporter) answered() string {
	var b strings.Builder
	for _, a := range r.answers.held {
		b.WriteString(r.answer(a))
	}
	if r.answers.timer != nil {
		r.answers.timer.Stop()
	}
	r.answers = answers{count: r.answers.count}
	return b.String()
}

func (r *Reporter) answer(a *answer) string {
	var b strings.Builder
	e, hosts := a.first, strings.Join(reporttext.Ranges(a.hosts), ", ")
	if e.Err != nil {
		why := reporttext.Cause(report.Event{Host: e.Host, Err: e.Err})
		b.WriteString(r.paragraph(r.label(report.Failed), hanging, r.styles.strong, hosts+": "+reporttext.Line(why)))
		if e.Hint != "" {
			b.WriteString(r.labeled("hint: ", r.styles.wait, e.Hint))
		}
	} else {
		b.WriteString(r.status(e, hosts))
	}
	out, errs := reporttext.Lines(e.Stdout), reporttext.Lines(e.Stderr)
	if earlier, ok := r.blocks[a.key]; ok && len(out)+len(errs) > 1 && !r.options.Verbose {
		return b.String() + r.paragraph("  ", hanging, r.styles.quiet, "(same output as for "+reporttext.Line(earlier)+")")
	}
	r.blocks[a.key] = e.Host
	for _, line := range out {
		b.WriteString(r.quoted("  ", r.styles.plain, line))
	}
	for _, line := range errs {
		b.WriteString(r.quoted("  ", r.styles.removed, line))
	}
	return b.String()
}

func (r *Reporter) status(e report.Exec, hosts string) string {
	style := r.styles.good
	if e.Status != 0 {
		style = r.styles.bad
	}
	status := "  " + style.Render(fmt.Sprintf("rc=%d", e.Status))
	if r.options.Verbose {
		status += "  " + r.styles.quiet.Render("("+e.Took.Round(time.Millisecond).String()+")")
	}
	var b strings.Builder
	columns := room(r.columns(), status)
	names := wrap(hosts, columns, columns)
	for _, line := range names[:len(names)-1] {
		b.WriteString(r.styles.strong.Render(line) + "\n")
	}
	return b.String() + r.styles.strong.Render(pad(names[len(names)-1], r.width)) + status + "\n"
}
