package recordscript

import (
	"crypto/rand"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// maxTitle is how many characters of a task's title the record keeps.
const maxTitle = 200

// Writer makes the entries of one host in one run. It is not safe for concurrent use.
type Writer struct {
	required bool
	prefix   string // of the IDs of its changes, since others may write to the same log
	changes  int
	first    map[string]string // the ID of each task's first change
	paths    map[string]bool   // that its changes have declared
}

// NewWriter returns a writer for a run. Required is as in [hostrecord.Options].
func NewWriter(required bool) *Writer {
	return &Writer{
		required: required, prefix: strings.ToLower(rand.Text()[:6]),
		first: map[string]string{}, paths: map[string]bool{},
	}
}

// Entry returns what to record of a change, or nil. The change needs only what is known of its task, and
// an undo reverses all changes with the same key or none. Earlier has the earlier runs, and may be nil.
func (w *Writer) Entry(key string, c hostrecord.Change, work Work, earlier *hostrecord.Record) *Entry {
	if work.Minor && (w.changes == 0 || len(work.named) == 0 && work.isEmpty()) {
		return nil
	}
	e := &Entry{Work: work, required: w.required, watched: w.watched(work, earlier), mayCreate: w.mayCreate(work)}
	if work.Minor && work.isEmpty() {
		return e
	}
	for _, name := range slices.Concat(work.Paths, work.Trees) {
		w.paths[path.Clean(name)] = true
	}
	w.changes++
	if title := []rune(c.Task); len(title) > maxTitle {
		c.Task = string(title[:maxTitle-1]) + "…"
	}
	c.ID = w.prefix + strconv.Itoa(w.changes)
	c.First = w.first[key]
	if c.First == "" {
		w.first[key] = c.ID
	}
	c.Time = time.Now()
	c.Scope = work.Scope
	c.ResultUsed = c.ResultUsed || work.ResultUsed
	c.Notifies = append(c.Notifies, work.Notifies...)
	c.Units = work.Units
	c.Repeats = work.Repeats
	c.Irreversible = work.Irreversible
	if c.Account != "" {
		c.Irreversible = AsOther(c.Account)
	}
	e.change = c
	return e
}

// maxWatched is how many paths of earlier changes one change may have the host look at.
const maxWatched = 200

// watched returns the paths of earlier changes that some work names, such as a file that a command edits, or
// one in a tree that is too large to list. The host notes what is there afterwards, which would otherwise look
// like an edit by hand. A path that is edited already stays so. No undo takes that content for the run's.
func (w *Writer) watched(work Work, earlier *hostrecord.Record) (paths []string) {
	if len(work.named) == 0 {
		return nil
	}
	isNamed := func(name string) bool {
		return slices.ContainsFunc(work.named, func(named effect.Resource) bool {
			top := path.Clean(named.Name)
			return top == name || named.Kind != effect.Path && hostrecord.Below(name, top)
		})
	}
	for name := range w.paths {
		if isNamed(name) {
			paths = append(paths, name)
		}
	}
	if earlier != nil {
		for name, latest := range earlier.Paths {
			_, edited := earlier.Edited(latest)
			if !edited && latest.Left.Exists() && (isNamed(name) || isNamed(latest.Name)) {
				paths = append(paths, name)
			}
		}
	}
	slices.Sort(paths)
	paths = slices.Compact(paths)
	return paths[:min(len(paths), maxWatched)]
}

// AsOther returns [hostrecord.Change.Irreversible] for a change that has an Account.
func AsOther(account string) string { return "change as " + account }

// Chain is what a chain needs besides its entries.
type Chain struct {
	Run   hostrecord.Run
	Login hostrecord.Login
	Fold  sh.Script // keeps the record within its limits; usually empty

	// Failed is told why the chain's record is incomplete. It must not call the session.
	Failed func(reason string)
}

// Start returns the script that comes before the first entry.
func (c Chain) Start() sh.Script {
	return "_rec_id=" + sh.Word(c.Run.ID) + " _rec_head=" + sh.Word(c.Run.Line()+c.Login.Line()) + "\n"
}

// Note returns a script that records entries without paths, apart from any change. It prints what [End] does.
func (c Chain) Note(entries ...*Entry) sh.Script {
	script := "(\n" + sh.Script(Functions()) + c.Fold + c.Start()
	for _, e := range entries {
		script += e.Before() + "_rc=0\n" + Done(e) + "\n"
	}
	return script + End + "\n) || :\n"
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
printf %s "$text" >.index.$$ && ` + atomicwrite.Sync + ` .index.$$ && mv -f .index.$$ "$n.index" && ` + atomicwrite.Sync + ` . || { rm -f .index.$$; exit; }
set -- .index.*
for f in [0-9]*; do [ "$f" = "$n.index" ] || ! [ "1${f%%[-.]*}" -le "1$n" ] || set -- "$@" "$f"; done
rm -rf "$@"
) </dev/null >/dev/null 2>&1
`
}

// Expire returns the script that removes the copies of runs which are too old, and each expired
// [hostrecord.Restored]. It starts no process unless there are some, so it can be part of the first round
// trip of a run that changes nothing.
func Expire(by hostrecord.Run) sh.Script {
	return expire(sh.Script(strconv.FormatInt(by.Time.Add(-hostrecord.MaxAge).Unix(), 10)), by.Undoes)
}

// ExpireUnused is like [Expire] for a host whose record is off, and goes by the host's clock. It prints nothing,
// does not exit, and starts no process unless the host has had a record.
func ExpireUnused() sh.Script {
	age := sh.Script(strconv.Itoa(int(hostrecord.MaxAge.Seconds())))
	return `[ ! -d ` + hostrecord.Place + " ] || (\n" + hostrecord.Enter + `oldest=$(($(date +%s) - ` + age + "))\n" +
		expire("$oldest", "") + ") 2>/dev/null\n"
}

func expire(oldest sh.Script, exceptRun string) sh.Script {
	return `for f in [0-9]*-*/log; do
	[ -f "$f" ] && [ -d "${f%/log}/kept" ] || continue
	kind= id= time=
	{ read -r kind; read -r kind id time _; } <"$f"
	[ "$kind" = run ] && [ "$id" != ` + sh.Word(exceptRun) + ` ] && [ "$time" -lt ` + oldest + ` ] && rm -rf "${f%/log}/kept"
done >/dev/null 2>&1
for f in ../owed/` + hostrecord.RestoredPrefix + `*; do { read -r _ && read -r time _; } <"$f" && [ "$time" -lt ` + oldest + ` ] && rm "$f"; done 2>/dev/null
`
}
