package program

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/script/errexit"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Marker records on a host that some work is pending: a handler, the end of a rolling
// update, or a task that runs if another has changed. A change writes its markers before it
// starts (see [MarkPending]), and each is removed only after its work. So if a run is
// interrupted in between, the next run does that work.
//
// As a task, a marker is in sync if it is not pending.
//
// The markers are files in $hrun_state/owed. Each holds the boot ID and the uptime at
// which the change finished, or "-" while the change is in progress. A [Record] keeps the "-",
// since its handler runs in any case. Further lines are the notes of a Record, and the [Origin].
type Marker struct {
	Name   string
	Action tasks.Action
	Origin Origin // written unless the file has one

	notes  string // each ends with a newline
	record bool   // it is that of a [Record]
}

// Record is the marker of a flow's handler.
type Record struct {
	Name  string
	Notes []string // lines that only the flow understands, one for each run that has notified it
	Owner string   `json:"-"` // the note of its handler's [HandlerID]; may be empty

	// Withdrawn makes [Driver.Mark] leave the record in place if it has work of an earlier run that is not claimed yet.
	Withdrawn bool `json:"-"`

	Origin Origin

	// These are set by [Driver.Claim].
	Path string // on the host
	Drop string // what a user does to drop it, such as "remove PATH"

	// Foreign has the notes of namesakes, for which the engine keeps a copy; "" stands for a record without notes.
	Foreign []string `json:",omitempty"`
}

// HandlerID tells a handler from others of its name; see package handlerid.
type HandlerID struct {
	Keys     []string // the digests that its markers have
	Accepted []string // further ones, from the markers of its earlier forms
	Offered  []string // further ones in its markers, which only its later forms accept
}

// Claimant is a flow's handler that looks for its records.
type Claimant struct {
	Name string    // of its marker
	ID   HandlerID // zero if it goes by its name, or if a recipe has declared it

	// InPlay reports whether the play has a handler for a marker. It may be nil.
	InPlay func(marker string) bool
}

// InstanceMark precedes the part of a record's name that tells apart the uses of one handler.
const InstanceMark = " #"

// IsRecordOf reports whether a record has the name of a handler's marker, or that of one of its uses.
func IsRecordOf(marker, record string) bool {
	return record == marker || strings.HasPrefix(record, marker+InstanceMark)
}

var shortenedName = lazyregexp.New(`^.{16} [0-9a-f]{16}( |$)`)

// IsShortened reports whether a flow has replaced the end of a record's name with a digest.
func IsShortened(record string) bool { return shortenedName().MatchString(record) }

// Marker returns the marker that writes the record.
func (r Record) Marker() Marker {
	m := WithNotes(Marker{Name: r.Name, Origin: r.Origin, record: true}, r.Notes)
	if r.Owner == "" {
		return m
	}
	return WithNotes(m, []string{r.Owner})
}

// WithNotes puts notes before those of a marker, except for those that it has.
func WithNotes(m Marker, notes []string) Marker {
	for _, note := range slices.Backward(notes) {
		if !strings.Contains("\n"+m.notes, "\n"+note+"\n") {
			m.notes = note + "\n" + m.notes
		}
	}
	return m
}

// Notes returns the lines of a marker that are from [Record.Notes].
func Notes(m Marker) string { return m.notes }

var _ tasks.Sampler = Marker{}

// What the probe of a marker prints.
const (
	Pending    = "owed\n"
	NotPending = "none\n"
	Satisfied  = "paid\n" // pending, but no longer needed; see [tasks.Action]
)

// UpdatePrefix starts the name of a rolling update's marker, and of no handler.
const UpdatePrefix = "gate of "

// UpdateMarker returns the marker of an unfinished rolling update.
func UpdateMarker(name string) Marker {
	return Marker{Name: UpdatePrefix + name, Action: endOfUpdate{}}
}

