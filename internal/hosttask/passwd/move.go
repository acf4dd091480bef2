package passwd

import (
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A move of a home has a record until it is complete, because "usermod -m" changes the account
// first and leaves no trace of the old directory. Its lines are the version, the old path and
// the new one, and then "copied" once another file system has all the files.
func moveRecord(user string) sh.Script { return sh.Word("/var/lib/hrun/moving-home/" + user) }

// lookForMove prints the old path as "moving" if a move is unfinished.
func lookForMove(user string) sh.Script {
	return `if [ -r ` + moveRecord(user) + ` ]; then { read -r _; IFS= read -r old; } <` + moveRecord(user) + `; printf 'moving %s\n' "$old"; fi` + "\n"
}

// startMove records a move, and then makes it.
func (a account) startMove(from, to string) sh.Script {
	return "record=" + moveRecord(a.Name) + " old=" + sh.Word(from) + " new=" + sh.Word(to) + `
case $new/ in "${old%/}"/*) printf 'cannot move %s into itself\n' "$old" >&2; exit 12 ;; esac
if [ ! -d "$old" ]; then printf '%s is not a directory\n' "$old" >&2; exit 12; fi
if [ -e "$new" ]; then printf 'directory %s exists: remove it, or leave out move_home\n' "$new" >&2; exit 12; fi
mkdir -p "${record%/*}" && printf '1\n%s\n%s\n' "$old" "$new" >"$record~" && ` + atomicwrite.Sync + ` "$record~" && mv "$record~" "$record" || exit
` + a.usermod("-d", to) + ` || { status=$?; rm "$record"; exit $status; }
` + a.finishMove()
}

// finishMove goes on from any point of a move. It removes the old directory only once the copy
// has taken the new one's place.
func (a account) finishMove() sh.Script {
	return "record=" + moveRecord(a.Name) + `
{ read -r version; IFS= read -r old; IFS= read -r new; read -r copied; } <"$record"
[ "$version" = 1 ] || { echo "$record is from a later release of hrun" >&2; exit 1; }
parent=$(dirname -- "$new"); stage=$parent/.hrun-$(basename -- "$new")
` + login.Start + `usermod -d "$new" ` + sh.Word(a.Name) + ` >/dev/null && mkdir -p -- "$parent" || exit
if [ -z "$copied" ] && [ -e "$old" ]; then
	if [ "$(stat -c %d -- "$old")" = "$(stat -Lc %d -- "$parent")" ]; then mv -T -- "$old" "$new"
	else rm -rf -- "$stage" && cp -aT -- "$old" "$stage" && sync -f "$stage" && echo copied >>"$record" && copied=yes
	fi || exit
fi
if [ -n "$copied" ]; then
	[ ! -e "$stage" ] || mv -T -- "$stage" "$new" || exit
	[ -d "$new" ] || { printf 'the copy of %s has gone; remove %s to keep the original\n' "$old" "$record" >&2; exit 1; }
	rm -rf -- "$old" || [ -z "$(ls -A -- "$old")" ] || exit # a mount point stays
fi
` + atomicwrite.Relabel(`"$new"`) + `
rm "$record"`
}
