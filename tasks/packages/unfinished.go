package packages

import (
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// An apt transaction that stops early may leave packages half done that no task names, such as the owner of a
// trigger. So it has a marker for each of its subjects: the packages, or the sources, that it changes.
//
// Only a task with that subject heeds a marker, since any other could fail ahead of the task that removes the
// cause. A marker lists what was half done before, which is not hrun's work and may be broken for good.

// markers is their directory. Its name has the version of the format.
const markers sh.Script = `"$hrun_state"/dpkg-unfinished-1`

// readMarkers defines two functions. "find_half_done" takes stock of dpkg, and "left_by MARKER" then prints
// "package state" for what the marker does not list. A marker that is empty was never written, and counts nothing.
const readMarkers sh.Script = `find_half_done() {
	half_done=$(dpkg-query -W -f '${binary:Package} ${db:Status-Status}\n') &&
	half_done=$(printf '%s\n' "$half_done" | awk 'NF && $2 !~ /^(installed|config-files|not-installed)$/')
}
left_by() {
	[ -n "$half_done" ] && [ -s "$1" ] || return 0
	printf '%s\n' "$half_done" | awk 'NR == FNR { before[$1]; next } !($1 in before)' "$1" -
}
`

// writeMarkers defines "mark SUBJECT...", which keeps existing markers, and "drop_finished". Neither fails: a
// removal must still work on a full disk.
const writeMarkers = readMarkers + `mark() (
	[ -n "$hrun_state" ] && find_half_done && mkdir -p ` + markers + ` && cd ` + markers + ` || exit 0
	for subject; do [ -s "$subject" ] || printf '%s\n' "$half_done" >"$subject"; done
	` + atomicwrite.Sync + ` "$@" . .. || :
) 2>/dev/null
drop_finished() (
	[ -d ` + markers + ` ] && find_half_done || exit 0
	set +f
	for marker in ` + markers + `/*; do [ -n "$(left_by "$marker")" ] || rm -f "$marker"; done
	rmdir ` + markers + ` || :
) 2>/dev/null
`

// tellUnfinished prints "unfinished" if a subject in $@ has a marker, and "unfinished PACKAGE STATE" for what
// its transaction has left. Without a marker, it starts no process.
const tellUnfinished = `if [ -d ` + markers + ` ]; then (
` + readMarkers + `unset half_done
for subject; do
	[ -e ` + markers + `/"$subject" ] || continue
	[ -n "${half_done+known}" ] || find_half_done || exit
	echo unfinished
	left_by ` + markers + `/"$subject" | sed 's/^/unfinished /'
done
) fi`

// markedRepair precedes [marked]. A repair needs markers too, since it may activate triggers.
func markedRepair(subjects []string) sh.Script {
	return sh.Group(writeMarkers + sh.Lines(sh.Cmd("mark", subjects...), sh.Group(repair), "drop_finished"))
}

// marked runs apt-get, and leaves markers if that is interrupted, or fails with packages half done.
func marked(subjects []string, aptGet sh.Script) sh.Script {
	return sh.Subshell(sh.Cmd("set", append([]string{"--"}, subjects...)...) + `
mark "$@"
` + sh.Subshell(aptGet) + `
status=$?
if [ "$status" = 0 ]; then (cd ` + markers + ` && rm -f -- "$@"); else ` + sh.Subshell(dropSound) + `; fi 2>/dev/null
drop_finished
exit "$status"`)
}

// dropSound leaves the failure to the subjects in $@ that are half done themselves, if there are any. The others may
// be from a merged set, which must not fail ahead of the task that removes the cause.
const dropSound = `find_half_done && cd ` + markers + ` || exit
sound= blamed=
for subject; do
	if printf '%s\n' "$half_done" | sed 's/[: ].*//' | grep -qxF -e "${subject%%:*}"; then blamed=1; else sound="$sound $subject"; fi
done
[ -z "$blamed" ] || rm -f -- $sound`

// finish configures what the transactions of the subjects have left. It goes by the states afterwards, because
// dpkg also fails for packages that were broken before.
func finish(subjects []string, timeout time.Duration) sh.Script {
	return sh.Lines(sh.Group(installer.Await(aptLocks, "", timeout)), sh.Group(writeMarkers+`find_left() {
	find_half_done || exit
	left=$(for subject in `+words(subjects)+`; do left_by `+markers+`/"$subject"; done | sort -u)
}
find_left
if [ -n "$left" ]; then
	`+configurePending+`
	find_left
fi
drop_finished
if [ -n "$left" ]; then
	printf '%s\n' "$left" >&2
	printf 'an earlier run left these packages half done; repair or remove them, or accept that by removing %s\n' `+markers+` >&2
	exit 1
fi`))
}

// unfinished is what [tellUnfinished] has printed.
type unfinished struct {
	isMarked bool
	left     []string // "package state"
}

// cutUnfinished separates those lines from the rest of a probe's output.
func cutUnfinished(got string) (u unfinished, rest string) {
	var others strings.Builder
	for line := range strings.Lines(got) {
		left, isLeft := strings.CutPrefix(strings.TrimSuffix(line, "\n"), "unfinished ")
		switch {
		case line == "unfinished\n":
			u.isMarked = true
		case isLeft:
			u.left = join(u.left, []string{left})
		default:
			others.WriteString(line)
		}
	}
	return u, others.String()
}

// plan adds the step that finishes an earlier transaction. It follows the new one, which may remove the cause
// of a failure, and whose diff has the lines in shown.
func (u unfinished) plan(c *tasks.Change, shown, subjects []string, timeout time.Duration) {
	left := slices.DeleteFunc(slices.Clone(u.left), func(line string) bool { return slices.Contains(shown, line) })
	switch {
	case len(left) > 0:
		c.Add(tasks.Step{
			Op: tasks.Update, Field: "earlier transaction", Was: strings.Join(left, "\n"), Want: "finished", Do: finish(subjects, timeout),
			Summary: tasks.Summary{Planned: "would finish an earlier transaction", Done: "finished an earlier transaction"},
		})
	case u.isMarked && len(shown) == 0: // or else the marker would answer for whatever breaks next
		c.Add(tasks.Step{Field: staleMarker, Was: "present", Want: "absent", Do: finish(subjects, timeout)})
	}
}

// staleMarker is the field of the step that removes the marker of work that something else has finished.
const staleMarker = "marker of a finished transaction"

// excuseStaleMarker keeps that step from counting as a change of the host.
func excuseStaleMarker(c *tasks.Change) {
	if len(c.Steps) == 1 && c.Steps[0].Field == staleMarker {
		c.Found = uncounted.Note
	}
}
