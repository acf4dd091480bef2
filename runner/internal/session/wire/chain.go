package wire

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/runner/internal/session/recordscript"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Link is one task in a chain. Its apply script runs only if the probe still prints the
// output that the script was planned from.
type Link struct {
	Task     int
	Of       tasks.Task // see [Probe.Of]
	Prologue sh.Script  // see [Probe.Prologue]
	Guard    string     // see [Guard]
	Seen     string     // what Guard is made from; if it is empty, the link is not guarded together with others
	Script   sh.Script
	Staged   string // absolute path of a file on the host that holds [Staged] of a script, which Script runs with [RunStaged]
	Upload   string // absolute path of a file on the host that the apply script finds in $hrun_upload
	Always   bool   // the apply script's exit status decides, and no probe follows it

	// Write, if not nil, is the change in place of a script. It is guarded and applied together with
	// those of the neighboring links; see package [series].
	Write *tasks.Write

	Notify []program.Marker // the pending handlers that the script or the series records

	// Early means that the results of the links before it are not shown until the chain ends. Its
	// guard fails once the chain has taken [earlySeconds].
	Early bool

	// Edit, if not nil, describes the change. The chain only goes on if that has left its status,
	// so a link without one must be the last, or always run.
	Edit *program.Edit

	// Reply, if not nil, is what a link that always runs is expected to answer. With exactly that, the chain goes on
	// whatever the status. With another, it ends after the link, or if that has succeeded, before the next
	// one that is Speculative. The link never counts as failed.
	Reply       *program.Reply
	Speculative bool

	Absence  *Absence  // of a link without Write; may be nil
	FollowUp *FollowUp // of a link without Write or Reply; may be nil

	Record *recordscript.Entry // may be nil; see [Batch.StartRecording]

	Resumes bool // its script follows a [Job] that has started, so it has no guard

	Fresh bool // its guard fails if the shell's login is outdated; see [Batch.Watch]
}

// FollowUp is a quick command that runs once a link has succeeded and the host has sent its result. The chain
// goes on whatever becomes of it.
type FollowUp struct {
	Command   sh.Script
	Succeeded func() // must not call the session
}

const earlySeconds = 3

// uptime defines a shell function that sets _s to the host's uptime in whole seconds, or to 0.
const uptime = "_uptime() { _s=0; read -r _s _d </proc/uptime; _s=${_s%.*}; } 2>/dev/null\n"

// idle reports whether the link only guards the links after it.
func (l Link) idle() bool { return l.Script == "" && l.Write == nil }

// maySync reports whether the link's change may use [atomicwrite.Sync].
func (l Link) maySync() bool {
	return l.Write != nil || l.Staged != "" || strings.Contains(string(l.Script), string(atomicwrite.Sync))
}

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
func Staged(apply sh.Script) sh.Script { return `rm -f "$hrun_staged"` + "\n" + apply }

// RunStaged is the command that runs the file of [Link.Staged].
const RunStaged sh.Script = `. "$hrun_staged"`

