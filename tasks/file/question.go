package file

import (
	"strconv"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/owner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// queryPaths runs one stat(1) and one sha256sum(1) for all subjects, which are
// "state:PATH" or "digest:PATH". For subject N it sets
//
//	pathN    empty if a symbolic link is above it: the probe decides whether to follow that
//	stateN   "RAWMODE SIZE MODE UID:GID USER:GROUP", empty if stat failed
//	digestN  empty unless it was asked for and the file is readable and at most 1 MiB
//
// Both tools print in the order of their arguments, and leave out what they cannot
// read. sha256sum marks a line with a backslash if it has escaped the name.
const queryPaths sh.Script = `set -f; IFS='
'
n=0 list= asked= last=. known=
for subject; do
	n=$((n + 1)) p=${subject#*:}
	if [ "${p%/*}" != "$last" ]; then
		last=${p%/*} q=${p%/*}
		until [ -z "$q" ] || [ -L "$q" ]; do q=${q%/*}; done
	fi
	if [ -n "$q" ]; then p=; else list=$list$IFS$p asked=$asked$IFS$n; fi
	eval "path$n=\$p need$n=${subject%%:*} state$n= digest$n= text$n="
done
[ -n "$list" ] || return
set -- $(stat -c "%n$IFS%f %s %a %u:%g %U:%G" $list)
list= hashed=
for n in $asked; do
	eval "p=\$path$n need=\$need$n"
	[ "$1" = "$p" ] || continue
	eval "state$n=\$2"
	case $need$2 in digest8*)
		size=${2#* }
		[ "${size%% *}" -gt 1048576 ] || list=$list$IFS$p hashed=$hashed$IFS$n ;;
	esac
	shift 2
done
[ -z "$list" ] || set -- $(sha256sum $list)
for n in $hashed; do
	while case $1 in \\*) ;; *) false ;; esac; do shift; done
	eval "p=\$path$n"
	if [ "${1#*  }" = "$p" ]; then eval "digest$n=\${1%% *}"; shift; fi
done
` + pathOwner + "\n" + pathHead + "\n" + pathDigest + "\n" + pathText

// pathOwner defines "path_owner OWNER", which succeeds if [owner.Look] would print nothing.
const pathOwner sh.Script = `path_owner() {
	[ "$1" = "${1:+$known}" ] && return
	for x in "-user ${1%:*}" "-group ${1#*:}"; do
		case ${x#* } in root) ;; *[!0-9]*) find / -prune "${x%% *}" "${x#* }" >/dev/null || return ;; esac
	done
	known=$1
}`

// pathHead defines "path_head N [OWNER]", which prints the first line of [look] and
// sets $kind. It fails if OWNER does not exist. Only the tests of the probe can find a path absent, never a
// failure of stat. Some shells' echo, which the probe uses, interprets backslashes.
const pathHead sh.Script = `path_head() {
	n=$1 kind=
	eval "p=\$path$n state=\$state$n"
	[ -n "$p" ] || return
	case $state in
	*\\*) return 1 ;;
	8*) kind=file ;;
	4*) kind=directory ;;
	a*) kind=link; path_owner "$2" && l=$(readlink "$p") && printf 'link %s\n' "$l"; return ;;
	'')
		[ ! -L "$p" ] && [ ! -e "$p" ] && path_owner "$2" || return
		d=${p%/*} kind=absent
		until [ -z "$d" ] || [ -e "$d" ]; do d=${d%/*} kind=missing; done
		[ -d "$d/" ] && [ -x "$d/" ] && echo $kind
		return ;;
	*) return 1 ;;
	esac
	state=${state#* }
	[ -z "$2" ] || case "$state " in *" $2 "*) ;; *) path_owner "$2" || return ;; esac
	echo "$kind ${state#* }"
}`

// pathDigest defines "path_digest WANTED [LIMIT]", which follows path_head. If the digest
// differs, it adds a text of up to LIMIT bytes. All answers together may be only so long, so
// after 2 MiB it leaves texts to the probes. The dot keeps the last newlines.
const pathDigest sh.Script = `path_digest() {
	[ $kind = file ] || return 0
	eval "h=\$digest$n"
	[ -n "$h" ] || return
	[ "$h" != "$1" ] || { echo "$h"; return; }
	size=${state%% *}
	echo "$h $size"
	[ "$size" -le "${2:--1}" ] || return 0
	shown=$((${shown:-0} + size))
	[ $shown -le 2097152 ] || return
	if [ "$size" -le ` + readLimit + ` ]; then ` + readText + `; else text=$(cat "$p" - <<END
.
END
) && text=${text%.}; fi || return
	[ ${#text} != "$size" ] || printf %s "$text"
}`

// readText reads $p into $text without starting a process. The shell reads byte by byte, so
// beyond readLimit bytes cat is faster. It also drops NUL bytes and hides read errors: the
// length reveals both, unless the size is 0.
const (
	readText sh.Script = `text=; while IFS= read -r line; do text="$text$line
"; done <"$p" && text=$text$line`
	readLimit sh.Script = "8192"
)

// pathText defines path_text, which follows path_head.
const pathText sh.Script = `path_text() {
	[ $kind = file ] || return 0
	size=${state%% *}
	[ "$size" -gt 0 ] && [ "$size" -le ` + readLimit + ` ] || return
	eval "text=\$text$n"
	if [ -z "$text" ]; then
		` + readText + ` || return
		eval "text$n=\$text"
	fi
	[ ${#text} = "$size" ] && printf 'text\n%s' "$text"
}`

// question returns the question for a probe that is made with [look]. need is
// "state" or "digest". then prints what follows the first line, or fails.
func question(probe sh.Script, need, path, wantedOwner string, then sh.Script) tasks.Question {
	if CheckPath(path) != nil {
		return tasks.Question{}
	}
	head := sh.Script("path_head $1")
	if owner.Look(wantedOwner) != "" {
		head += " " + sh.Word(state{ids: "0:0"}.completed(wantedOwner))
	}
	return tasks.Question{Probe: probe, Query: queryPaths, Subject: need + ":" + path, Answer: sh.Lines(head, then)}
}

func (b body) question() tasks.Question {
	if b.ifAbsent {
		return b.asking(question(b.probe(), "state", b.path, b.owner, ""))
	}
	args := []string{b.source.digest(), strconv.Itoa(shown)}
	if b.secret {
		args = args[:1]
	}
	then := sh.Cmd("path_digest", args...)
	if b.mayOpenLink() {
		then = sh.Lines("[ $kind != link ]", then)
	}
	return b.asking(question(b.probe(), "digest", b.path, b.owner, then))
}
