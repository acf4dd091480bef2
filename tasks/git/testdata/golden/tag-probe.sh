( q=/srv
until [ -L "$q" ] || [ -z "$q" ]; do case $q in */*) q=${q%/*} ;; *) q= ;; esac; done
if [ -n "$q" ] && [ -e /srv ]; then
	way() {
		[ -n "$1" ] || return 0
		way "${1%/*}"
		[ -L "$1" ] || return 0
		case $(stat -c %u "$1") in 0|"${SUDO_UID:-0}"|"$(id -u)") ;; *) printf '%s\n' "$1 is a link that $(stat -c %U "$1") created, and is not followed: run as that user, or create the link as root" >&2; exit 2 ;; esac
		q=$(readlink "$1")
		case $q in /*) way "$q" ;; *) way "${1%/*}/$q" ;; esac
	}
	way /srv
fi
if { [ -L /srv/app ] && [ -d /srv/app ] && at=$(
l=/srv/app/
cd /
while [ -n "$l" ]; do
	c=${l%%/*} l=${l#*/} w=$(pwd -P)
	if [ -L "./$c" ]; then
		s=$(stat -c '%u %i %z' "./$c") t=$(readlink "./$c")
		[ "$s" = "$(stat -c '%u %i %z' "./$c")" ] || s=
		case $s in "0 "*|"${SUDO_UID:-0} "*|"$(id -u) "*) ;; *) :; exit 2 ;; esac
		case $t in /*) cd / ;; esac
		l=$t/$l
	else
		cd -P "./$c" || exit 2
		case $c in ''|.|..) ;; *) [ "$(pwd -P)" = "${w%/}/$c" ] || { printf 'another process is modifying %s\n' "$w" >&2; exit 2; } ;; esac
	fi
done 2>/dev/null
pwd -P); }; then
	printf 'at %s\n' "$at" && stat -c 'directory %a %u:%g %U:%G' "$at"
else
p=/srv/app d=/srv
if [ -L "$p" ]; then
	l=$(readlink "$p") && printf 'link %s\n' "$l"
elif [ -f "$p" ]; then
	stat -c 'file %a %u:%g %U:%G' "$p"
elif [ -d "$p" ]; then
	stat -c 'directory %a %u:%g %U:%G' "$p"
elif [ -e "$p" ]; then
	stat -c 'other %F' "$p"
elif [ -d "$d" ] && [ -x "$d" ]; then
	echo absent
else
	while [ ! -e "$d" ]; do d=${d%/*} d=${d:-/}; done
	[ ! -d "$d" ] || [ -x "$d" ] || { printf 'cannot look into %s\n' "$d" >&2; exit 1; }
	echo missing
fi
fi
) &&
( ssh=$(GIT_DIR=/dev/null git config --get core.sshCommand 2>/dev/null) || ssh=ssh
case ${ssh%% *} in ssh|*/ssh) ssh="$ssh -o BatchMode=yes -o ConnectTimeout=30 -o ServerAliveInterval=15" ;; esac
export GIT_TERMINAL_PROMPT=0 GIT_SSH_COMMAND="$ssh"
by=${SUDO_UID-}
unset SUDO_UID SSH_ASKPASS GIT_ASKPASS
SUDO_UID=$by
safe='--no-optional-locks -c core.hooksPath=/dev/null -c core.fsmonitor=false -c core.askPass= -c advice.detachedHead=false -c gc.auto=0 -c maintenance.auto=false -c http.lowSpeedLimit=1 -c http.lowSpeedTime=60'
g() { git $safe "$@"; }
command -v git >/dev/null || { echo 'no git'; exit; }
if r=$(timeout 60 git $safe ls-remote https://example.org/app.git refs/heads/v1.2 refs/tags/v1.2 'refs/tags/v1.2^{}' 2>&1); then
	if [ -n "$r" ]; then printf '%s\n' "$r" | sed 's/^/remote /'; fi
else
	printf '%s\n' "$r" | head -n 3 | sed 's/^/unreachable /'
fi
if [ ! -d /srv/app ]; then exit; fi
if [ -L /srv/app ]; then { [ -L /srv/app ] && [ -d /srv/app ] && at=$(
l=/srv/app/
cd /
while [ -n "$l" ]; do
	c=${l%%/*} l=${l#*/} w=$(pwd -P)
	if [ -L "./$c" ]; then
		s=$(stat -c '%u %i %z' "./$c") t=$(readlink "./$c")
		[ "$s" = "$(stat -c '%u %i %z' "./$c")" ] || s=
		case $s in "0 "*|"${SUDO_UID:-0} "*|"$(id -u) "*) ;; *) :; exit 2 ;; esac
		case $t in /*) cd / ;; esac
		l=$t/$l
	else
		cd -P "./$c" || exit 2
		case $c in ''|.|..) ;; *) [ "$(pwd -P)" = "${w%/}/$c" ] || { printf 'another process is modifying %s\n' "$w" >&2; exit 2; } ;; esac
	fi
done 2>/dev/null
pwd -P); } || exit 0; fi
cd -P /srv/app && if [ "$(pwd -P)" != /srv/app ]; then
l=/srv/app/
cd /
while [ -n "$l" ]; do
	c=${l%%/*} l=${l#*/} w=$(pwd -P)
	if [ -L "./$c" ]; then
		s=$(stat -c '%u %i %z' "./$c") t=$(readlink "./$c")
		[ "$s" = "$(stat -c '%u %i %z' "./$c")" ] || s=
		case $s in "0 "*|"${SUDO_UID:-0} "*|"$(id -u) "*) ;; *) printf '%s\n' "${w%/}/$c is a link that $(stat -c %U "${w%/}/$c") created, and is not followed: run as that user, or create the link as root" >&2; exit 2 ;; esac
		case $t in /*) cd / ;; esac
		l=$t/$l
	else
		cd -P "./$c" || exit 2
		case $c in ''|.|..) ;; *) [ "$(pwd -P)" = "${w%/}/$c" ] || { printf 'another process is modifying %s\n' "$w" >&2; exit 2; } ;; esac
	fi
done
fi && GIT_CEILING_DIRECTORIES=$(cd -P .. && pwd -P) && export GIT_CEILING_DIRECTORIES || exit
if [ ! -d .git ] || [ -L .git ]; then
	l=$(ls -A) || exit
	if [ -n "$l" ]; then echo occupied; elif [ -O . ] || (while read -r _ _ _ _ at _; do
	case $at in /srv/app) exit 0 ;; esac
done </proc/self/mountinfo; exit 1); then echo empty; else echo 'empty, of another owner'; fi
	exit
fi
h=$(g rev-parse --git-dir) || exit
echo repository
gitdir=$PWD/.git within=
if [ "$(g config --get remote.origin.url)" = https://example.org/app.git ]; then echo 'origin same'; else echo 'origin other'; fi
if h=$(g rev-parse --verify -q HEAD); then echo "head $h"; elif [ ! -f "$gitdir/hrun-checkout-1" ]; then exit 0; fi
l=$(g status --porcelain --untracked-files=no --ignore-submodules=all) || exit
reached=
if [ -f "$gitdir/hrun-checkout-1" ]; then
	echo interrupted
	scratch=${TMPDIR:-/tmp}
	base=$(g rev-parse --verify -q HEAD || g hash-object -t tree /dev/null) || exit
list() { g -c core.quotePath=false "$@"; }
interrupted() { [ -f "$gitdir/hrun-checkout-1" ] && read -r from to <"$gitdir/hrun-checkout-1" && [ "$from" = "$base" ] && g cat-file -e "$to^{tree}" 2>/dev/null; }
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
if interrupted; then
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
[ -z "$l" ] || printf '%s\n' "$l" | head -n 10 | sed 's/^/dirty /'
case $r in *"$h"*) ;; *) 
	loose=$(git $safe rev-list HEAD --not --branches --tags --remotes) || exit
	if [ -n "$loose" ]; then
		made=$(git $safe log -g --no-show-signature --format='%H %gs' HEAD) || exit
		for c in $(printf '%s\n' "$made" "$loose" | awk '
			NF == 1 { if ($1 in made && n++ < 10) print; next }
			$2 !~ /^(checkout|reset|clone):$/ && !/: [Ff]ast-forward$|\((start|finish|abort)\): / { made[$1] = 1 }'); do
			c=$(git $safe log -1 --no-show-signature --format='%h %s' "$c") && printf 'local %s\n' "$c" || exit
		done
	fi ;; esac
case $r in *"	"refs/tags/v1.2*)
	t=$(g rev-parse --verify -q refs/tags/v1.2) || t=none
	case $r in *"$t	"refs/tags/v1.2*) ;; *) echo untagged ;; esac ;;
esac
)
