package restore

import "github.com/hrun-dev/hrun/tasks/sh"

// defineWhole defines judge_paths, which reads the sorted events, judges each path, and then all of them together:
// a task is reversed wholly or not at all, a path needs its directory, and a directory only goes once it is empty.
//
// Path N has verdict_N, and path_N with what never changes; see take_path. Its traits are those of
// [defineJudge], and these:
//
//	creates  it becomes a directory
//	orphan   it needs a directory that is missing
//	goes     it leaves nothing in its place
//	removed  the run has removed the file
//	derived  the run has made the file from something on the host, so it may be the last copy of that
//	used     other tasks may depend on its change
const defineWhole sh.Script = `
judge_paths() {
	count=0 key= above= lost_at=0 new_units=/ returning= restores= no_paths=yes named_path=- named_unknown= temporary_top=
	while read -r next event; do
		if [ "$next" != "$key" ]; then
			[ -z "$key" ] || add_path
			key=$next name=${next%/} settled=
			start_path
		fi
		[ -z "$event" ] || take_event $event
	done
	again=yes
	while [ -n "$again" ]; do
		again= i=0
		while [ $((i += 1)) -le $count ]; do take_path $i && with_others; done
		while [ $((i -= 1)) -gt 0 ]; do take_path $i && with_entries; done
	done
	while [ $((i += 1)) -le $count ]; do take_path $i && print_path; done
}

# note_loss takes the number of an event at which the run has destroyed content that does not come back.
note_loss() { [ "$1" -le $lost_at ] || lost_at=$1; }

add_path() {
	find_parent
	take_parent
	if [ "$parent_verdict" = temporary ]; then verdict=temporary; else judge_path; fi
	[ -n "$verdict" ] || return 0
	count=$((count + 1)) entries=- time=- no_paths=
	above=$count$tab$name$newline$above
	if [ $verdict = temporary ]; then
		eval "verdict_$count=temporary"
		name_temporary
		return 0
	fi
	case ${old%% *},${left%% *} in
	absent,directory) eval "created_$settled=yes" ;;
	directory,directory) ;;
	directory,*) time=${old#*:} && time=${time%% *} ;; # it gets its old time back
	esac
	if has_trait content; then add_content_traits; fi
	line=$name$tab-$traits$tab$parent$tab$entries$tab$since$tab$time$tab$position$tab$to$tab$mode$tab$owner$tab$copy$tab$copied
	line=$line$tab$now$tab$now_mode$tab$now_uid:$now_gid$tab$links$tasks
	case $name/ in "$named_path"/*) task_name=$named_as${name#"$named_path"} ;; *) task_name=- ;; esac
	eval "path_$count=\$line name_$count=\$task_name verdict_$count=\$verdict\$tab\$why"
}

# name_temporary names a directory that has only existed during the run, if a command may have moved data there.
name_temporary() {
	if [ "$parent_verdict" != temporary ]; then
		temporary_top=$name
	elif [ -n "$temporary_top" ] && [ "${old%% *}" = file ]; then
		say stays "the run created and removed $temporary_top, with files that no task had written; look for any that are older than the run in $record/${copy%%/*}/kept"
		temporary_top=
	fi
}

add_content_traits() {
	case ${to%% *} in
	directory) add_trait creates ;;
	absent) add_trait goes ;;
	esac
	if [ -z "$placed" ]; then add_trait orphan; fi
	if [ "${old%% *},${left%% *}" = file,absent ]; then
		add_trait removed
		returning="$returning ${old##* }"
	fi
	if [ $kind = file ] && [ "$now_size" != 0 ] && { [ -n "$source" ] || [ "${old%% *},$from_code" = absent, ]; }; then
		add_trait derived
		plain "$source"
		if [ -n "$source" ] && [ ! -e "$plain" ]; then eval "source_$count=\$source"; fi
	fi
	[ $kind = directory ] || return 0
	entries=$(count_entries)
	if [ -z "$entries" ]; then
		entries=-
		refuse 'cannot be read'
	fi
}

# find_parent sets $parent to the number of the path's directory, or 0. $above has those that the path may be in.
find_parent() {
	parent=0
	while [ -n "$above" ]; do
		set -- ${above%%"$newline"*}
		[ "$2" != "${name%/*}" ] || parent=$1
		case $name in "$2"/*) break ;; esac
		above=${above#*"$newline"}
	done
}

count_entries() {
	[ -r "./$n" ] && cd -P "./$n" || return
	set +f
	entries=0
	for entry in * .[!.]* ..?*; do
		[ ! -e "./$entry" ] && [ ! -L "./$entry" ] || ` + staging + ` || entries=$((entries + 1))
	done
	echo $entries
}

# take_path sets the variables of a path, and $line to the end of its line in the decision. It fails for a temporary one.
take_path() {
	eval "verdict=\$verdict_$1; set -- \${path_$1-}"
	[ $# != 0 ] || return
	why=${verdict#*"$tab"} verdict=${verdict%%"$tab"*}
	name=$1 traits=$2 parent=$3 entries=$4 since=$5 time=$6 to=$8 now=${13} links=${16}
	line=$7$tab$8$tab$9$tab${10}$tab${11}$tab${12}$tab${13}$tab${14}$tab${15}
	shift 16
	tasks="$*"
}

# take_parent sets some variables of the path's directory.
take_parent() {
	eval "parent_verdict=\${verdict_$parent-}; set -- \${path_$parent-}"
	parent_verdict=${parent_verdict%%"$tab"*} parent_traits=${2-} parent_time=${6:--} parent_to=${8-}
}

revise() {
	verdict=$1 again=yes
	eval "verdict_$i=\$1\$tab\$2"
}

# with_others revises a verdict by those of other paths, and holds the tasks of a path that stays.
with_others() {
	if [ $verdict = restore ] && ! has_trait access; then
		for task in $tasks; do ! is_held $task || { revise held ''; name_task $task; }; done
	fi
	if [ $verdict = restore ] && has_trait orphan; then
		take_parent
		case $parent_verdict,$parent_traits,$parent_to in
		restore,*,creates,*) ;;
		held,*) revise held '' ;;
		*,absent*) revise stays 'is gone, with its directory' ;;
		*) revise refused 'has no directory any more, or a link leads to that' ;;
		esac
	fi
	if [ $verdict = restore ] && has_trait derived && ! has_trait access && [ $since -lt $lost_at ]; then
		revise stays 'stays, since it may be the last copy of something that cannot be restored'
	fi
	if [ $verdict = restore ] && ! has_trait access && is_last_copy; then
		revise stays "stays, since it is the last copy of $source"
	fi
	if [ $verdict = restore ] || [ $verdict = same ] || ! has_trait binding; then return 0; fi
	if has_trait removed && [ $since -gt $lost_at ]; then lost_at=$since again=yes; fi
	for task in $tasks; do
		is_held $task || eval "held_$task=yes because_$task=\$name again=yes"
		[ $verdict != held ] || name_task $task
	done
}

# name_task says once why a task is not reversed.
name_task() {
	eval "title=\$title_$1 because=\${because_$1-} because_$1="
	[ -z "$because" ] || say stays "$title: a task is only reversed as a whole, and $because stays"
}

# with_entries goes backward, so it comes to a directory after all that is in it. One that the run has created
# holds up nothing if it has to stay.
with_entries() {
	if [ $entries != - ]; then
		eval "entries=\$((entries - \${gone_$i:-0})) gone_$i=0"
		eval "staying_$i=$entries"
		if [ $verdict = restore ] && [ $entries != 0 ] && ! has_trait goes; then
			revise refused "was a ${to%% *}, and is a directory with $(print_entries)"
		fi
		[ $entries = 0 ] || return 0
	fi
	[ $verdict = restore ] || return 0
	if has_trait goes; then eval "gone_$parent=\$((\${gone_$parent:-0} + 1))"; fi
	if has_trait access || eval "[ -n \"\${first_$i-}\" ]"; then eval "first_$i=yes first_$parent=yes"; fi
}

print_entries() {
	if [ $entries = 1 ]; then printf '1 entry'; else printf '%s entries' $entries; fi
	echo ' that undo may not remove'
}

# name_losses says what does not come back with a path.
name_losses() {
	if [ "$links" != 1 ] && [ "${to%% *}" = file ]; then
		say stays "$name had other hard links, and comes back as a file of its own"
	fi
	if is_last_copy; then say stays "$source is gone, so only the host record will have its copy $name"; fi
}

# is_last_copy tests whether the path was copied from a $source that is gone, and that a task has not just fetched.
is_last_copy() {
	eval "source=\${source_$i-}"
	[ -n "$source" ] || return
	digest=${now##* }
	case $returning in *" $digest"*) return 1 ;; esac # a restored file has the same content
	! is_id "$digest" || eval "[ -z \"\${fetched_$digest-}\" ]"
}

print_path() {
	eval "first=\${first_$i:--}"
	[ $entries = - ] || eval "entries=\$staying_$i first=-"
	case $verdict,$entries in restore,[1-9]*) verdict=stays why="is not empty: it has $(print_entries)" ;; esac
	for task in $tasks; do
		if [ $verdict = restore ]; then eval "paths_$task=due restores=yes"; else eval ": \${paths_$task:=done}"; fi
	done
	case $verdict in
	held) return 0 ;;
	stays | refused) say $verdict "$name $why" "$name"; return 0 ;;
	esac
	case $name in /etc/systemd/system[./]* | /run/systemd/system[./]* | */lib/systemd/system[./]*)
		reloads=yes
		case ${to%% *},${name%/*} in absent,*/system) new_units=$new_units${name##*/}/ ;; esac
	esac
	if [ $verdict = restore ] && has_trait content; then name_losses; fi
	if [ $verdict = restore ]; then print_mark; fi
	take_parent
	say $verdict "$name" "$traits" "$first" "$time" "$parent_time" $line
}
`
