package restore

import "github.com/hrun-dev/hrun/tasks/sh"

// defineWhole defines judge_paths, which reads the sorted events, judges each path, and then all of them together:
// a task is reversed wholly or not at all, a path needs its directory, and a directory only goes once it is empty.
//
// Path N has verdict_N, and path_N with what never changes; see take_path. Its traits are those of
// [defineJudge], and these:
//
//	m  it becomes a directory
//	p  it needs a directory that is missing
//	g  it goes, and leaves nothing in its place
//	r  the run has removed the file
//	l  the run has created the file from something on the host, so it may be the last copy of that
const defineWhole sh.Script = `
judge_paths() {
	count=0 key= above= lost_at=0 new_units=/ restores= no_paths=yes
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
	judge_path
	[ -n "$verdict" ] || return 0
	count=$((count + 1)) entries=- time=- no_paths=
	if [ "${old%% *},${left%% *}" = absent,directory ]; then eval "created_$settled=yes"; fi
	[ "${old%% *}" != directory ] || [ "${left%% *}" = directory ] || { time=${old#*:} && time=${time%% *}; }
	if has_trait c; then
		[ "${to%% *}" != directory ] || traits=${traits}m
		[ "${to%% *}" != absent ] || traits=${traits}g
		[ -n "$placed" ] || traits=${traits}p
		[ $kind != directory ] || entries=$(count_entries) || { entries=- && refuse 'cannot be read'; }
		[ "${old%% *},${left%% *}" != file,absent ] || traits=${traits}r
		[ "${old%% *},$kind,$from_code" != absent,file, ] || traits=${traits}l
	fi
	find_parent
	line=$name$tab-$traits$tab$parent$tab$entries$tab$since$tab$time$tab$position$tab$to$tab$mode$tab$owner$tab$copy$tab$copied
	line=$line$tab$now$tab$now_mode$tab$now_uid:$now_gid$tab$links$tasks
	eval "path_$count=\$line verdict_$count=\$verdict\$tab\$why"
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
	above=$count$tab$name$newline$above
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

take_path() {
	eval "verdict=\$verdict_$1; set -- \$path_$1"
	why=${verdict#*"$tab"} verdict=${verdict%%"$tab"*}
	name=$1 traits=$2 parent=$3 entries=$4 since=$5 time=$6 to=$8 links=${16}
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

with_others() {
	if [ $verdict = restore ] && ! has_trait a; then
		for task in $tasks; do ! is_held $task || { revise held ''; name_task $task; }; done
	fi
	if [ $verdict = restore ] && has_trait p; then
		take_parent
		case $parent_verdict,$parent_traits,$parent_to in
		restore,*m*,directory*) ;;
		held,*) revise held '' ;;
		*,absent*) revise stays 'is gone, with its directory' ;;
		*) revise refused 'has no directory any more, or a link leads to that' ;;
		esac
	fi
	if [ $verdict = restore ] && has_trait l && ! has_trait a && [ $since -lt $lost_at ]; then
		revise stays 'stays, since it may be the last copy of something that cannot be restored'
	fi
	case $verdict,$traits in restore,* | same,*) return 0 ;; *h*) ;; *) return 0 ;; esac
	if has_trait r && [ $since -gt $lost_at ]; then lost_at=$since again=yes; fi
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
		[ $verdict != restore ] || [ $entries = 0 ] || has_trait g || revise refused "was a ${to%% *}, and is a directory with $(print_entries)"
		[ $entries = 0 ] || return 0
	fi
	[ $verdict = restore ] || return 0
	! has_trait g || eval "gone_$parent=\$((\${gone_$parent:-0} + 1))"
	if has_trait a || eval "[ -n \"\${first_$i-}\" ]"; then eval "first_$i=yes first_$parent=yes"; fi
}

print_entries() {
	if [ $entries = 1 ]; then printf '1 entry'; else printf '%s entries' $entries; fi
	echo ' that undo may not remove'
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
	case $verdict,$links,$traits,$to in restore,1,*) ;; restore,*,*c*,file*)
		say stays "$name had other hard links, and comes back as a file of its own"
	esac
	take_parent
	say $verdict "$name" "$traits" "$first" "$time" "$parent_time" $line
}
`
