package restore

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// markPending writes the [program.Marker] whose file is $marker, with $notes unless it has those of the same
// handler. A namesake's notes stay first, and the origin, which has no newline, last. It gets no time, so that no
// restart during the undo can satisfy it.
const markPending = `(
mkdir -p "$hrun_state"/owed && cd "$hrun_state"/owed && umask 077 || exit
{ read -r boot </proc/sys/kernel/random/boot_id || boot=-; } 2>/dev/null
kept= origin=
if [ -f "$marker" ]; then
	{ read -r _; while IFS= read -r origin; do kept="$kept$origin
"; done; } <"$marker" || exit
	printf %s "$notes" | while IFS= read -r note; do
		case $note in '` + handlerid.NotePrefix + `'*) grep -qxF "$note" "$marker" || exit 1 ;; esac
	done && notes=
fi
printf '%s -\n%s' "$boot" "$kept$notes$origin" >.new &&
mv -f .new "$marker" && ` + atomicwrite.Sync + ` "$marker" .
)`

// Pending is a task that leaves a handler for the next run.
type Pending struct{ Marker hostrecord.Marker }

var (
	_ tasks.Declarer       = Pending{}
	_ hostrecord.Describer = Pending{}
)

func (p Pending) String() string {
	m, _ := program.MarkerOf(p.Marker.File)
	return "next apply: " + m.Label()
}

// Effects implements [tasks.Declarer]. No other task of an undo reads the marker.
func (Pending) Effects(string) tasks.Effects { return tasks.Effects{} }

// Intent implements [hostrecord.Describer]. An undo of the undo needs the same handler.
func (p Pending) Intent(string) hostrecord.Intent {
	return hostrecord.Intent{Notifies: []hostrecord.Marker{p.Marker}}
}

// Probe prints "pending" if the marker is there, has no time, and is not just that of a namesake.
func (p Pending) Probe() sh.Script {
	var isOwn sh.Script
	for note := range strings.SplitSeq(p.Marker.Notes, "\n") {
		if handlerid.IsNote(note) {
			isOwn += " && grep -qxF " + sh.Word(note) + ` "$marker"`
		}
	}
	return `marker="$hrun_state"/owed/` + sh.Word(p.Marker.File) + `
if [ -f "$marker" ] && read -r _ at <"$marker" && [ "$at" = - ]` + isOwn + `; then printf pending; else printf done; fi`
}

// Sample implements [tasks.Sampler].
func (Pending) Sample() (before, after string) { return "done", "pending" }

// Plan implements [tasks.Task].
func (p Pending) Plan(got string) (c tasks.Change, err error) {
	c.Differ("handler", got, "pending", "marker="+sh.Word(p.Marker.File)+" notes="+sh.Word(p.Marker.Notes)+"\n"+markPending)
	return c, nil
}