type (
	noAction    struct{}
	endOfUpdate struct{ noAction }
)

func (noAction) Do() sh.Script   { return ":" }
func (noAction) Paid() sh.Script { return "" }

// IsUpdate reports whether m is from [UpdateMarker].
func (m Marker) IsUpdate() bool { return m.Action == endOfUpdate{} }

// String returns "handler NAME", or "turn at NAME" for a rolling update. Saved plans hold
// these names.
func (m Marker) String() string {
	if m.IsUpdate() {
		return "turn at " + strings.TrimPrefix(m.Name, UpdatePrefix)
	}
	return "handler " + m.Name
}

// Label returns the name by which users list and drop the marker.
func (m Marker) Label() string {
	if update, ok := strings.CutPrefix(m.Name, UpdatePrefix); ok {
		return "rolling update " + update
	}
	return m.Name
}

// Probe prints [Pending], [NotPending] or [Satisfied].
func (m Marker) Probe() sh.Script {
	paid := errexit.Isolated(m.Action.Paid(), "owed_boot", "owed_at")
	if paid == "" {
		paid = "false"
	}
	find := "debt=" + pathOf(m.File())
	for _, file := range Inherited(m) {
		find += `; [ -e "$debt" ] || debt=` + pathOf(file)
	}
	return find + `
if [ ! -e "$debt" ]; then
  for dir in "$hrun_state" "$hrun_state"/owed; do
    if [ -d "$dir" ] && [ ! -x "$dir" ]; then echo "cannot look into $dir" >&2; exit 2; fi
  done
  echo none; exit 0
fi
read -r owed_boot owed_at <"$debt" || owed_at=- # cut short by a crash
( ` + paid + `
)
case $? in 0) echo paid ;; 1) echo owed ;; *) exit 2 ;; esac`
}

// Question implements [tasks.Questioner]. It is answered if the marker is not pending.
func (m Marker) Question() tasks.Question {
	absent := "[ ! -e " + pathOf(m.File()) + " ]"
	for _, file := range Inherited(m) {
		absent += " && [ ! -e " + pathOf(file) + " ]"
	}
	return tasks.Question{Probe: m.Probe(), Answer: absent + ` || return
for dir in "$hrun_state" "$hrun_state"/owed; do [ ! -d "$dir" ] || [ -x "$dir" ] || return; done
echo none`}
}

// Sample simulates a host on which the marker is not pending.
func (Marker) Sample() (before, after string) { return NotPending, NotPending }

// Plan runs a pending action and removes the marker. If the action is no longer needed,
// it only removes the marker. Saved plans hold the texts of these steps.
func (m Marker) Plan(got string) (c tasks.Change, err error) {
	remove := m.Remove()
	switch {
	case got == NotPending:
	case got == Satisfied:
		c.Steps = []tasks.Step{{Field: "debt", Was: "paid since by itself", Want: "none", Op: tasks.Remove, Do: remove}}
	case got != Pending:
		return c, fmt.Errorf("probe printed %q", got)
	case m.IsUpdate():
		c.Steps = []tasks.Step{{Field: "state", Was: "begun", Want: "ended", Op: tasks.Remove, Do: remove}}
	default:
		c.Steps = []tasks.Step{{Field: "debt", Was: "owed", Want: "none", Op: tasks.Run, Do: errexit.Sequence(sh.Subshell(m.Action.Do()), remove)}}
		c.Steps[0].Preview = m.idle()
		if r, ok := m.Action.(tasks.Rebooter); ok {
			c.Reboots = r.Reboots()
		}
	}
	return c, nil
}

