package restore

import (
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// defineEvents defines print_events, which prints the lines about paths so that sort(1) puts those of one
// path together, and a directory right before all that is in it:
//
//	PATH/ NUMBER WORD CHANGE STATE COPY INODE LINKS
//
// In a log of an earlier build, an after line has no change. WORD is then "found", with the last change that has
// listed a tree around the path, if any.
const defineEvents sh.Script = `
print_events() {
	number=1000000000
	for dir in $logs; do
		trees=
		while IFS= read -r line; do
			case $line in *"$tab.") print_event $line ;; esac
		done <"$record/$dir/log"
	done
}

print_event() {
	number=$((number + 1))
	case $1,$# in
	before,1[3-9]) say "${11}/" $number before "$2" "$3" "$4" "$5" "$6" "$7" "$8" "$9" "$dir/${10}" "${13}" "${14:-1}" ;;
	other,*) say "$3/" $number other "$2" ;;
	tree,*) trees=$newline$3$tab$2$trees ;;
	after,1[1-9]) say "$9/" $number after "${10}" "$2" "$3" "$4" "$5" "$6" "$7" "$8" ;;
	after,10)
		above=$9 change=-
		while [ -n "$trees" ] && case $above in /*/*) above=${above%/*} ;; *) false ;; esac; do
			case $trees in *"$newline$above$tab"*) change=${trees#*"$newline$above$tab"} above= ;; esac
		done
		say "$9/" $number found "${change%%"$newline"*}" "$2" "$3" "$4" "$5" "$6" "$7" "$8"
	esac
}
`

// defineWritten defines the functions that reduce the events of one path to what tasks have written there. Its
// content, mode, user and group count separately. A content is "TYPE SIZE:TIME VALUE". They set:
//
//	$tasks       those that have changed the path
//	$old         the content before the first of them that has written any, or nothing
//	$copy        of that; $copied has its MODE:UID:GID, and $since the number of its event
//	$left        the content that the last of them has written, or "unknown"
//	$from_code   if hrun has sent that content, so that it is no copy of another file on the host
//	$mixed       if something else has written between two of them
//	$doubtful    if the log cannot tell who has written
//	$old_mode, $old_uid, $old_gid   before the first task that has changed each, or nothing
//	$last, $seen   MODE:UID:GID after the last task, and after a later command that names the path
//	$first, $inode, $links   the content, the inode and the number of hard links before the first task
const defineWritten sh.Script = `
start_path() {
	tasks= old= copy= copied= since=0 left= from_code= mixed= doubtful= old_mode= old_uid= old_gid= last= seen=
	first= inode= links=1 open= listed= position=0 was_inode= was_links=1
}

# same compares two contents. Size and time stand in for a missing digest.
same() {
	[ "${1%% *}" = "${2%% *}" ] || return
	case $1/$2 in file*' -/'* | file*' -') [ "${1% *}" = "${2% *}" ] ;; *) [ "${1#* * }" = "${2#* * }" ] ;; esac
}

# take_event takes NUMBER WORD CHANGE STATE COPY INODE LINKS.
take_event() {
	is="${4-} ${8-}:${9-} ${10-}" has=${5-}:${6-}:${7-}
	[ "${4-}" != absent ] || is='absent - -' has=-:-:-
	case $2,$open in
	before,"$3") ;;
	before,*)
		[ -z "$open" ] || settle next
		listed=yes
		[ "$4" != - ] && take_change "$3" || return 0
		open=$3 at=$1 was=$is had=$has was_copy=${11} was_inode=${12} was_links=${13} ;;
	other,*) open= ;;
	after,"$3") settle after ;;
	found,?*) settle after "$3" ;;
	*)
		if [ "$2$listed" != foundyes ] && [ "$4" != absent ] && [ -z "$open" ] && [ "$3" != "$settled" ] && take_change "$3"; then
			open=$3 at=$1 was='absent - -' had=-:-:- was_copy=/- listed=yes
			settle after "$3"
		else
			seen=$has
		fi
	esac
}

# settle accounts for the open change, which has found $was and $had. The path has $is and $has right after it, or
# only at the "next" change, or "now". The second argument is the change of a tree around the path.
settle() {
	take_change $open
	settled=$open open= wrote=
	same "$was" "$is" || wrote=$is
	case $flags in
	a*) wrote= ;;
	r*) [ "${is%% *}" = absent ] || return 0 ;;
	*) [ -z "$wrote" ] || attribute_content "$@" ;;
	esac
	[ -n "$wrote" ] || { [ "${was%% *}" = "${is%% *}" ] && [ "$had" != "$has" ]; } || return 0

	tasks=$tasks$tab$task position=$at last=$has seen=
	[ -n "$first" ] || first=$was inode=$was_inode links=$was_links
	split $had $has
	[ $mode1 = $mode2 ] || old_mode=${old_mode:-$mode1}
	[ $uid1 = $uid2 ] || old_uid=${old_uid:-$uid1}
	[ $gid1 = $gid2 ] || old_gid=${old_gid:-$gid1}
	if [ -z "$old" ]; then
		copy=$was_copy copied=$had since=$at
		[ -z "$wrote" ] || old=$was
	elif [ -n "$wrote" ] && ! same "$left" "$was" && [ "${was%% *}" != absent ]; then
		mixed=yes
	fi
	[ -n "$wrote" ] || return 0
	left=$wrote from_code=
	! is_id "$planned" || from_code=yes
	[ "${left%% *}" != absent ] || mixed=
	[ "${left%% *}" != absent ] || eval "[ -z \"\${lost_$settled-}\" ]" || note_loss $at
}

# split takes two words MODE:UID:GID apart.
split() {
	mode1=${1%%:*} uid1=${1#*:} gid1=${1##*:} mode2=${2%%:*} uid2=${2#*:} gid2=${2##*:}
	uid1=${uid1%:*} uid2=${uid2%:*}
}

# attribute_content corrects $wrote, unless the content that differs is known to be the work of the change.
attribute_content() {
	case ${is%% *},$planned in
	absent,* | directory,* | file,"maybe ${is##* }" | link,"` + hostrecord.LinkTo + `${is#* * }") return 0 ;;
	esac
	if [ "${is%% *}" = file ] && [ ${#planned} = 64 ] && is_id "$planned" && [ "${is##* }" != - ]; then
		wrote="file - $planned"
		[ "$exited" = 0 ] || [ $1 = now ] || same "$wrote" "$is" || wrote=
		! same "$was" "$wrote" || wrote=
		return 0
	fi
	case $1,$flags in
	after,w*) ;;
	now,* | next,w*) case ${was%% *},$is in absent,'file 0:'*) ;; *) wrote=unknown ;; esac ;;
	*) doubt_content "${2:--}" ;;
	esac
}

# doubt_content is for a log of an earlier build, which does not say whether a change has written content. It has,
# if it has created the path or its whole tree, or if nothing else about its one file differs.
doubt_content() {
	if [ $1 != - ]; then
		eval "[ -n \"\${created_$1-}\" ]" || doubtful=yes
	elif [ "${was%% *},${is%% *}" = file,file ] && [ "$had" != "$has" ]; then
		doubtful=yes
	fi
}
`
