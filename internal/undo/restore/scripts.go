package restore

import (
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The scripts in this file change one path. Each is a subshell that takes its arguments from
// variables, so that a task and the host itself can use the same text:
//
//	$path    absolute, and without a link on the way
//	$mode    in octal
//	$owner   UID:GID
//	$copy    the file that has the content, whose SHA-256 digest is $sum unless that is empty
//	$copied  MODE:UID:GID of the file when it was copied
//	$target  of a link

// enter changes to the directory of $path, and sets $d and $n to that and the name. The record has
// real paths, so any link on the way is new, and none is followed. The shell stays in the directory
// even if another user replaces it.
const enter sh.Script = `d=${path%/*} n=${path##*/}
cd -P "${d:=/}" 2>/dev/null && [ "$(pwd -P && echo .)" = "$d
." ] || { printf '%s is no longer a directory that can be entered without a link\n' "$d" >&2; exit 1; }
`

// inPlace sets the owner and the mode of "./$n". It goes through a descriptor, since chmod(1) would follow a link
// that another user has swapped in. With fewer than five digits, chmod(1) keeps a directory's set-ID bits.
const inPlace sh.Script = `{
	at=/proc/self/fd/3
	[ "$(readlink $at)" = "$(printf %s "$path")" ] || { printf 'another process is modifying %s\n' "$d" >&2; exit 1; }
	{ [ "$(stat -Lc %u:%g $at)" = "$owner" ] || chown "$owner" $at; } && chmod "00$mode" $at
} 3<"./$n"`

// setAttributes changes the owner and the mode of a file or a directory, and so of its hard links too.
const setAttributes = "(\n" + enter + inPlace + "\n)"

// remove never removes a directory that has entries, except for [staging] directories.
const remove = "(\n" + enter + `if [ -d "./$n" ] && [ ! -L "./$n" ]; then
	(cd -P "./$n" && [ "$(pwd -P)" = "$path" ] && for entry in .hrun.*; do ! ` + staging + ` || rm -rf "./$entry"; done) 2>/dev/null
	rmdir "./$n"
else
	rm -f "./$n"
fi
)`

// staging succeeds if $entry, in the current directory, is a staging directory that a killed run has left.
const staging sh.Script = `{ case $entry in .hrun.[0-9]*.??????) ;; *) false ;; esac && [ ! -L "./$entry" ] && [ -d "./$entry" ] && [ -O "./$entry" ]; }`

// writeFile replaces the path atomically. The file gets the ACL and the extended attributes of the copy, and the
// present time, since programs that compare times must see the change. A needless chown(2) would clear
// its capabilities.
func writeFile() sh.Script {
	return "(\n" + enter + atomicwrite.Here(
		`{ cp -P --preserve=all "$copy" "./$n" 2>/dev/null || { rm -f "./$n" && cp -pP "$copy" "./$n"; }; }`,
		`{ `+intact(`"./$n"`)+` || { printf 'the copy %s is damaged\n' "$copy" >&2; exit 1; }; }`,
		`touch "./$n"`,
		`{ [ "$(stat -c %u:%g "./$n")" = "$owner" ] || chown "$owner" "./$n"; }`,
		`chmod "$mode" "./$n"`,
	) + "\n)"
}

// intact succeeds if a copy is the file that the record describes. One with another owner or mode may be a secret
// that a user has swapped in while it was copied. Only root can keep owners. The record clears the set-ID bits of a
// copy, and the permission for others to write.
func intact(file sh.Script) sh.Script {
	sameAttributes := `stated=$(stat -c %a:%u:%g ` + file + `) && [ "${stated#*:}" = "${copied#*:}" ] &&
	case ${copied%%:*} in *[!0-7]*) false ;; *) [ $((0${stated%%:*} | 06002)) = $((0${copied%%:*} | 06002)) ] ;; esac`
	return `{ [ -f ` + file + ` ] && [ ! -L ` + file + ` ] && { [ ! -O / ] || { ` + sameAttributes + `; }; } &&
	{ [ -z "$sum" ] || [ "$(sha256sum <` + file + `)" = "$sum  -" ]; }; }`
}

// writeLink replaces the path atomically.
func writeLink() sh.Script {
	return "(\n" + enter + atomicwrite.Here(
		`ln -s -- "$target" "./$n"`,
		`{ [ "$(stat -c %u:%g "./$n")" = "$owner" ] || chown -h "$owner" "./$n"; }`,
	) + "\n)"
}

// setTimes follows a change. It gives a directory that the run has removed its old time, since programs go by that
// to find the oldest release, for example. $time is that of $path, and $parent_time that of its directory, in
// seconds since 1970. Either may be empty.
const setTimes = `{ [ -z "$time$parent_time" ] || (` + enter + `[ -z "$time" ] || touch -c -h -d "@$time" "./$n"
[ -z "$parent_time" ] || touch -c -d "@$parent_time" .
) 2>/dev/null || :; }`

// makeDirectory replaces a file or a link, if there is one.
func makeDirectory() sh.Script {
	return "(\n" + enter + sh.Lines(
		`rm -f "./$n"`,
		`mkdir -m 700 "./$n"`,
		atomicwrite.LabelDirectory(`"./$n"`),
		inPlace,
	) + "\n)"
}