// WithoutRemoval returns the change for [Pending], but with a script that leaves the marker in place. That takes
// away its timestamp first, so that the action does not satisfy it.
//
// KeptFor is the origin of the marker that an earlier run has left. This run may have replaced that marker with its
// own. So if the origin is a rolling update, the script restores it, or the next run would not wait for the update.
func (m Marker) WithoutRemoval(c tasks.Change, keptFor Origin) tasks.Change {
	file := sh.Word(m.File())
	var rest sh.Script = "cat"
	if keptFor.Rolling {
		rest = `while IFS= read -r note; do printf '%s\n' "$note" || exit; done && printf %s ` + sh.Word(keptFor.line())
	}
	untime := sh.Subshell(`cd "$hrun_state"/owed && umask 077 || exit
{ read -r boot </proc/sys/kernel/random/boot_id || boot=-; } 2>/dev/null
{ read -r _; echo "$boot -" && ` + rest + `; } <` + file + ` >.new && mv -f .new ` + file)
	step := c.Steps[0]
	step.Want = "still owed"
	step.Do = errexit.Sequence(untime, sh.Subshell(m.Action.Do()))
	c.Steps, c.Always = []tasks.Step{step}, true
	return c
}

// Remove returns the script that removes the marker.
func (m Marker) Remove() sh.Script {
	script := "rm -f " + pathOf(m.File())
	for _, file := range Inherited(m) {
		script += " " + pathOf(file)
	}
	return script
}

func pathOf(file string) sh.Script { return `"$hrun_state"/owed/` + sh.Word(file) }

// File returns the name of the marker's file. The prefix sets it apart from temporary files.
func (m Marker) File() string { return "to-" + url.QueryEscape(m.Name) }

// MarkerOf returns the marker that has a file, without the action of a handler. It
// returns false if the file name is invalid.
func MarkerOf(file string) (Marker, bool) {
	name, err := url.QueryUnescape(strings.TrimPrefix(file, "to-"))
	if update, ok := strings.CutPrefix(name, UpdatePrefix); ok {
		return UpdateMarker(update), true
	}
	return Marker{Name: name}, err == nil
}

// ListMarkers prints an identifier of the host's marker directory, its path, and the
// file names, one per line. It prints nothing if no marker has ever been pending.
const ListMarkers sh.Script = `cd "$hrun_state"/owed 2>/dev/null || exit 0
stat -c %d:%i . 2>/dev/null || pwd
pwd
for hrun_debt in to-*; do if [ -e "$hrun_debt" ]; then echo "$hrun_debt"; fi; done`

// ListRecords is like [ListMarkers], but each name is followed by its notes, which start with a space,
// and by its [Origin], which starts with a plus sign. Each [hostrecord.Restored] follows after an equals sign,
// and each of its reports after a tilde. First come the paths of the markers that root and the login user have if the
// shell is another account's, each after an exclamation mark.
const ListRecords sh.Script = `hrun_home=${hrun_login-}
case ${SUDO_USER-} in '' | [!A-Za-z_]* | *[!A-Za-z0-9._-]*) ;; *) eval "hrun_home=~$SUDO_USER" ;; esac
for f in /var/lib/hrun/owed/to-* "$hrun_home"/.local/state/hrun/owed/to-*; do
  case $f in *[!A-Za-z0-9%+@/._~-]*) continue ;; esac
  [ ! -e "$f" ] || [ -O "$f" ] || [ "${f%/*}" -ef "$hrun_state"/owed ] || echo "!$f"
done
cd "$hrun_state"/owed 2>/dev/null || exit 0
stat -c %d:%i . 2>/dev/null || pwd
pwd
for hrun_debt in to-*; do
  [ -e "$hrun_debt" ] || continue
  echo "$hrun_debt"
  [ ! -r "$hrun_debt" ] || { read -r hrun_note; while read -r hrun_note; do printf ' %s\n' "$hrun_note"; done; printf '+%s\n' "$hrun_note"; } <"$hrun_debt"
done
for f in ` + hostrecord.RestoredPrefix + `*; do [ ! -r "$f" ] || { read -r l; printf '=%s\t%s\n' "$f" "$l"; while read -r l; do echo "~$l"; done; } <"$f"; done`
