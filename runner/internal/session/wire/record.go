package wire

import (
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/runner/internal/session/recordscript"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// recordTime is how long a host may take to read the paths of a chain, or to drop old runs.
const recordTime = 5 * time.Minute

// DefineRecording prepares the shell for links with a [Link.Record], in this batch and all later ones.
func (b *Batch) DefineRecording() { b.define(recordscript.Functions()) }

// StartRecording must come before a chain whose links have a [Link.Record].
func (b *Batch) StartRecording(c recordscript.Chain) {
	b.b.WriteString(string(c.Start()))
	b.recording = &c
	if c.Fold != "" {
		take := b.writeRecord(c.Fold)
		b.steps = append(b.steps, take)
	}
}

// RecordElsewhere takes the place of a chain that another shell runs.
func (b *Batch) RecordElsewhere(script sh.Script) {
	take := b.writeRecord(script + recordscript.End + "\n")
	b.steps = append(b.steps, take)
}

// writeRecord runs a script of the recording between two marks, and returns what takes those.
func (b *Batch) writeRecord(script sh.Script) func(*answers) error {
	fmt.Fprintf(&b.b, "_m 'start record'\n%s_m 'end record 0'\n", script)
	failed := b.recording.Failed
	return func(a *answers) error {
		if err := a.expect("start record"); err != nil {
			return err
		}
		a.wait = wait{extra: recordTime, doing: "writing its record"}
		_, out, _, err := a.status("record")
		if reason := strings.TrimSpace(string(out.body)); reason != "" {
			failed(reason)
		}
		return err
	}
}

// endRecording follows the links of a chain.
func (b *Batch) endRecording() func(*answers) error {
	if b.recording == nil {
		return func(*answers) error { return nil }
	}
	return b.writeRecord(recordscript.End + "\n")
}

// recordBefore comes between the guard of a link and its apply script, which it returns.
func (c *chain) recordBefore(l Link, apply sh.Script) sh.Script {
	if l.Record == nil {
		return apply
	}
	c.b.WriteString(string(l.Record.Before()))
	if l.Record.Required() {
		return recordscript.Refuse + apply
	}
	return apply
}

// runRecorded returns the command that runs an apply script. The host records the result before it writes the
// end mark, since that kills the shell if hrun is gone.
func runRecorded(l Link, applied script, apply sh.Script) string {
	command := fmt.Sprintf("_r '%s' %s", applied, sh.Quote(string(apply)))
	if l.Record == nil {
		return command
	}
	return command + " " + sh.Quote(string(recordscript.Done(l.Record)))
}

// recordDone returns the command that runs an apply script, followed by what records its status.
func recordDone(l Link, command string) string {
	if l.Record == nil {
		return command
	}
	return fmt.Sprintf("{ %s; %s; }", command, recordscript.Done(l.Record))
}

// recordSeries comes before the script of a series, and returns what follows its success. If a record is
// required and missing, the series is declined, so that the tasks' own scripts say why.
func (c *chain) recordSeries(first int, links []Link) (done sh.Script) {
	var entries []*recordscript.Entry
	var files []string
	for _, l := range links {
		if l.Record != nil {
			entries = append(entries, l.Record)
			files = append(files, l.Write.Path)
		}
	}
	if entries == nil {
		return ""
	}
	c.b.WriteString(string(recordscript.BeforeSeries(entries, files)))
	if entries[0].Required() {
		fmt.Fprintf(&c.b, "%s || %s\n", recordscript.Recorded, stop(first))
	}
	return recordscript.Done(entries...) + "\n"
}