// Chain runs the links in order. It stops before the first link whose guard fails, or
// after the first link that fails. A link fails if its apply script or probe exits
// non-zero, or if the probe's output does not change. The status of a path that an edit creates takes
// the place of that comparison.
//
// Unless a link failed, Chain then probes the tasks of the links that it has not reached,
// and the later tasks. A Stale result gives the position of the first of them, counting
// the links and then the later tasks; if a link failed, it is the number of both.
//
// The links of a series have their Applied results first, and then those of their probes. If
// a series is declined, all its links count as not reached, even those that it has applied.
//
// The files of all links are removed. An upload is removed as soon as its apply script
// ends, because writing the next mark may kill the shell if the reader is gone.
func (b *Batch) Chain(links []Link, later ...Probe) {
	c := chain{Batch: b, links: links, failed: len(links) + len(later)}
	if slices.ContainsFunc(links, Link.maySync) {
		b.define(atomicwrite.ChooseSync)
	}
	if slices.ContainsFunc(links, func(l Link) bool { return l.Early }) {
		fmt.Fprintf(&b.b, "%s_uptime; _until=$((_s + %d))\n", uptime, earlySeconds)
	}
	fmt.Fprintf(&b.b, "_st=%d _miss=; while :; do\n", len(links))
	for i := 0; i < len(links); {
		if links[i].Speculative {
			c.confirmReplies(i)
		}
		switch l := links[i]; {
		case l.Write != nil:
			i += c.series(i)
		case l.idle():
			i += c.guards(i)
		default:
			c.change(i)
			i++
		}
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
	recorded := b.endRecording()
	unreached, rest := c.probeAgain(0, probesOf(links)), c.probeAgain(len(links), later)
	b.steps = append(b.steps, func(a *answers) error {
		stale, err := c.take(a)
		if err == nil {
			err = recorded(a)
		}
		if err == nil {
			err = unreached(a, stale)
		}
		if err == nil {
			err = rest(a, stale)
		}
		return err
	})
}

// chain writes the program for links, and collects what takes its answers.
type chain struct {
	*Batch
	links  []Link
	failed int // the position at which a chain ends after a failure
	parts  []chainPart
}

// chainPart takes the answers for some links. It returns the position at which the chain
// has ended, or [goesOn].
type chainPart func(*answers) (stale int, err error)

const goesOn = -1

// stop returns the command that ends the chain at a position.
func stop(position int) string { return fmt.Sprintf("{ _st=%d; break; }", position) }

// endsAt returns the position if the chain ends there, and otherwise [goesOn].
func (a *answers) endsAt(position int) (int, error) {
	if ends, err := a.next(fmt.Sprintf("stale %d", position)); err != nil || ends {
		return position, err
	}
	return goesOn, nil
}

// take takes the answers up to the end of the links, and returns where they have ended.
func (c *chain) take(a *answers) (int, error) {
	stale := len(c.links)
	for _, part := range c.parts {
		at, err := part(a)
		if err != nil {
			return 0, err
		}
		if at != goesOn {
			stale = at
			break
		}
	}
	if err := a.expect(fmt.Sprintf("stale %d", stale)); err != nil {
		return 0, err
	}
	a.each(Result{Kind: Stale, Task: stale})
	return stale, nil
}

// change adds a link that has an apply script.
func (c *chain) change(i int) {
	l := c.links[i]
	if !l.Resumes {
		c.guard(i, "")
	}
	apply := l.Script
	if l.Staged != "" {
		apply = "hrun_staged=" + sh.Word(l.Staged) + "\n" + apply
	}
	if l.Upload != "" {
		apply = "hrun_upload=" + sh.Word(l.Upload) + "\ntrap " + `'rm -f "$hrun_upload"' 0` + "\n" + apply
	}
	apply = c.recordBefore(l, apply)
	if l.Reply != nil {
		c.applyExpectingReply(i, sh.Quote(string(apply)))
		return
	}
	applied, probed := script{Applied, l.Task}, script{Probed, l.Task}
	c.runs(applied)
	fmt.Fprintf(&c.b, "%s; [ $_rc = 0 ] ", runRecorded(l, applied, apply))
	byStatus := l.Edit != nil && !l.Always && i+1 < len(c.links)
	switch {
	case l.Always:
	case byStatus && l.Edit.Was == effect.Absent, i+1 == c.failed: // the status shows whether it had an effect, or nothing depends on that
		fmt.Fprintf(&c.b, "&& _r '%s' \"$_P%d\" && [ $_rc = 0 ] ", probed, l.Task)
	default:
		fmt.Fprintf(&c.b, "&& _v '%s' \"$_P%d\" %s ", probed, l.Task, l.Guard)
	}
	fmt.Fprintf(&c.b, "|| %s\n%s", stop(c.failed), program.NoteSynced(l.Notify))
	c.parts = append(c.parts, func(a *answers) (int, error) {
		status, err := a.script(applied)
		if err == nil && status == 0 && !l.Always {
			status, err = a.verified(l.Task)
		}
		if err != nil || status != 0 {
			return c.failed, err
		}
		return a.endsAt(c.failed) // as it does after an apply script that has no effect
	})
	if l.FollowUp != nil {
		c.followUp(*l.FollowUp)
	}
	if e := l.Edit; byStatus {
		status := sh.Cmd("stat", "-c", program.StatusFormat, e.Path)
		fmt.Fprintf(&c.b, "case $(exec %s </dev/null 2>/dev/null 9>&-) in %s) ;; *) %s ;; esac\n", status, e.Status, stop(i+1))
		c.parts = append(c.parts, func(a *answers) (int, error) { return a.endsAt(i + 1) })
	}
}

func (c *chain) followUp(s FollowUp) {
	fmt.Fprintf(&c.b, "if { %s; } </dev/null >/dev/null 2>&1 9>&-; then _m follow; fi\n", s.Command)
	c.parts = append(c.parts, func(a *answers) (int, error) {
		if succeeded, err := a.next("follow"); err != nil || !succeeded {
			return goesOn, err
		}
		s.Succeeded()
		return goesOn, a.expect("follow")
	})
}

// verified takes what _v leads to, and returns the status of the probe.
func (a *answers) verified(task int) (int, error) {
	status, err := a.script(script{Probed, task})
	if err != nil || status != 0 {
		return status, err
	}
	again := script{Guarded, task}
	if ok, err := a.next(again.start()); err != nil || !ok {
		return 0, err
	}
	return 0, a.start(again)
}

// probeAgain observes the tasks that the chain has not reached. The first has that position.
func (c *chain) probeAgain(first int, probes []Probe) func(a *answers, stale int) error {
	end := first + len(probes)
	if len(probes) == 0 {
		return func(*answers, int) error { return nil }
	}
	fmt.Fprintf(&c.b, "if [ $_st -lt %d ]; then ", end)
	take := c.observe(probes, minQuestions, func(i int) string { return fmt.Sprintf("[ %d -lt $_st ] || ", first+i) })
	c.b.WriteString("fi\n")
	return func(a *answers, stale int) error {
		if stale >= end {
			return nil
		}
		return take(a, max(stale-first, 0))
	}
}

func probesOf(links []Link) []Probe {
	probes := make([]Probe, len(links))
	for i, l := range links {
		probes[i] = Probe{Task: l.Task, Of: l.Of, Prologue: l.Prologue}
	}
	return probes
}
