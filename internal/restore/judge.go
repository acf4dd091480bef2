package restore

import "github.com/hrun-dev/hrun/tasks/sh"

// defineJudge defines judge_path, which compares what tasks have written at one path with what is there now. It
// sets $verdict to a word of [defineDecide], to "held" if a task keeps the path as it is, or to nothing. It also
// sets $why, the target $to, $mode and $owner, and some $traits:
//
//	c  its content or its type is restored, and not only its attributes
//	d  it is replaced although it has the right content, since it has become a hard link to another file
//	e  it has been edited since, and is restored by force
//	a  it gives access to the host
//	h  if it stays, so do the other paths of its tasks
const defineJudge sh.Script = `
judge_path() {
	verdict= why= traits=h
	[ -n "$tasks$open" ] || return 0
	case $name/ in */./* | */../* | [!/]*) say refused "the record is damaged at $name"; return 0 ;; esac
	plain "$name" && path=$plain
	shallow=
	case $old$open,$old_mode,$last in ,[2-7]???,* | ,*,[2-7][0-7][0-7][0-7]:*) ;; ,*) [ "${copy##*/}" != - ] || shallow=yes ;; esac
	look 2>/dev/null || { say refused "$name cannot be read"; return 0; }
	escape "${value:--}"
	now="$kind $now_size:$now_modified $escaped" is=$now has=$now_mode:$now_uid:$now_gid
	[ $kind != absent ] || has=-:-:-
	[ -z "$open" ] || settle now
	[ -n "$tasks" ] || return 0
	! ask gives_access path "$path" || traits=${traits}a

	if [ -n "$old" ] && ! same "$old" "$left"; then
		to=$old
		same "$old" "$now" || traits=${traits}c
	elif [ $kind = "${first%% *}" ] && [ $kind != absent ]; then
		to=$now
	else
		return 0
	fi
	choose_attributes
	if has_trait c || { [ $kind != absent ] && [ "$mode:$owner" != "$has" ]; }; then judge_difference; else verdict=same; fi
}

has_trait() { case $traits in *$1*) ;; *) return 1 ;; esac; }

# choose_attributes sets $mode and $owner, and $third if something else has set one that matters.
choose_attributes() {
	third=
	[ $kind != file ] || [ "$now_links" = 1 ] || [ "$now_inode" != "$inode" ] || share_attributes
	split $last ${seen:-$last}
	set -- $mode1 $mode2 $uid1 $uid2 $gid1 $gid2
	split $has $copied
	[ "$mode1" != "${1#[246]}" ] || [ ${#1} != 4 ] || set -- "$1" "$mode1" "$3" "$4" "$5" "$6" # a new owner clears the set-ID bits
	choose "$old_mode" $1 $2 $mode1 $mode2 && mode=$chosen
	choose "$old_uid" $3 $4 $uid1 $uid2 && owner=$chosen
	choose "$old_gid" $5 $6 $gid1 $gid2 && owner=$owner:$chosen
	[ "${to%% *}" != absent ] || mode=0 owner=0:0
}

# choose takes one attribute as OLD LAST SEEN NOW COPIED. One that no task has changed stays as it is.
choose() {
	chosen=${1:-$5}
	if [ "${1:-$2}" = $2 ]; then
		[ $kind != "${to%% *}" ] || chosen=$4
		has_trait c || return 0
	fi
	case $4 in "$1" | "$2" | "$3" | -) ;; *) third=yes ;; esac
}

# share_attributes is for a file that tasks may have changed under several names. The first line about it has the
# attributes from before the run, and the last one those that it has left.
share_attributes() {
	set -- $(printf '%s\n' "$events" | grep -F "$tab${first##* }" | sort -t "$tab" -k 2 | {
		names=$newline earliest= latest=
		while read -r key _ word change _ f1 f2 f3 _ _ _ _ f4 _; do
			[ "$word,$f4" != "before,$inode" ] || names=$names$key$newline earliest=${earliest:-$f1:$f2:$f3}
			case $word,$change,$names in after,-,*) ;; *"$newline$key$newline"*) latest=$f1:$f2:$f3 ;; esac
		done
		[ "$names" = "$newline$name/$newline" ] || say "$earliest" "$latest"
	})
	[ $# = 2 ] && [ $1 != $2 ] || return 0
	split $1 $2
	old_mode=$mode1 old_uid=$uid1 old_gid=$gid1 seen=$last last=$2
}

judge_difference() {
	verdict=restore
	for task in $tasks; do eval "[ \"\${held_$task-}\" != wholly ]" || verdict=held; done
	[ $verdict = restore ] || return 0
	if [ "$kind,${to%% *}" = file,file ] && ! has_trait c && [ "$now_links" != 1 ] && [ "$now_inode" != "$inode" ]; then
		same "$first" "$now" && [ "${copy##*/}" != - ] || { refuse 'has become a hard link to another file'; return 0; }
		traits=${traits}cd
	fi
	if [ -n "$doubtful" ]; then
		verdict=stays why='stays: its record, from an earlier release, does not tell whether the run or another program has written it'
	elif [ "${to%% *}" = special ] || [ $kind = special ]; then
		verdict=stays why='was or is a device, a socket or a pipe' traits=
	elif has_trait c; then
		judge_content
	elif [ $kind = file ] && gains_privilege; then
		refuse 'has another content by now, which must not get its set-ID bits'
	fi
	[ $verdict = restore ] || return 0
	find_edit
	[ -n "$why" ] || return 0
	if [ -n "$force" ] || has_trait a; then
		traits=${traits}e why=
	elif [ "$kind,${to%% *},${left%% *}" = directory,absent,directory ]; then
		verdict=stays traits=
	else
		verdict=refused
	fi
}

refuse() { verdict=refused why=$1; }

gains_privilege() { case $mode in [2-7]???) ! same "$first" "$now" ;; *) return 1 ;; esac; }

# judge_content makes sure of both copies: the one to restore, and the one that the undo has to keep.
judge_content() {
	[ $kind != file ] || [ -n "$value" ] || refuse 'cannot be read, so no copy of it can be kept'
	[ "${to%% *}" = file ] || return 0
	plain "$record/$copy"
	if [ "${copy#*/}" = - ]; then
		refuse 'cannot be restored: no copy was kept'
		note_loss $since
	elif [ ! -d "$record/${copy%%/*}/kept" ]; then
		refuse "has no copy: the run's copies have been dropped"
	elif ! is_intact "$plain" "${to##* }"; then
		refuse 'has a copy that is missing or damaged'
	fi
}

# find_edit sets $why if the path is neither as the tasks have left it, nor as an interrupted undo would.
find_edit() {
	case $kind,${to%% *},${left%% *} in
	absent,directory,* | absent,*,directory) return 0 ;; # no rename can exchange a directory for something else
	directory,directory,[!d]*) [ "${now_mode#2}" != 700 ] || return 0 ;;
	esac
	if has_trait c && ! has_trait d && { [ -n "$mixed" ] || ! same "$left" "$now"; }; then
		case $kind,${left%% *} in
		absent,*) why='has been removed since' ;;
		*,absent) why='has been created again since' ;;
		*,unknown) why='has changed, and the run was interrupted before it could record what it wrote there' ;;
		*) why='has changed since' ;;
		esac
	elif [ -n "$third" ]; then
		why='has got another owner or mode since'
	fi
}
`
