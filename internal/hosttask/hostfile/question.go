package hostfile

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// query runs one stat(1) and one sha256sum(1) for all subjects, which are "state:PATH" or
// "digest:PATH". For subject N it sets
//
//	look_pathN    empty if there is a link above it
//	look_stateN   its status, empty if stat failed
//	look_digestN  empty unless it was asked for, and the file is readable and at most 1 MiB
//
// Both tools print in the order of their arguments, and leave out what they cannot read. The
// answers look up an owner only if it differs from the last one.
const query sh.Script = `set -f; IFS='
'
n=0 list= asked= last=. look_user= look_group=
for subject; do
	n=$((n + 1)) p=${subject#*:}
	if [ "${p%/*}" != "$last" ]; then
		last=${p%/*} q=${p%/*}
		until [ -z "$q" ] || [ -L "$q" ]; do q=${q%/*}; done
	fi
	if [ -n "$q" ]; then p=; else list=$list$IFS$p asked=$asked$IFS$n; fi
	eval "look_path$n=\$p look_need$n=${subject%%:*} look_state$n= look_digest$n= look_text$n="
done
[ -n "$list" ] || return
set -- $(stat -c "%n$IFS` + status + `" $list)
list= hashed=
for n in $asked; do
	eval "p=\$look_path$n need=\$look_need$n"
	[ "$1" = "$p" ] || continue
	eval "look_state$n=\$2"
	size=${2#* }
	case $need$2 in digest8*) [ "${size%% *}" -gt 1048576 ] || list=$list$IFS$p hashed=$hashed$IFS$n ;; esac
	shift 2
done
[ -z "$list" ] || set -- $(sha256sum $list)
for n in $hashed; do
	eval "p=\$look_path$n"
	if [ "${1#*  }" = "$p" ]; then eval "look_digest$n=\${1%% *}"; shift; fi
done
look_head() {
	n=$1 l=
	eval "p=\$look_path$n s=\$look_state$n h=\$look_digest$n"
	[ -n "$p" ] || return
	printf 'path %s\numask ' "$p$3"; umask; printf 'at %s\n' "$p"
	if [ -z "$s" ]; then
		[ ! -L "$p" ] && [ ! -e "$p" ] || return
		d=${p%/*} q=absent size=0
		until [ -z "$d" ] || [ -e "$d" ]; do d=${d%/*} q=$2; done
		[ -d "$d/" ] && [ -x "$d/" ] && echo "$q"
		return
	fi
	size=${s#* }; size=${size%% *}
	printf 'is %s\n' "$s"
	case $s in a*) l=$(readlink "$p") && [ -e "$p" ] && case $l in *'
'*) false ;; esac && printf 'link %s\n' "$l" ;; esac
}
look_user() { [ "$1" = "$look_user" ] || { ` + findUser + `; look_user=$1; }; echo "user $uid"; }
look_group() { [ "$1" = "$look_group" ] || { ` + findGroup + `; look_group=$1; }; echo "group $gid"; }
look_backups() {
	case $s in 8*) for x in "$p".[0-9]*@??:??:??~; do case $x in *'
'*) continue ;; esac; [ ! -f "$x" ] || printf 'backup %s\n' "${x#"$p"}"; done ;; esac
}
look_digest() {
	case $s in 8*) ;; *) return 0 ;; esac
	[ -n "$h" ] && echo "sum sha256 $h" || return
	[ "$h" = "${1:-$h}" ] || look_text "preview $size"
}
look_text() {
	case $s in 8*) ;; *) return 0 ;; esac
	[ "$size" -gt 0 ] && [ "$size" -le 8192 ] || return
	eval "text=\$look_text$n"
	if [ -z "$text" ]; then
		while IFS= read -r line; do text="$text$line
"; done <"$p" || return
		text=$text$line
		eval "look_text$n=\$text"
	fi
	[ ${#text} = "$size" ] && printf '%s\n%s' "${1:-text}" "$text"
}`

// Question returns the question for a probe that starts with that of the look. The test then
// must fail if the rest of the probe would print anything. It gets $p and $l as the probe
// sets them.
func (l Look) Question(probe, then sh.Script) tasks.Question {
	name, plain := l.Path.plain()
	digest := slices.Equal(l.Sums, []string{"sha256"}) && l.Unless != ""
	if !plain || strings.ContainsAny(name, "\\\n\r") || l.details() != "" || !digest && (len(l.Sums) > 0 || l.Preview) {
		return tasks.Question{}
	}
	need := "state:"
	if digest {
		need = "digest:"
	}
	user, group := l.unlessOwned()
	return tasks.Question{Probe: probe, Query: query, Subject: need + name, Answer: sh.Lines(
		"look_head $1 "+l.missing()+" "+sh.Word(l.Path.String()[len(name):]),
		hosttask.If(l.Into != "", `[ ! -d "$p" ]`),
		hosttask.If(l.Follow, `[ -z "$l" ]`),
		hosttask.If(!digest && !l.Text, `[ "$size" -le 65536 ]`), // see busy
		hosttask.If(l.Caller, "[ -O / ]"),
		user, group,
		hosttask.If(l.Backups, "look_backups"),
		hosttask.If(l.Account, "case $s in 8*) "+own+" ;; esac"),
		hosttask.If(digest, "look_digest "+hosttask.If(l.Preview, sh.Word(l.Unless))),
		hosttask.If(l.Text, "look_text"),
		then,
	)}
}
