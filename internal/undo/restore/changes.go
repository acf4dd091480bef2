package restore

import (
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// defineChanges defines read_changes, the first step of the decision. See package hostrecord for the lines of
// a log. A task goes by the ID of its first change, and IDs are part of the names of variables:
//
//	flags_CHANGE, planned_CHANGE, status_CHANGE, task_CHANGE
//	title_TASK
//	command_TASK set if it is a command
//	held_TASK    set once it is known that the task is not reversed: "wholly" from the start, or else "yes"
//	units_TASK   set if it has changed, restarted or reloaded a unit
//	used_TASK    "yes" if later tasks could read its result, or "unknown" in the log of an earlier build
//	read_TASK    set if an earlier task has read one of its paths
//	sequel_TASK  the title of a command whose condition depends on that reading, or on the details of its result
//
// The lines about units and handlers are collected in $unit_lines and $marker_lines, with the task in place of the change.
const defineChanges sh.Script = `
read_changes() {
	unit_lines= marker_lines= reloads=
	for dir in $logs; do
		number=0 ends=0 cut= last= scoped= changed= unread=
		while IFS= read -r line || [ -n "$line" ]; do
			number=$((number + 1))
			case $line in '') ;; *"$tab.") read_line $line ;; *) cut=yes ;; esac
		done <"$record/$dir/log"
		if is_cut; then
			say refused "the log of run ${dir#*-} is cut short, so some of its changes are not known"
		elif lacks_end; then
			say stays "the log of run ${dir#*-} lacks its end: the run was interrupted, and is undone as far as it is recorded"
		fi
	done
}

# note_sequel takes a change, and the title of a task that has run because of it.
note_sequel() { if take_change "$1"; then eval "sequel_$task=\$2"; fi; }

# changes_at prints the changes of the present log so far whose task has a place.
changes_at() { head -n $number "$record/$dir/log" | grep "^change$tab" | grep -F "$tab$1$tab" | cut -f 2 | tr '\n' '\t'; }

is_id() { case $1 in '' | *[!a-zA-Z0-9]*) return 1 ;; esac; }

# take_change fails unless the change is to be undone.
take_change() {
	is_id "$1" || return
	eval "task=\${task_$1-} flags=\${flags_$1-} planned=\${planned_$1-} exited=\${status_$1-}"
	[ -n "$task" ]
}

read_line() {
	last=$1
	case $1 in
	end) ends=$((ends + 1)) ;;
	change) if is_id "$2" && [ $# -ge 11 ]; then read_change "$@"; else cut=yes; fi ;;
	before) [ "$3" = - ] || unread=yes ;;
	after) unread= ;;
	other | tree | run | login) ;;
	*) ! take_change "$2" || read_detail "$@" ;;
	esac
}

read_change() {
	change=$2 title=$5 flags=$7 irreversible=$8 planned=${10} task=${11} changed=yes
	eval "flags_$change=\$flags"
	case $flags in [war]*) scoped=yes ;; esac
	[ $number -gt "${undo_skip:-0}" ] || return 0
	is_id "$task" || task=$change
	eval "task_$change=$task planned_$change=\$planned title_$task=\$title"
	case $flags in *f*) say final ;; esac
	case $flags in *u*) eval "used_$task=yes" ;; [!war]*) eval "used_$task=unknown" ;; esac
	case $flags in *q*) eval "read_$task=yes" ;; esac
	if [ "$irreversible" = - ] || ask reverses "$irreversible"; then return 0; fi

	case $flags in
	*h*) say stays "$title ($irreversible) is not repeated" ;;
	*) say stays "$title ($irreversible)" ;;
	esac
	case $flags,$irreversible in
	a*,undeclared* | *,'` + hostrecord.UnknownFiles + `') ;; # only more files, and no live state
	*,command) eval "held_$task=wholly command_$task=yes" ;;
	*) eval "held_$task=wholly" ;;
	esac
}

read_detail() {
	case $1 in
	done) eval "status_$2=\$3" ;;
	cause) for cause in $(changes_at "$3"); do note_sequel "$cause" "$title"; done ;;
	lost)
		say stays "what is in $4: $3"
		eval "held_$task=wholly lost_$2=yes" ;;
	notify | handles) marker_lines=$marker_lines$1$tab$task$tab$3$tab$4$newline ;;
	unit | repeat)
		[ "$5" != daemon-reload ] || reloads=yes
		case $1,$flags in repeat,*f*) return 0 ;; esac # only its recipe knows when to restart
		eval "units_$task=yes"
		unit_lines=$unit_lines$1$tab$task$tab${line#*"$tab"*"$tab"}$newline
	esac
}

# lacks_end takes the last after lines for the end of a log from an earlier build.
lacks_end() {
	if [ -n "$scoped" ]; then [ "$last" != end ]; else [ -n "$unread" ] || [ "$last" = change ]; fi
}

# is_cut also finds a log that has lost whole lines, by the files beside it.
is_cut() (
	[ -z "$cut" ] && [ -n "$changed" ] || exit 0
	[ ! -f "$record/$dir/ends" ] || [ $(($(wc -l <"$record/$dir/ends"))) -le $ends ] || exit 0
	set +f
	for copy in "$record/$dir"/kept/*.*; do
		copy=${copy##*/}
		! is_id "${copy%%.*}" || eval "[ -n \"\${flags_${copy%%.*}-}\" ]" || exit 0
	done
	exit 1
)
`

// defineUnits defines the last steps of the decision, which need to know the tasks that are reversed. Besides
// the variables of [defineChanges], they use paths_TASK, which is "due" if a path of the task is still to be
// restored, and "done" if it has only others.
const defineUnits sh.Script = `
is_held() { eval "[ -n \"\${held_$1-}\" ]"; }

# print_units prints the first state of each unit, and what has to be repeated.
print_units() {
	seen=$newline unit_number=0
	printf %s "$unit_lines" | while read -r _ task manager unit _; do
		case $seen in *"$newline${unit%.service}$newline"*) continue ;; esac
		[ "$unit" != - ] && ! is_held $task || continue
		seen=$seen${unit%.service}$newline unit_number=$((unit_number + 1))
		printf %s "$unit_lines" | first_state
	done
	[ -z "$reloads" ] || say reload
}

first_state() {
	boot=- active=- mask=- verb=- used= sequel=
	while read -r word task _ name f1 f2 f3 _; do
		[ "${name%.service}" = "${unit%.service}" ] && ! is_held $task || continue
		if [ "$word" = repeat ]; then
			[ "$verb" = restart ] || verb=$f1
			continue
		fi
		eval "used=\${used_$task:-\$used} sequel=\${sequel_$task:-\$sequel}"
		[ "$active$f2" != activeinactive ] || verb=restart
		[ "$boot" != - ] || boot=$f1
		[ "$active" != - ] || active=$f2
		[ "$mask" != - ] || mask=$f3
	done
	case $active,$verb,$new_units in -,re*"/$unit/"*) active=inactive ;; esac # a restart has started a new unit
	say unit "$unit" "$manager" "$boot" "$active" "$mask" "$verb"
	print_unit_mark
}

# print_markers prints the handlers that the reversed tasks have notified. One that has run without a notification
# in this log counts too, since that was on another host or in another account.
print_markers() {
	seen=$newline
	printf %s "$marker_lines" | while read -r _ _ marker _; do
		case $seen in *"$newline$marker$newline"*) continue ;; esac
		seen=$seen$marker$newline
		case $marker in */*) ;; to-*) printf %s "$marker_lines" | grep -F "$tab$marker$tab" | judge_marker ;; esac
	done
}

# judge_marker takes the last notes of each handler, since namesakes in several plays share a marker.
judge_marker() {
	notes=- others= owner= notified= due= verdict=
	while read -r word task _ text; do
		eval "paths=\${paths_$task-} units=\${units_$task-} command=\${command_$task-}"
		if [ "$word" = notify ]; then
			case $text in "$owner"*) ;; *) others=$others$notes ;; esac
			case $text in '` + handlerid.NotePrefix + `'*) owner=${text%%\\n*} ;; *) owner= ;; esac
			notes=$text notified=yes
			if ! is_held $task && [ "$paths" != done ]; then due=yes; fi
			if [ -n "$command" ] && [ -n "$restores" ]; then due=yes; fi # it may have run because of a restored file
		elif [ -n "$units" ] && [ -n "$restores" ] && ! is_held $task; then
			verdict=${verdict:-repeated}
		else
			verdict=pending
		fi
	done
	if [ -z "$notified" ] && [ -n "$restores$no_paths" ]; then due=yes; fi
	[ -z "$others" ] || notes=$others${notes#-}
	if [ -n "$due" ]; then say "${verdict:-pending}" "$marker" "$notes"; fi
}
`
