package restore

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// defineLook defines a function that reads $path without following any link. It sets:
//
//	$kind    a [hostrecord.Type]; absent if a link or a file is on the way
//	$placed  to "yes" if its directory is there, which is then the current one
//	$n       its name
//	$value   the digest of a file, if that is readable, or the target of a link
//	$now_mode, $now_uid, $now_gid, $now_size, $now_modified, $now_changed, $now_inode, $now_links
const defineLook sh.Script = `look() {
	d=${path%/*} n=${path##*/} kind=absent placed= value=
	now_mode=0 now_uid=0 now_gid=0 now_size=0 now_modified=0 now_changed=0 now_inode=0 now_links=0
	if ! cd -P "${d:=/}" 2>/dev/null; then
		until [ -e "${d:-/}" ]; do d=${d%/*}; done
		[ ! -d "${d:=/}" ] || [ -x "$d" ] || { printf 'cannot look into %s\n' "$d" >&2; return 1; }
		return 0
	fi
	[ "$PWD" = "$d" ] || return 0
	placed=yes
	if [ -L "./$n" ]; then
		kind=link value=$(readlink "./$n" && echo .) || return
		value=${value%??}
	elif [ -d "./$n" ]; then
		kind=directory
	elif [ -f "./$n" ]; then
		kind=file
		[ ! -r "./$n" ] || value=$(sha256sum <"./$n") || return
		value=${value%% *}
	elif [ -e "./$n" ]; then
		kind=special
	else
		return 0
	fi
	numbers=$(stat -c '%a %u %g %s %Y %Z %i %h' "./$n") || return
	set -- $numbers
	now_mode=$1 now_uid=$2 now_gid=$3 now_size=$4 now_modified=$5 now_changed=$6 now_inode=$7 now_links=$8
}
`

// Found is what is at a path now.
type Found struct {
	hostrecord.State
	Placed  bool  // its directory is there, and no link leads to that
	Changed int64 // the time of its last change of any kind, in seconds since 1970
	Inode   uint64
	Links   int
	Newer   bool // it was modified after the log
	Entries int  // of a directory, without hrun's staging directories
	NoCopy  bool // the copy that was asked about is missing or damaged
}

// A Query asks for a path, and whether the copy of an earlier file is intact.
type Query struct {
	Path string
	Copy string           // absolute; may be empty
	Was  hostrecord.State // of the file that was copied
}

// Survey returns a script that reads many paths, for [ParseSurvey]. Log is the file that their times are compared with.
func Survey(log string, queries []Query) sh.Script {
	var b strings.Builder
	b.WriteString(string(defineLook + `log=` + sh.Word(log) + `
stat -c %Y "$log" || exit
survey() {
	path=$1 copy=$2 mode=$3 owner=$4 sum=$5 newer= count=0 broken=
	look || exit
	[ $kind != file ] || [ ! "./$n" -nt "$log" ] || newer=yes
	if [ $kind = directory ]; then
		[ -r "./$n" ] && cd -P "./$n" || { printf 'cannot look into %s\n' "$path" >&2; exit 1; }
		for entry in * .[!.]* ..?*; do
			[ ! -e "./$entry" ] && [ ! -L "./$entry" ] || ` + staging + ` || count=$((count + 1))
		done
	fi
	[ -z "$copy" ] || ` + intact(`"$copy"`) + ` || broken=yes
	printf '%s\0' "$kind $now_mode $now_uid $now_gid $now_size $now_modified $now_changed $now_inode $now_links $count -$placed -$newer -$broken" "$value"
}
`))
	for _, q := range queries {
		b.WriteString(string(sh.Cmd("survey", q.Path, q.Copy, octal(q.Was.Mode), owner(q.Was), q.Was.Digest)) + "\n")
	}
	return sh.Script(b.String())
}

// ParseSurvey returns the answer to each query by its path, and the time of the log's last line by the host's clock.
func ParseSurvey(output string, queries []Query) (found map[string]Found, logged int64, err error) {
	first, rest, _ := strings.Cut(output, "\n")
	logged, err = strconv.ParseInt(first, 10, 64)
	fields := strings.Split(rest, "\x00")
	if err != nil || len(fields) != 2*len(queries)+1 {
		return nil, 0, errors.New("the host has not described all paths")
	}
	found = map[string]Found{}
	for i, q := range queries {
		var f Found
		var placed, newer, broken string
		_, err := fmt.Sscanf(fields[2*i], "%s %o %d %d %d %d %d %d %d %d %s %s %s",
			&f.Type, &f.Mode, &f.UID, &f.GID, &f.Size, &f.Modified, &f.Changed, &f.Inode, &f.Links, &f.Entries, &placed, &newer, &broken)
		if err != nil {
			return nil, 0, fmt.Errorf("the host has described %s as %q", q.Path, fields[2*i])
		}
		f.State = withValue(f.State, fields[2*i+1])
		f.Placed = placed != "-"
		f.Newer = newer != "-"
		f.NoCopy = broken != "-"
		found[q.Path] = f
	}
	return found, logged, nil
}

func withValue(s hostrecord.State, value string) hostrecord.State {
	if s.Type == hostrecord.Link {
		s.Target = value
	} else {
		s.Digest = value
	}
	return s
}

func octal(mode uint32) string { return strconv.FormatUint(uint64(mode), 8) }

func owner(s hostrecord.State) string { return fmt.Sprintf("%d:%d", s.UID, s.GID) }

// SameContent reports whether two states differ in nothing but owner and mode.
func SameContent(a, b hostrecord.State) bool {
	a.Mode = b.Mode
	a.UID, a.GID = b.UID, b.GID
	return a.Same(b)
}
