package restore

import (
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// defineEvents defines print_events, which prints the lines about paths so that sort(1) puts those of one
// path together, and a directory right before all that is in it:
//
//	PATH/ NUMBER WORD CHANGE STATE COPY INODE LINKS NAME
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

# print_event goes by the kind of a line, and the number of its fields.
print_event() {
	number=$((number + 1))
	case $1,$# in
	before,1[3-9]) say "${11}/" $number before "$2" "$3" "$4" "$5" "$6" "$7" "$8" "$9" "$dir/${10}" "${13}" "${14:-1}" "${12}" ;;
	other,* | temp,*) say "$3/" $number "$1" "$2" ;;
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
//	$source      the file that the task has copied it from, if that is known
//	$mixed       if something else has written between two of them
//	$doubtful    "yes" if the log cannot tell who has written, or "if changed" if a later write would raise that doubt
//	$old_mode, $old_uid, $old_gid   before the first task that has changed each, or nothing
//	$last, $seen   MODE:UID:GID after the last task, and after a later command that names the path
//	$first, $inode, $links   the content, the inode and the number of hard links before the first task
//	$named_path, $named_as   the latest path that a task has reached through a link, and its name for it
const defineWritten sh.Script = `
start_path() {
	tasks= old= copy= copied= since=0 left= from_code= source= mixed= doubtful= old_mode= old_uid= old_gid= last= seen=
	first= inode= links=1 open= temporary= listed= position=0 was_inode= was_links=1
}

# same compares two contents. Size and time stand in for a missing digest.
same() {
	[ "${1%% *}" = "${2%% *}" ] || return
	case $1/$2 in file*' -/'* | file*' -') [ "${1% *}" = "${2% *}" ] ;; *) [ "${1#* * }" = "${2#* * }" ] ;; esac
}

# take_event takes NUMBER WORD CHANGE STATE COPY INODE LINKS NAME.
take_event() {
	number=$1 word=$2 change=$3 type=${4-}
	is="$type ${8-}:${9-} ${10-}" has=${5-}:${6-}:${7-}
	if [ "$type" = absent ]; then is='absent - -' has=-:-:-; fi
	case $word,$open in
	before,"$change") ;; # the change has the path twice
	before,*)
		if [ -n "$open" ]; then settle next; fi
		listed=yes
		[ "${14:--}" = - ] || named_path=$name named_as=${14}
		if [ "$type" != - ] && take_change "$change"; then
			open=$change at=$number was=$is had=$has was_copy=${11} was_inode=${12} was_links=${13}
		fi ;;
	other,*) open= ;;
	temp,*) [ "${left%% *}" = absent ] || { start_path; temporary=yes; } ;; # unless a task has removed an older one
	after,"$change") settle after ;;
	found,?*) settle after "$change" ;; # the first reading since the open change
	*)
		if is_new_in_tree; then
			open=$change at=$number was='absent - -' had=-:-:- was_copy=/- listed=yes
			settle after "$change"
		else
			seen=$has
		fi
	esac
}

is_new_in_tree() {
	[ "$word,$listed" != found,yes ] && [ "$type" != absent ] && [ -z "$open" ] && [ "$change" != "$settled" ] && take_change "$change"
}

# settle accounts for the open change, which has found $was and $had. The path has $is and $has right after it, or
# only at the "next" change, or "now". The second argument is the change of a tree around the path.
settle() {
	take_change $open
	settled=$open open= wrote=
	same "$was" "$is" || wrote=$is
	case $flags in
	a*) wrote= ;; # it has only set attributes
	r*) [ "${is%% *}" = absent ] || return 0 ;; # it has only removed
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
	left=$wrote from_code= source=
	if is_id "$planned"; then from_code=yes; fi
	case $planned in 'maybe '*' from /'*) source=${planned#* from } ;; esac
	if is_fetched; then eval "fetched_${left##* }=yes"; fi
	[ "${left%% *}" = absent ] || return 0

	# It has removed the path. No copy has what others wrote since the first task, or a tree that was not listed.
	eval "unlisted=\${lost_$settled-}"
	if [ -n "$mixed$unlisted" ] && [ "${old%% *}" != absent ]; then note_loss $at; fi
	mixed=
}

# is_fetched tests whether the change has filled a new file with content from elsewhere, as a download does.
is_fetched() {
	[ "${left%% *}" = file ] && [ -z "$source" ] && is_id "${left##* }" || return
	case $planned in '` + hostrecord.LinkTo + `'*) return 1 ;; esac
	case $was in absent* | 'file 0:'*) ;; *) return 1 ;; esac
}

# split takes two words MODE:UID:GID apart.
split() {
	mode1=${1%%:*} uid1=${1#*:} gid1=${1##*:} mode2=${2%%:*} uid2=${2#*:} gid2=${2##*:}
	uid1=${uid1%:*} uid2=${uid2%:*}
}

# attribute_content corrects $wrote, unless the content that differs is known to be the work of the change.
attribute_content() {
	case ${is%% *},$planned in
	absent,* | directory,* | file,"maybe ${is##* }"* | link,"` + hostrecord.LinkTo + `${is#* * }") return 0 ;; # no content, or as planned
	file,"any "*"${is##* }"*) return 0 ;;
	esac
	if [ "${is%% *}" = file ] && [ ${#planned} = 64 ] && is_id "$planned" && [ "${is##* }" != - ]; then
		wrote="file - $planned"
		if [ "$exited" != 0 ] && [ $1 != now ] && ! same "$wrote" "$is"; then wrote=; fi # it did not get to write
		if same "$was" "$wrote"; then wrote=; fi
		return 0
	fi
	case $1,$flags in
	after,w*) ;; # read right after the change
	now,* | next,w*) case ${was%% *},$is in absent,'file 0:'*) ;; *) wrote=unknown ;; esac ;; # read too late, unless it is new and empty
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
	elif [ "${was%% *},${is%% *}" = file,file ]; then
		doubtful=${doubtful:-if changed} # the task may only have touched a file that a program keeps writing
	fi
}
`
