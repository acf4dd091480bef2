package git

import (
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// git checkout writes the files first, and the index and HEAD last. If it is interrupted, its work looks like
// somebody's edits. So a marker has the old and the new commit for as long as git works, and the next run takes
// back the files that are as in the new one.
//
// Invariant: when the marker is written, no file has a path that the new commit adds. So those are git's own.

// marker is relative to the repository. Its name has the version of the format.
const marker = ".git/hrun-checkout-1"

// marked runs a checkout of the commit, after [takeBack]. The marker stays only if the script is killed, or git
// fails after it has changed a file.
func marked(commit string, checkout sh.Script) sh.Script {
	return `{ to=` + sh.Word(commit) + `
rm -f ` + marker + ` && added=$(list diff-tree -r --name-only --diff-filter=A --ignore-submodules=all "$base" "$to") &&
present=$(on_index "$to" 'list diff-files --name-only --diff-filter=MT') || exit
if printf '%s\n' "$added" "$present" | awk '$0 != "" && seen[$0]++ { taken = 1 } END { exit taken }'; then
	echo "$base $to" >` + marker + ` || exit
	` + atomicwrite.Sync + ` ` + marker + ` 2>/dev/null
fi
` + checkout + `
status=$?
if [ -f ` + marker + ` ] && { [ $status = 0 ] || { reached=$(half_done) && [ -z "$reached" ]; }; }; then rm -f ` + marker + `; fi
[ $status = 0 ]; }`
}

// halfDone defines these functions, and sets $base to the commit of HEAD, or else to the empty tree:
//
//	list           run git so that it quotes few paths
//	edited         print the tracked paths that differ from $base, each after its status
//	on_index TREE  evaluate the next argument with a temporary index of that tree
//	cut_off        test whether $file has whole blocks from the start of a blob, as after an unfinished write
//	half_done      print the paths that the marker's checkout has reached, unless HEAD has moved since
//
// The last is input for git update-index --index-info, except that a file which is cut off has "cut" for its mode.
const halfDone = `base=$(g rev-parse --verify -q HEAD || g hash-object -t tree /dev/null) || exit
list() { g -c core.quotePath=false "$@"; }
edited() { list diff --name-status --no-renames --ignore-submodules=all "$@" "$base" --; }
on_index() (
	temporary=$(mktemp -d 2>/dev/null || mktemp -d "$PWD/.git/hrun-XXXXXX") || exit
	trap 'rm -rf "$temporary"' EXIT
	export GIT_INDEX_FILE="$temporary/index"
	g read-tree "$1" && eval "$2"
)
cut_off() {
	[ -f "$file" ] && [ ! -L "$file" ] && size=$(wc -c <"$file") && [ $((size % 1024)) = 0 ] &&
	g cat-file blob "$1" 2>/dev/null | head -c $size | cmp -s - "$file"
}
half_done() (
	read -r from to <` + marker + ` && [ "$from" = "$base" ] && g cat-file -e "$to^{commit}" 2>/dev/null || exit 0
	old=$(edited) && new=$(on_index "$to" 'g update-index -q --refresh && list diff-files --name-status') &&
	changes=$(list diff-tree -r --ignore-submodules=all "$base" "$to") || exit
	printf '%s\n' "$old" next "$new" next "$changes" | awk -F '\t' '
		$0 == "next" { part++ }
		NF < 2 { next }
		part == 0 { old[$2] = $1; next }
		part == 1 { new[$2] = $1; next }
		{ split($1, change, " "); path = $2 }
		path in old && old[path] == "D" { print "0 " change[3] "\t" path; next }
		change[5] != "D" && !(path in new) { print change[2] " " change[4] "\t" path; next }
		path in old || change[5] == "A" && new[path] == "M" { print "other " change[3] " " change[4] "\t" path }' |
	while IFS='	' read -r entry file; do
		set -- $entry
		if [ $1 != other ]; then printf '%s\t%s\n' "$entry" "$file"
		elif file=./$file && { cut_off $2 || cut_off $3; }; then printf 'cut %s\t%s\n' $2 "${file#./}"
		fi
	done
)
`

// findHalfDone follows the status in $l. If a checkout was interrupted, it says so, and prints the other edits
// and the untracked files that are in the way of going back. It then empties $l.
const findHalfDone = `if [ -f ` + marker + ` ]; then
	echo interrupted
	` + halfDone + `reached=$(half_done) && l=$(edited && edited --cached) && killed=$(list ls-files --killed) || exit
	unreached() {
		printf '%s\n' "$reached" next "$1" | awk -F '\t' '
			!rest { rest = $0 == "next"; reached[$2] = 1; next }
			NF && !reached[$NF]++ && n++ < 10' | tr '\t' ' '
	}
	unreached "$l" | sed 's/^/dirty /'
	unreached "$killed" | sed 's/^/obstacle /'
	l=
fi
`

// takeBack returns the paths of an interrupted checkout to HEAD. It describes them to git in a temporary index, so
// that git still refuses to overwrite anything else, and so that it can itself be interrupted.
const takeBack = halfDone + `if [ -f ` + marker + ` ]; then
	reached=$(half_done) || exit
	restore() {
		printf '%s\n' "$reached" | while IFS='	' read -r entry file; do
			case $entry in cut*) rm -f "./$file" || exit ;; esac
		done &&
		printf '%s\n' "$reached" | sed 's/^cut/0/' | g update-index --index-info &&
		g update-index -q --refresh && g read-tree -u -m "$base"
	}
	[ -z "$reached" ] || { g reset -q && on_index "$base" restore && g reset -q; } || exit
fi
`
