package human

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// introduce returns the new host keys that have not been printed yet.
func (r *Reporter) introduce() string {
	column := 0
	for _, e := range r.met {
		column = max(column, width(e.Host))
	}
	var b strings.Builder
	file := ""
	for _, e := range r.met {
		if k := e.HostKey; k.File != file {
			file = k.File
			b.WriteString(r.paragraph("", "    ", r.styles.wait, "first contact, host key recorded in "+reporttext.Line(file)+":"))
		}
		b.WriteString(r.paragraph("  ", "    ", r.styles.plain, reporttext.Line(pad(e.Host, column)+"  "+e.HostKey.Type+" "+e.HostKey.Fingerprint)))
	}
	r.met = nil
	return b.String()
}

// meet reports whether the event is a new host key. It holds the key until the next
// print, so that hosts contacted together share a heading.
func (r *Reporter) meet(e report.Event) bool {
	if e.Kind != report.NewHostKey || e.HostKey == nil {
		return false
	}
	r.met, r.begun = append(r.met, e), true
	if r.urgent {
		r.print("")
	}
	return true
}
