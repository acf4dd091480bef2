package restore

import (
	"fmt"
	"strconv"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// defineLook defines a function that reads $path without following any link. It sets:
//
//	$kind    a [hostrecord.Type]; absent if a link or a file is on the way
//	$placed  to "yes" if its directory is there, which is then the current one
//	$n       its name
//	$value   the digest of a file, if that is readable and $shallow is empty, or the target of a link
//	$now_mode, $now_uid, $now_gid, $now_size, $now_modified, $now_inode, $now_links
const defineLook sh.Script = `look() {
	d=${path%/*} n=${path##*/} kind=absent placed= value=
	now_mode=0 now_uid=0 now_gid=0 now_size=0 now_modified=0 now_inode=0 now_links=0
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
		[ -n "${shallow-}" ] || [ ! -r "./$n" ] || value=$(sha256sum <"./$n") || return
		value=${value%% *}
	elif [ -e "./$n" ]; then
		kind=special
	else
		return 0
	fi
	numbers=$(stat -c '%a	%u	%g	%s	%Y	%i	%h' "./$n") || { kind=absent; [ ! -e "./$n" ]; return; }
	set -- $numbers
	now_mode=$1 now_uid=$2 now_gid=$3 now_size=$4 now_modified=$5 now_inode=$6 now_links=$7
}
`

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

// sameContent reports whether two states differ in nothing but owner and mode.
func sameContent(a, b hostrecord.State) bool {
	a.Mode = b.Mode
	a.UID, a.GID = b.UID, b.GID
	return a.Same(b)
}
