package program

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// now prints the uptime in hundredths of a second, as the start time of its own
// subshell (proc_pid_stat(5), field 22). Unlike /proc/uptime, that clock is the
// same inside and outside a container. Without /proc, it prints "-" for unknown.
const now = `{ read -r hrun_stat </proc/self/stat && set -- ${hrun_stat##*") "} && echo "${20}" || echo -; } 2>/dev/null`

// Unrecorded is the last line of errors of a script from [MarkPending] that has not started its change.
const Unrecorded = "cannot record the pending handlers in the state directory"

// MarkPending wraps the script of a change so that it writes the markers. They are synced
// before the change, and timestamped after it, so a service that starts during the change
// still needs its restart.
//
// Records need no timestamp, so most changes find them written already, and at most sync them. Their
// handlers also run without them, so they are left out if the shell can write nowhere, and has set hrun_stateless.
//
// Once the change is made, a failure to write is ignored. A marker without a timestamp is still pending.
//
// A failed change may have had a partial effect, so its markers stay. The new ones are
// removed only if the script unchanged then succeeds.
func MarkPending(markers []Marker, change, unchanged sh.Script) sh.Script {
	if len(markers) == 0 || change == "" {
		return change
	}
	return MarkPendingAround(markers, sh.Subshell(change), unchanged)
}

// MarkPendingAround is like [MarkPending] for a compound command that needs no subshell: it does not
// exit, and leaves the positional parameters and the shell's settings alone.
func MarkPendingAround(markers []Marker, change, unchanged sh.Script) sh.Script {
	if len(markers) == 0 {
		return change
	}
	names := quotedFiles(markers)
	list := sh.Script(strings.Join(names, " "))
	define, write := notesOf(markers)
	each := func(before, first sh.Script) sh.Script {
		return sh.Group(`hrun_written=1; for hrun_debt in ` + list + `; do
  ` + before + write(first) + ` &&
  mv -f "$hrun_state"/owed/.new "$hrun_state"/owed/"$hrun_debt" || hrun_written=
done; [ -n "$hrun_written" ]`)
	}
	const (
		noteNew = `[ -e "$hrun_state"/owed/"$hrun_debt" ] || set -- "$@" "$hrun_state"/owed/"$hrun_debt"` + "\n  "
		untimed = `printf '%s -\n' "$hrun_boot"`
	)
	var optional, before, after sh.Script
	sync := atomicwrite.Sync + ` "$hrun_state"/owed`
	if !onlyRecords(markers) {
		before, after = each(noteNew, untimed), sh.Lines(`hrun_at=$(`+now+`)`, each("", `printf '%s %s\n' "$hrun_boot" "$hrun_at"`))
	} else {
		optional = `[ -n "${hrun_stateless-}" ] || `
		define, before = define+recorded, each(noteNew+"! hrun_recorded || continue\n  hrun_synced=\n  ", untimed)
		var files sh.Script
		for _, name := range names {
			files += ` "$hrun_state"/owed/` + sh.Script(name)
		}
		sync = sh.Group(`[ "${hrun_synced-}" = ` + sh.Word(string(list)) + ` ] || ` + atomicwrite.Sync + files + ` "$hrun_state"/owed`)
		// A run that the change has started may remove a record.
		restore := each(`[ ! -e "$hrun_state"/owed/"$hrun_debt" ] || continue`+"\n  hrun_synced=\n  ", untimed)
		after = sh.Lines("hrun_synced="+sh.Word(string(list)), restore, sync)
	}
	record := sh.Lines(`{ [ -d "$hrun_state"/owed ] || mkdir -p "$hrun_state"/owed; }`, before, sync)

	// The change is not part of an && or || list, in which the shell would ignore its "set -e".
	return sh.Group(define + `{ read -r hrun_boot </proc/sys/kernel/random/boot_id || hrun_boot=-; } 2>/dev/null
set --
` + optional + sh.Group(record) + ` || { rm -f "$@" 2>/dev/null; echo '` + Unrecorded + `' >&2; exit 1; }
` + change + `
hrun_failed=$?
if [ $hrun_failed != 0 ]; then
  if [ $# -gt 0 ] && ` + sh.Subshell(unchanged) + ` >/dev/null 2>&1; then rm -f "$@"; fi
  exit $hrun_failed
fi
` + sh.Group(after) + " 2>/dev/null || :")
}

