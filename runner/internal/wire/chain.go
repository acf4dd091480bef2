package wire

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Link is one task in a chain. Its apply script runs only if the probe still prints the
// output that the script was planned from.
type Link struct {
	Task   int
	Guard  string // see [Guard]
	Remedy sh.Script
	Staged string // absolute path of a file on the host that holds [Staged] of the apply script instead
	Upload string // absolute path of a file on the host that the apply script finds in $hrun_upload
}

// idle reports whether the link only guards the links after it.
func (l Link) idle() bool { return l.Remedy == "" && l.Staged == "" }

// Unchanged returns a condition for use in the apply script. It succeeds if the probe's
// output has not changed since planning.
func (l Link) Unchanged() sh.Script { return sh.Script(fmt.Sprintf(`_g "$_P%d" %s`, l.Task, l.Guard)) }

// Guard condenses what a probe printed with status 0.
func Guard(stdout string) string {
	sum := sha256.Sum256([]byte(stdout))
	return hex.EncodeToString(sum[:])
}

// Staged returns the content of the file for [Link.Staged]. The script deletes itself
// first, so an interruption leaves nothing behind; the shell keeps reading the open
// file.
func Staged(remedy sh.Script) sh.Script { return `rm -f "$hrun_staged"` + "\n" + remedy }

// Chain runs the links in order. It stops before the first link whose guard fails, or
// after the first link that fails. A link fails if its apply script or probe exits
// non-zero, or if the probe's output does not change.
//
// Unless a link failed, Chain then probes the tasks from the first unapplied one up to
// end. A Stale result gives that task's index, or end if a link failed.
//
// The files of all links are removed. An upload is removed as soon as its apply script
// ends, because writing the next mark may kill the shell if the reader is gone.
func (b *Batch) Chain(links []Link, end int) {
	b.steps = append(b.steps, func(a *answers) error { return a.chain(links, end) })
	fmt.Fprintf(&b.b, "_st=%d; while :; do\n", links[len(links)-1].Task+1)
	for _, l := range links {
		guarded, applied, probed := script{Guarded, l.Task}, script{Applied, l.Task}, script{Probed, l.Task}
		b.runs(guarded)
		fmt.Fprintf(&b.b, "_m '%s'\n", guarded.start())
		fmt.Fprintf(&b.b, "_g \"$_P%d\" %s || { _st=%d; break; }\n", l.Task, l.Guard, l.Task)
		if l.idle() {
			continue
		}
		remedy := l.Remedy
		if l.Staged != "" {
			remedy = "hrun_staged=" + sh.Word(l.Staged) + "\n. " + `"$hrun_staged"`
		}
		if l.Upload != "" {
			remedy = "hrun_upload=" + sh.Word(l.Upload) + "\ntrap " + `'rm -f "$hrun_upload"' 0` + "\n" + remedy
		}
		b.runs(applied)
		fmt.Fprintf(&b.b, "_r '%s' %s; ", applied, sh.Quote(string(remedy)))
		fmt.Fprintf(&b.b, "[ $_rc = 0 ] && _v '%s' \"$_P%d\" %s || { _st=%d; break; }\n", probed, l.Task, l.Guard, end)
	}
	b.b.WriteString("break; done\n")
	for _, l := range links {
		for _, file := range []string{l.Staged, l.Upload} {
			if file != "" { // the link may not have run
				fmt.Fprintf(&b.b, "rm -f %s </dev/null 9>&-\n", sh.Quote(file))
			}
		}
	}
	b.b.WriteString("_m \"stale $_st\"\n")
	for i := links[0].Task; i < end; i++ {
		s := script{Probed, i}
		b.runs(s)
		fmt.Fprintf(&b.b, "[ %d -lt $_st ] || ", i)
		b.probe(s)
	}
}
