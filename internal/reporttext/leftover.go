package reporttext

import (
	"strings"

	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Leftover says that a task runs for an earlier run, or returns "" if it does not.
func Leftover(e report.Event) string {
	if e.Leftover == nil {
		return ""
	}
	return strings.TrimSuffix("left from an earlier run: "+Notified(*e.Leftover), ": ")
}

// Notified says when and by what a handler was notified, or returns "" if neither is known.
func Notified(l report.Leftover) (text string) {
	if !l.Since.IsZero() {
		text = " on " + l.Since.Local().Format("2006-01-02 15:04 MST")
	}
	if l.Task != "" {
		text += ` by "` + l.Task + `"`
	}
	if l.Source != "" {
		text += " (" + l.Source + ")"
	}
	if text == "" {
		return ""
	}
	return Line("notified" + text)
}

// forAnyHost returns a hint in which the command that drops a handler names no particular host.
func forAnyHost(e report.Event) string {
	if e.Leftover == nil {
		return e.Hint
	}
	return strings.Replace(e.Hint, " handlers "+sh.Quote(e.Host)+" ", " handlers HOST ", 1)
}
