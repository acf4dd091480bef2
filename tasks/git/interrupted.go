package git

import (
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// git checkout writes the files first, and the index and HEAD last. If it is interrupted, its work looks like
// somebody's edits. So a marker has the old and the new commit for as long as git works, and the next run takes
// that work back.
//
// It goes file by file, and replaces or removes only one that holds nothing but content of either commit. Commands
// such as git read-tree -u would also overwrite ignored files and edits in submodules.

// marker has the commit of HEAD, and the one that some files may be from. Its name has the version of the
// format. Each submodule has its own.
const marker = `"$gitdir/hrun-checkout-1"`

// The scripts of this file need one of these first. $within is the prefix of the paths that they report.
const (
	forRepository = `gitdir=$PWD/.git within=
`
	forSubmodule = `g() { git $safe "$@"; }
gitdir=$(git rev-parse --absolute-git-dir) && within=$displaypath/ || exit
`
)

// marked runs a checkout of the commit, after [halfDone] and [takeBack]. The marker stays only if git has changed some
// files but not all. It is not written if a file has a path that the commit adds, since that would pass for git's.
//
// git moves HEAD even if it could not write a file. The commits then change places in the marker.
func marked(commit, checkout sh.Script) sh.Script {
	return `{ to=` + commit + `
mark() { echo "$1 $2" >` + marker + ` && { ` + atomicwrite.Sync + ` ` + marker + ` 2>/dev/null || :; }; }
rm -f ` + marker + ` && changes=$(changes --diff-filter=A) &&
taken=$(entries 2 | on_index 'g diff-files --name-only --diff-filter=MT') || exit
[ -n "$taken" ] || mark "$base" "$to" || exit
strictly ` + checkout + ` && rm -f ` + marker + ` || {
	[ "$base" = "$to" ] || [ "$(g rev-parse --verify -q HEAD)" != "$to" ] || { mark "$to" "$base" && base=$to; } || exit
	! interrupted || { reached=$(half_done) && [ -z "$reached" ] && rm -f ` + marker + `; }
	exit 1
}; }`
}

// strictly defines a function that runs a command, and also fails if git has gone on after it could not write or
// remove a file.
const strictly = `strictly() {
	said=$(export LC_ALL=C && "$@" 2>&1)
	status=$?
	[ -z "$said" ] || printf '%s\n' "$said" >&2
	case $said in *'error: unable to '* | *'unable to unlink'*) return 1 ;; esac
	return $status
}
`

// halfDone defines these functions, and sets $base to the commit of HEAD, or else to the empty tree:
//
//	list          run git so that it quotes few paths
//	interrupted   test whether the marker is for $base, and set $to to its other commit
//	changes       print how $to differs from $base
//	entries SIDE  print the files of $changes for an index, as in $base (1) or in $to (2)
//	on_index      evaluate the argument with a temporary index of such entries, in $scratch if possible
//	cut_off       test whether $file has whole blocks from the start of a blob, as after an unfinished write
//	half_done     print "restore" or "remove", and the path, for each file that the checkout has reached
const halfDone = `base=$(g rev-parse --verify -q HEAD || g hash-object -t tree /dev/null) || exit
list() { g -c core.quotePath=false "$@"; }
interrupted() { [ -f ` + marker + ` ] && read -r from to <` + marker + ` && [ "$from" = "$base" ] && g cat-file -e "$to^{tree}" 2>/dev/null; }
changes() { list diff-tree -r --ignore-submodules=all "$@" "$base" "$to"; }
entries() {
	printf '%s\n' "$changes" | awk -F '\t' -v side=$1 '
		split(substr($1, 2), change, " ") && change[side] ~ /^1[02]/ { print change[side], change[side + 2] "\t" $2 }'
}
on_index() (
	temporary=$(mktemp -d "$scratch/hrun-XXXXXX" 2>/dev/null || mktemp -d "$gitdir/hrun-XXXXXX") || exit
	trap 'rm -rf "$temporary"' EXIT
	export GIT_INDEX_FILE="$temporary/index"
	safe="$safe -c core.splitIndex=false -c core.ignoreStat=false -c core.sparseCheckout=false"
	g update-index --index-info && eval "$1"
)
cut_off() {
	[ -f "./$file" ] && [ ! -L "./$file" ] && size=$(wc -c <"./$file") && [ $((size % 1024)) = 0 ] &&
	g cat-file -e "$1" 2>/dev/null && g cat-file blob "$1" 2>/dev/null | head -c $size | cmp -s - "./$file"
}
half_done() (
	differing='g update-index -q --refresh && list diff-files --name-status'
	changes=$(changes) && old=$(entries 1 | on_index "$differing") && new=$(entries 2 | on_index "$differing") &&
	tags=$(list ls-files -t) || exit
	printf '%s\n' "$old" next "$new" next "$tags" next "$changes" | awk -F '\t' '
		$0 == "next" { part++; next }
		part == 2 { if (/^S /) sparse[substr($0, 3)] = 1; next }
		NF < 2 { next }
		part == 0 { old[$2] = $1; next }
		part == 1 { new[$2] = $1; next }
		{ split($1, change, " "); path = $2; had = change[1] ~ /^:1[02]/; verb = had ? "restore" : "remove" }
		path in sparse || had && !(path in old) { next }
		change[2] ~ /^1[02]/ && !(path in new) || had && old[path] == "D" { print verb "\t" path; next }
		had || new[path] == "M" { print verb, change[3], change[4] "\t" path }' |
	while IFS='	' read -r entry file; do
		set -- $entry
		if [ $# = 1 ] || cut_off $2 || cut_off $3; then printf '%s\t%s\n' $1 "$file"; fi
	done
)
`

// findHalfDone follows the status in $l. If a checkout was interrupted, it says so, and prints the other edits
// and the untracked files that are in the way of going back. It then empties $l, and $reached has git's work. An
// index that is exactly as in the marker's other commit is no edit either.
const findHalfDone = `reached=
if [ -f ` + marker + ` ]; then
	echo interrupted
	scratch=${TMPDIR:-/tmp}
	` + halfDone + `if interrupted; then
		edits() { list "$@" --name-status --no-renames --ignore-submodules=all --; }
		reached=$(half_done) && l=$(edits diff) && killed=$(list ls-files --killed) &&
		staged=$(edits diff-index --cached "$to") || exit
		[ -z "$staged" ] || staged=$(edits diff-index --cached "$base") || exit
		except() {
			printf '%s\n' "$1" next "$2" | awk -F '\t' '
				!rest { rest = $0 == "next"; seen[$2] = 1; next }
				NF && !seen[$NF]++ && n++ < 10'
		}
		report() { within=$within awk -F '\t' -v word=$1 '{ $NF = ENVIRON["within"] $NF; print word, $0 }'; }
		except "" "$(except "$reached" "$l" && echo && printf '%s\n' "$staged")" | report dirty
		except "$reached" "$killed" | report obstacle
		l=
	fi
fi
`

// takeBack returns the files of an interrupted checkout to HEAD. It can itself be interrupted. Attributes
// come first, since they decide how the others are written. git rm ignores failures once it has removed one file.
const takeBack = `	g reset -q && reached=$(half_done) || exit
	printf '%s\n' "$reached" | sed -n "s/^remove/100644 $base/p" | on_index 'g rm -qrf --ignore-unmatch .' &&
	left=$(half_done) && killed=$(list ls-files --killed) || exit
	left=$(printf '%s\n' "$left" | sed -n 's/^remove	//p')
	[ -z "$left" ] || { printf 'git cannot remove these files:\n%s\n' "$left" >&2; exit 1; }
	[ -z "$killed" ] || { printf 'untracked files are in the way of tracked ones:\n%s\n' "$killed" >&2; exit 1; }
	restore() { printf '%s\n' "$reached" | sed -n "/$1/s/^restore	//p" | g checkout-index -f -u --stdin; }
	restore '[.]gitattributes' && restore . || exit
`

// forUpdate defines what [takeBack] and [marked] need.
const forUpdate = `scratch=$gitdir
` + halfDone

// takeBackSubmodule runs in each submodule, and prints a line if that had a marker.
const takeBackSubmodule = forSubmodule + `[ -f ` + marker + ` ] || exit 0
` + forUpdate + `if interrupted; then
` + takeBack + `fi
rm ` + marker + ` && echo interrupted`

// recovery takes back an interrupted checkout, in the repository or in a submodule. It precedes every
// checkout, so only one of them can have a marker.
func (c Checkout) recovery() sh.Script {
	script := forRepository + forUpdate + `if interrupted; then
` + takeBack + c.guardSubmodules() + `fi
`
	if !c.Submodules {
		return script
	}
	return script + `taken_back=$(g submodule -q foreach --recursive ` + sh.Word(takeBackSubmodule) + `) || exit
if [ -n "$taken_back" ]; then
` + c.guardSubmodules() + `fi
`
}

// guardSubmodules fails if the update would lose work in a submodule. The probe cannot tell while only one of
// .gitmodules and the index is updated.
func (c Checkout) guardSubmodules() sh.Script {
	if !c.Submodules {
		return ""
	}
	var refused sh.Script = "[a-z]*"
	if c.Force {
		refused = "obstacle"
	}
	return `	l=$(g submodule -q foreach --recursive ` + sh.Word(string(c.inSubmodule())) + `) || exit
	l=$(printf '%s\n' "$l" | sed -n 's/^` + refused + ` //p')
	[ -z "$l" ] || { printf 'submodules have work that would be lost:\n%s\n' "$l" >&2; exit 1; }
`
}
