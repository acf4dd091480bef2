package recording

import (
	"crypto/rand"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/stage"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// maxTitle is how many characters of a task's title the record keeps.
const maxTitle = 200

// Writer makes the entries of one host in one run. It is not safe for concurrent use.
type Writer struct {
	run      hostrecord.Run
	required bool
	prefix   string // of the IDs of its changes, since others may write to the same log
	changes  int
	lastTree bool // the last change has one
}

// NewWriter returns a writer for a run. Required is as in [hostrecord.Options].
func NewWriter(run hostrecord.Run, required bool) *Writer {
	return &Writer{run: run, required: required, prefix: strings.ToLower(rand.Text()[:6])}
}

// Entry returns what to record of a change, or nil. The change needs only what identifies its task.
func (w *Writer) Entry(c hostrecord.Change, work Work) *Entry {
	if work.Minor && (w.changes == 0 || !work.Wide && work.isEmpty()) {
		return nil
	}
	e := &Entry{Work: work, required: w.required, flush: w.lastTree || work.Wide && !work.Minor}
	w.lastTree = len(work.Trees) > 0
	if work.Minor && work.isEmpty() {
		return e
	}
	w.changes++
	if title := []rune(c.Task); len(title) > maxTitle {
		c.Task = string(title[:maxTitle-1]) + "…"
	}
	c.ID = w.prefix + strconv.Itoa(w.changes)
	c.Time = time.Now()
	c.Units = work.Units
	c.Repeats = work.Repeats
	c.Irreversible = work.Irreversible
	if c.Account != "" {
		c.Irreversible = AsOther(c.Account)
	}
	e.change = c
	return e
}

// AsOther returns [hostrecord.Change.Irreversible] for a change that has an Account.
func AsOther(account string) string { return "change as " + account }

// Chain is what a chain needs besides its entries.
type Chain struct {
	Run  hostrecord.Run
	Fold sh.Script // keeps the record within its limits; usually empty

	// Failed is told why the chain's record is incomplete. It must not call the session.
	Failed func(reason string)
}

// Start returns the script that comes before the first entry.
func (c Chain) Start() sh.Script {
	return "_rec_id=" + sh.Word(c.Run.ID) + " _rec_head=" + sh.Word(c.Run.Line()) + "\n"
}

// Fold returns the script that drops the runs which are beyond the limits of a record, or nothing. The
// index is complete and synced before any log goes. If another shell has got further, it changes nothing.
func Fold(r *hostrecord.Record, by hostrecord.Run) sh.Script {
	f, needed := r.Fold(by)
	if !needed {
		return ""
	}
	return `(
umask 077
` + hostrecord.Enter + `n=` + sh.Word(f.Number) + ` text=` + sh.Word(f.Index) + `
for f in [0-9]*.index; do [ ! -e "$f" ] || [ "1${f%.index}" -lt "1$n" ] || exit; done
printf %s "$text" >.index.$$ && ` + stage.Sync + ` .index.$$ && mv -f .index.$$ "$n.index" && ` + stage.Sync + ` . || { rm -f .index.$$; exit; }
set -- .index.*
for f in [0-9]*; do [ "$f" = "$n.index" ] || ! [ "1${f%%[-.]*}" -le "1$n" ] || set -- "$@" "$f"; done
rm -rf "$@"
) </dev/null >/dev/null 2>&1
`
}

// Expire returns the script that removes the copies of runs which are too old. It starts no process unless
// there are some, so it can be part of the first round trip of a run that changes nothing.
func Expire(by hostrecord.Run) sh.Script {
	oldest := strconv.FormatInt(by.Time.Add(-hostrecord.MaxAge).Unix(), 10)
	return `for f in [0-9]*-*/log; do
	[ -f "$f" ] && [ -d "${f%/log}/kept" ] || continue
	kind= id= time=
	{ read -r kind; read -r kind id time _; } <"$f"
	[ "$kind" = run ] && [ "$id" != ` + sh.Word(by.Undoes) + ` ] && [ "$time" -lt ` + sh.Script(oldest) + ` ] && rm -rf "${f%/log}/kept"
done >/dev/null 2>&1
`
}
