package hostrecord

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// ReadPresent is like [Read], and also prints what is now at the recorded paths, for [Record.Edited].
const ReadPresent = Enter + PrintPresent

// PrintPresent is the part of [ReadPresent] that follows [Enter].
const PrintPresent = "(\n" + PrintAll + "\n) || exit\n{\n" + printStates + "\n} 2>/dev/null\nexit 0"

// presentSection is the name under which the states come, among the files of the record.
const presentSection = "present"

// printStates takes the paths from the after lines, the index and [inSyncFile], except those with an escape.
const printStates sh.Script = `printf '\n==> ` + presentSection + ` <==\n'
field='[^	]*	' name='\(\/[^	\\]*\)	.*'
paths=$(sed -n -e "s/^after	\($field\)\{7\}$name/\2/p" -e "s/^path	\($field\)\{11\}$name/\2/p" -e 's/^watch //p' \
	[0-9]*.index [0-9]*-*/log ` + inSyncFile + ` | sort -u)
` + statesOfPaths

// statesOfPaths prints the state of each line of $paths. It hashes files of up to 1 MiB, so that a log that has
// grown costs nothing, and gives up on a file system that hangs. Others may control the target of a link, so
// that must not start a line.
const statesOfPaths sh.Script = `IFS='
'
set -f
limit=
! command -v timeout >/dev/null || limit="timeout${IFS}10"
states() {
	lines=$(exec $limit stat -c '%f %s %u %g %Y %n' "$@")
	case $? in
	0) ;;
	1) for name do [ -e "$name" ] || [ -L "$name" ] || [ ! -x "${name%/*}/" ] || printf 'absent %s\n' "$name"; done ;;
	*) exit 0 ;;
	esac
	printf '%s\n' "$lines"
	set --
	for line in $lines; do
		name=/${line#*/} size=${line#* }
		case $line in
		8???' '*) [ "${size%% *}" -gt 1048576 ] || set -- "$@" "$name" ;;
		a???' '*)
			target=$(exec readlink "$name")
			case $target in *"$IFS"*) ;; *) printf 'link %s\t%s\n' "$name" "$target" ;; esac ;;
		esac
	done
	[ $# = 0 ] || $limit sha256sum "$@"
}
set --
for path in $paths; do
	set -- "$@" "$path"
	[ $# -lt 250 ] || { states "$@"; set --; }
done
[ $# = 0 ] || states "$@"`

// parseStates returns the states that printStates has printed, by path.
func parseStates(text string) map[string]State {
	states := map[string]State{}
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		head, rest, _ := strings.Cut(line, " /")
		name, target, _ := strings.Cut("/"+rest, "\t")
		state := states[name]
		switch digest := strings.TrimSpace(head); {
		case head == "absent":
			state.Type = Absent
		case head == "link":
			state.Target = target
		case isDigest(digest):
			state.Digest = digest
		default:
			state = parseStat(head)
		}
		states[name] = state
	}
	return states
}

// parseStat returns the unknown state for a line of something else.
func parseStat(fields string) (s State) {
	var mode uint32
	_, err := fmt.Sscanf(fields, "%x %d %d %d %d", &mode, &s.Size, &s.UID, &s.GID, &s.Modified)
	if err != nil {
		return State{}
	}
	s.Mode = mode & 0o7777
	switch mode >> 12 {
	case 0x8:
		s.Type = File
	case 0x4:
		s.Type = Directory
	case 0xa:
		s.Type = Link
	default:
		s.Type = Special
	}
	return s
}

// Edit is a path that is not as hrun has left it.
type Edit struct {
	Latest
	Removed bool
}

// Edited reports whether a path differed from what hrun had left there when [ReadPresent] ran. It returns
// false if either state is unknown.
func (r *Record) Edited(l Latest) (e Edit, edited bool) {
	now := r.present[l.Path]
	known := l.Left.Known() && now.Known() && (now.Type != Link || now.Target != "")
	return Edit{l, now.Type == Absent}, known && !now.Same(l.Left)
}

// HasEdits reports whether any path is edited.
func (r *Record) HasEdits() bool { return len(r.edits) > 0 }

// Edits returns the edited paths that a change may overwrite, sorted. Within a tree, only what hrun has
// created counts, since the rest may be the data of a program.
func (r *Record) Edits(change Intent) (edits []Edit) {
	named := slices.Concat(change.Paths, change.Trees)
	for _, name := range slices.Sorted(maps.Keys(r.edits)) {
		e := r.edits[name]
		holds := func(tree string) bool { return Below(e.Path, tree) || Below(e.Name, tree) }
		isNamed := slices.Contains(named, e.Path) || slices.Contains(named, e.Name) && r.names[e.Name] == e.Path
		if isNamed && !r.survives(e, change) || e.Created && slices.ContainsFunc(change.Trees, holds) {
			edits = append(edits, e)
		}
	}
	return edits
}

// readPresent finds the edits, given what printStates has printed.
func (r *Record) readPresent(text string) {
	r.present = parseStates(text)
	r.edits = map[string]Edit{}
	known := maps.Clone(r.Paths)
	for name := range r.inSync {
		if l, found := r.InSync(name); found {
			known[name] = l
		}
	}
	for name, l := range known {
		e, edited := r.Edited(l)
		lostAtBoot := e.Removed && strings.HasPrefix(name, "/run/")
		if edited && !lostAtBoot {
			r.edits[name] = e
		}
	}
}
