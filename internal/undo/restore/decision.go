package restore

import (
	"fmt"
	"path"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// defineDecide defines "find_logs ID...", and "decide", which reads those logs and their paths, and changes nothing.
// With $force, it also restores what has changed since. It prints lines whose fields are escaped as in a log:
//
//	restore  PATH TRAITS FIRST TIME PARENT-TIME POSITION TO MODE OWNER COPY COPIED NOW MODE OWNER
//	same     likewise, for a path that is as it was already
//	stays    TEXT [PATH]      something that is not reversed
//	refused  TEXT [PATH]      likewise, but "hrun undo" only goes on with --partial
//	unit     UNIT MANAGER BOOT ACTIVE MASK VERB
//	reload                    systemd has to read its files again
//	pending  MARKER NOTES     a handler that the undo does not repeat
//	repeated MARKER NOTES     one that it does
//	mark     FILE LINE        a [hostrecord.Restored]
//	final                     a recipe of the run is not to be undone
//	decided                   the last line
//
// Throughout, words are split at tabs only, and no pattern is expanded.
func defineDecide() sh.Script {
	return `export LC_ALL=C
tab=$(printf '\t') newline='
'
` + defineLook + defineChanges + defineEvents + defineWritten + defineJudge + defineWhole + defineMarks + defineUnits + `
say() { printf '%s\n' "$*"; }

# ask calls a function of the caller, if there is one; see OnHost.
ask() {
	[ "$hooks" = yes ] || return
	(set +f; IFS=" $tab$newline"; "$@") </dev/null
}

# plain sets $plain to the text of a field.
plain() {
	plain=$1
	case $1 in *\\*) plain=$(printf '%b.' "$1") && plain=${plain%.} ;; esac
}

# escape sets $escaped to the field for a text.
escape() {
	escaped=$1
	case $1 in *\\* | *"$tab"* | *"$newline"*)
		escaped=$(printf '%s.\n' "$1" | sed -e 's/\\/\\\\/g' -e "s/$tab/\\\\t/g" -e '$!s/$/\\n/' | tr -d '\n') && escaped=${escaped%.}
	esac
}

is_intact() {
	sum=${2#-}
	case $copy in */../*) return 1 ;; esac
	` + intact(`"$1"`) + `
}

# find_logs takes the newest run first, and sets $logs to their directories, oldest first.
find_logs() {
	record=$PWD logs=
	for id do
		for dir in [0-9]*-"$id"; do
			[ "${dir#*-}" != "$id" ] || [ ! -f "$dir/log" ] || logs=$dir$tab$logs
		done
	done
}

decide() (
	set -f
	IFS=$tab
	read_changes
	events=$(print_events | sort) || exit
	printf '%s\nend\n' "$events" | { judge_paths; print_units; print_markers; say decided; }
)
`
}

// Decide returns the script that decides how a run is undone, for [ParseDecision]. It changes nothing.
func Decide(run string, force bool) sh.Script {
	settings := sh.Script("hooks= force=\n")
	if force {
		settings = "hooks= force=yes\n"
	}
	return hostrecord.Enter + defineDecide() + settings + sh.Cmd("find_logs", run) + `
decision=$(decide) || exit
printf '%s\n' "$decision"
printf '%s\n' "$decision" | {
	needed=0
	while IFS=$tab read -r word _ traits _ _ _ _ _ _ _ _ _ now _; do
		if [ "$word" = restore ] && has_trait content && [ "${now%% *}" != absent ]; then
			size=${now#* }
			needed=$((needed + ${size%%:*} / 1024 + 5)) # KiB, with a block to spare
		fi
	done
` + hostrecord.ReadFree + `	[ $needed = 0 ] || [ $((needed + ` + sh.Script(strconv.Itoa(hostrecord.LeastFree>>10)) + `)) -le "$_rec_x" ] || echo full
}`
}

// Decision says how a run is undone in one account.
type Decision struct {
	Paths   []Target // that are restored, or are as they were already; parents first
	Units   []Unit
	Pending []hostrecord.Marker // the handlers that are not repeated
	Marks   []hostrecord.Restored

	Stays   []Remark // what is not reversed
	Refused []Remark // likewise, although the run could have been expected to be

	ReloadsSystemd bool
	Final          bool // a recipe of the run is not to be undone
	Full           bool // the record's disk has no room for what the undo replaces
}

// Target is what becomes of one path.
type Target struct {
	Task     Path
	Due      bool // it is not as it was yet
	Forced   bool // it has changed since the run
	Position int  // of its last change, among those of the other paths
}

// Unit is all that a run has done to one unit.
type Unit struct {
	hostrecord.Unit
	Before hostrecord.UnitState
	Repeat hostrecord.Verb // may be empty
}

// Remark is a sentence for the user.
type Remark struct {
	Text string
	Path string // that it is about; may be empty
}

// ParseDecision returns what [Decide] has printed. Dir is [hostrecord.Record.Dir].
func ParseDecision(output, dir string) (d Decision, err error) {
	complete := false
	for line := range strings.Lines(output) {
		var f [15]string
		copy(f[:], strings.Split(strings.TrimSuffix(line, "\n"), "\t"))
		for i, field := range f {
			f[i] = hostrecord.Unescape(field)
			if field == "-" {
				f[i] = ""
			}
		}
		switch f[0] {
		case "restore", "same":
			t, err := parseTarget(f, dir)
			if err != nil {
				return d, fmt.Errorf("the record of %s is damaged: %w", f[1], err)
			}
			d.Paths = append(d.Paths, t)
		case "stays":
			d.Stays = append(d.Stays, Remark{f[1], f[2]})
		case "refused":
			d.Refused = append(d.Refused, Remark{f[1], f[2]})
		case "unit":
			before := hostrecord.UnitState{Boot: f[3], Active: f[4], Mask: f[5]}
			d.Units = append(d.Units, Unit{hostrecord.Unit{Name: f[1], Manager: f[2]}, before, hostrecord.Verb(f[6])})
		case "pending":
			d.Pending = append(d.Pending, hostrecord.Marker{File: f[1], Notes: f[2]})
		case "mark":
			d.Marks = append(d.Marks, hostrecord.Restored{File: f[1], Aspect: hostrecord.Aspect(f[2]), Path: f[3], Name: f[4]})
		case "reload":
			d.ReloadsSystemd = true
		case "final":
			d.Final = true
		case "full":
			d.Full = true
		case "decided":
			complete = true
		}
	}
	if !complete {
		return d, fmt.Errorf("the host has not read all of its record in %s", dir)
	}
	return d, nil
}

func parseTarget(f [15]string, dir string) (t Target, err error) {
	has := func(trait string) bool { return strings.Contains(f[2], ","+trait+",") }
	t = Target{Due: f[0] == "restore", Forced: has("forced")}
	t.Task = Path{Path: f[1], KeepsContent: !has("content"), Detach: has("detach"), ResultUsed: has("used"), Time: f[4], ParentTime: f[5]}
	t.Position, err = strconv.Atoi(f[6])
	if err == nil {
		t.Task.To, err = parseState(f[7], f[8], f[9])
	}
	if err == nil {
		t.Task.From, err = parseState(f[12], f[13], f[14])
	}
	if has("content") && t.Task.To.Type == hostrecord.File {
		t.Task.Copy = path.Join(dir, f[10])
		t.Task.Copied = f[11]
	}
	return t, err
}

// parseState takes a content as in [defineWritten].
func parseState(content, mode, owner string) (s hostrecord.State, err error) {
	kind, rest, _ := strings.Cut(content, " ")
	stamp, value, _ := strings.Cut(rest, " ")
	s.Type = hostrecord.Type(kind)
	if !s.Exists() {
		return s, nil
	}
	_, err = fmt.Sscanf(stamp+" "+mode+" "+owner, "%d:%d %o %d:%d", &s.Size, &s.Modified, &s.Mode, &s.UID, &s.GID)
	if value != "-" || s.Type == hostrecord.Link {
		s = withValue(s, value)
	}
	return s, err
}