// Timestamp returns a script that gives the present time to the named markers, if an undo or a crash has
// left them without one. A handler runs it before work that also satisfies them, since their changes
// are over by then. It never fails: a marker without a timestamp is still pending.
func Timestamp(names ...string) sh.Script {
	var files sh.Script
	for _, name := range names {
		files += " " + sh.Word(Marker{Name: name}.File())
	}
	return sh.Group(sh.Subshell(`read -r boot </proc/sys/kernel/random/boot_id && cd "$hrun_state"/owed || exit
at=$(`+now+`)
umask 077
for marker in`+files+`; do
	read -r first <"$marker" && [ "$first" = "$boot -" ] || continue
	{ read -r _ && echo "$boot $at" && cat; } <"$marker" >.new && mv -f .new "$marker"
done`) + " 2>/dev/null || :")
}

// NoteSynced returns the line by which a shell remembers that its script from [MarkPending] has succeeded,
// or nothing. The next such script need not sync the same records again, unless it has to write one.
func NoteSynced(markers []Marker) sh.Script {
	if len(markers) == 0 || !onlyRecords(markers) {
		return ""
	}
	return "hrun_synced=" + sh.Word(strings.Join(quotedFiles(markers), " ")) + "\n"
}

func onlyRecords(markers []Marker) bool {
	return !slices.ContainsFunc(markers, func(m Marker) bool { return !m.record })
}

func quotedFiles(markers []Marker) []string {
	names := make([]string, len(markers))
	for i, m := range markers {
		names[i] = sh.Quote(m.File())
	}
	return names
}

// recorded defines a function that succeeds if the file of the record $hrun_debt has an origin, and
// all else that would be written to it. It needs the definitions of [notesOf].
const recorded sh.Script = `hrun_recorded() {
hrun_was= hrun_by=
[ -f "$hrun_state"/owed/"$hrun_debt" ] && [ -r "$hrun_state"/owed/"$hrun_debt" ] || return
while IFS= read -r hrun_by; do hrun_was="$hrun_was$hrun_by
"; done <"$hrun_state"/owed/"$hrun_debt"
hrun_notes; [ -n "$hrun_by" ] && [ "$hrun_was" = "$hrun_boot -
$hrun_note" ]
}
`

// notesOf returns the definitions that the markers' notes need, and a function that writes the
// marker $hrun_debt to a temporary file, given the command that prints its first line. A file with
// notes or an origin is private.
func notesOf(markers []Marker) (define sh.Script, write func(first sh.Script) sh.Script) {
	const temporary = `"$hrun_state"/owed/.new`
	for _, m := range markers {
		if m.notes != "" {
			define += sh.Word(m.File()) + `) hrun_note=` + sh.Word(m.notes) + " ;;\n"
		}
	}
	var rest sh.Script
	if define != "" || markers[0].record {
		define, rest = "hrun_notes() { case $hrun_debt in\n"+define+"*) hrun_note= ;; esac; }\n", ` && hrun_notes && printf %s "$hrun_note"`
	}
	if origins := originsOf(markers); origins != "" {
		define, rest = define+origins, rest+" && hrun_origin"
	}
	if define == "" {
		return "", func(first sh.Script) sh.Script { return first + " >" + temporary }
	}
	return define, func(first sh.Script) sh.Script { // every script starts with umask 022, so this needs no subshell
		return "umask 077 && { " + first + rest + "; } >" + temporary + " && umask 022"
	}
}
