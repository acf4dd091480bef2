package restore

import "github.com/hrun-dev/hrun/tasks/sh"

// defineJudge defines judge_path, which compares what tasks have written at one path with what is there now. It
// sets $verdict to a word of [defineDecide], to "held" if a task keeps the path as it is, to "temporary" if it has
// only existed during the run, or to nothing. It also sets $why, the target $to, $mode and $owner, and some $traits:
//
//	content  its content or its type is restored, and not only its attributes
//	detach   it is replaced although it has the right content, since it has become a hard link to another file
//	forced   it has changed since, and is restored all the same
//	access   it gives access to the host
//	binding  if it stays, so do the other paths of its tasks
const defineJudge sh.Script = `
judge_path() {
	verdict= why= traits=,binding,
	if [ -z "$tasks$open" ]; then
		verdict=${temporary:+temporary}
		return 0
	fi
	case $name/ in */./* | */../* | [!/]*) say refused "the record is damaged at $name"; return 0 ;; esac
	plain "$name" && path=$plain
	shallow=
	if ! needs_digest; then shallow=yes; fi
	look 2>/dev/null || { say refused "$name cannot be read"; return 0; }
	escape "${value:--}"
	now="$kind $now_size:$now_modified $escaped" is=$now has=$now_mode:$now_uid:$now_gid
	[ $kind != absent ] || has=-:-:-
	[ -z "$open" ] || settle now
	[ -n "$tasks" ] || return 0
	if ask gives_access path "$path"; then add_trait access; fi

	if [ -n "$old" ] && ! same "$old" "$left"; then
		to=$old
		same "$old" "$now" || add_trait content
	elif [ $kind = "${first%% *}" ] && [ $kind != absent ]; then
		to=$now
	else
		if [ "${old%% *},$kind" = absent,absent ]; then verdict=temporary; fi
		return 0
	fi
	choose_attributes
	if has_trait content || { [ $kind != absent ] && [ "$mode:$owner" != "$has" ]; }; then judge_difference; else verdict=same; fi
	if [ $verdict = restore ]; then judge_sequels; fi
}

# judge_sequels is for a path whose old state the play has read. After an undo, the next run would read the same
# before and after. One path is enough to hold its task. Only a replaced content is refused, since a play that
# looks for files to create, remove or protect finds them again.
judge_sequels() {
	replaced=
	if has_trait content && [ $kind = "${to%% *}" ]; then replaced=yes; fi
	for task in $tasks; do
		eval "sequel=\${sequel_$task-} was_read=\${read_$task-} named=\${sequel_named_$task-}"
		if [ -n "$sequel" ] && [ -n "$replaced" ] && [ -z "$force" ] && ! has_trait access; then
			refuse "is read for the condition of \"$sequel\", which the next apply would skip if it were restored"
			eval "sequel_$task= read_$task="
		elif [ -n "$sequel" ]; then
			[ -n "$named" ] || name_sequel "$name"
			eval "sequel_named_$task=yes"
		elif [ -n "$was_read" ] && [ -n "$replaced" ]; then
			say stays "the run read $name before changing it; if a command ran because the two versions differed, repeat it by hand"
			eval "read_$task="
		fi
	done
}

name_sequel() { say stays "$sequel ran because $1 changed, and the next apply may skip it: repeat it by hand"; }

has_trait() { case $traits in *",$1,"*) ;; *) return 1 ;; esac; }
add_trait() { traits=$traits$1,; }

is_set_id() { case $1 in [2-7]???) ;; *) return 1 ;; esac; }

# needs_digest fails if only attributes matter, so that a large database is not read.
needs_digest() { [ -n "$old$open" ] || [ "${copy##*/}" != - ] || is_set_id "$old_mode" || is_set_id "${last%%:*}"; }

# choose_attributes sets $mode and $owner, and $third if something else has set one that matters.
choose_attributes() {
	third=
	if [ $kind = file ] && [ "$now_links" != 1 ] && [ "$now_inode" = "$inode" ]; then share_attributes; fi
	split $last ${seen:-$last}
	last_mode=$mode1 seen_mode=$mode2 last_uid=$uid1 seen_uid=$uid2 last_gid=$gid1 seen_gid=$gid2
	split $has $copied
	if is_set_id $last_mode && [ $mode1 = ${last_mode#[246]} ]; then seen_mode=$mode1; fi # a new owner clears those bits
	choose "$old_mode" $last_mode $seen_mode $mode1 $mode2
	mode=$chosen
	choose "$old_uid" $last_uid $seen_uid $uid1 $uid2
	owner=$chosen
	choose "$old_gid" $last_gid $seen_gid $gid1 $gid2
	owner=$owner:$chosen
	if [ "${to%% *}" = absent ]; then mode=0 owner=0:0; fi
}

# choose sets $chosen for one attribute. One that no task has changed stays as it is.
choose() {
	original=$1 by_task=$2 by_command=$3 present=$4 of_copy=$5
	chosen=${original:-$of_copy}
	if [ -z "$original" ] || [ "$original" = $by_task ]; then
		if [ $kind = "${to%% *}" ]; then chosen=$present; fi
		has_trait content || return 0
	fi
	case $present in "$original" | "$by_task" | "$by_command" | -) ;; *) third=yes ;; esac
}

# share_attributes is for a file that tasks may have changed under several names. The first line about it has the
# attributes from before the run, and the last one those that it has left.
share_attributes() {
	names=$(printf '%s\n' "$events" | grep -F "$tab$inode$tab" | grep -F "$tab${first##* }$tab" | sed "s/$tab.*/$tab/" | sort -u)
	case $names in *"$newline"*) ;; *) return 0 ;; esac # only one of its names is recorded
	set -- $(printf '%s\n' "$events" | grep -F "$names" | sort -t "$tab" -k 2 | {
		earliest= latest=
		while read -r key _ word change _ mode uid gid _ _ value _; do
			case $newline$names in *"$newline$key$tab"*) ;; *) continue ;; esac
			if [ "$value" = "${first##* }" ] && [ "$word,$change" != after,- ]; then
				latest=$mode:$uid:$gid
				earliest=${earliest:-$latest}
			fi
		done
		say "$earliest" "$latest"
	})
	[ $# = 2 ] && [ $1 != $2 ] || return 0
	split $1 $2
	old_mode=$mode1 old_uid=$uid1 old_gid=$gid1 seen=$last last=$2
}

judge_difference() {
	verdict=restore
	for task in $tasks; do eval "[ \"\${held_$task-}\" != wholly ]" || verdict=held; done
	[ $verdict = restore ] || return 0
	if [ "$kind,${to%% *}" = file,file ] && ! has_trait content && [ "$now_links" != 1 ] && [ "$now_inode" != "$inode" ]; then
		same "$first" "$now" && [ "${copy##*/}" != - ] || { refuse 'has become a hard link to another file'; return 0; }
		add_trait content,detach
	fi
	if [ "$doubtful" = yes ] || { [ -n "$doubtful" ] && ! same "$left" "$now"; }; then
		verdict=stays why='stays: its record, from an earlier release, does not tell whether the run or another program has written it'
	elif [ "${to%% *}" = special ] || [ $kind = special ]; then
		verdict=stays why='was or is a device, a socket or a pipe' traits=
	elif has_trait content; then
		judge_content
	elif [ $kind = file ] && gains_privilege; then
		refuse 'has another content by now, which must not get its set-ID bits'
	fi
	[ $verdict = restore ] || return 0
	find_edit
	[ -n "$why" ] || return 0
	if [ -n "$force" ] || has_trait access; then
		add_trait forced
		why=
	elif [ "$kind,${to%% *},${left%% *}" = directory,absent,directory ]; then
		verdict=stays traits=
	else
		verdict=refused
	fi
}

refuse() { verdict=refused why=$1; }

gains_privilege() { is_set_id $mode && ! same "$first" "$now"; }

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
	directory,directory,[!d]*) [ "${now_mode#2}" != 700 ] || return 0 ;; # created, but still without its mode
	esac
	if has_trait content && ! has_trait detach && { [ -n "$mixed" ] || ! same "$left" "$now"; }; then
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
