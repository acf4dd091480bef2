package restore

import (
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// OnHost returns a script that defines the function "undo_runs ID...". It undoes runs, given newest first, from
// the record of the present account, and needs nothing but $hrun_state. The caller must hold the host's lock.
//
// It is for a host that nobody can reach, so it does not refuse a path that has changed since, but it only takes
// back what the runs may have changed. It keeps what it replaces in a log of its own, whose ID is "undo-" and the
// first argument.
//
// It prints a line for each thing that it has not reversed, goes on after an error, and returns 1 if there was
// one. Runs without a log are no error. It may be called again, also after it was killed.
func OnHost() sh.Script {
	return `undo_runs() (
export LC_ALL=C
tab=$(printf '\t') newline='
'
` + hostrecord.Enter + `record=$PWD logs= status=0
for id do
	for dir in [0-9]*-"$id"; do
		[ "${dir#*-}" != "$id" ] || [ ! -f "$dir/log" ] || logs="$dir $logs"
	done
done
[ -n "$logs" ] || exit 0
` + defineLook + readLogs + ownLog + hostPaths() + hostUnits + `
start_log "$1" 2>/dev/null
name_the_rest
units | each stop_unit || status=1
originals | sort -r | each remove_path || status=1
originals | each restore_path || status=1
reload_systemd || status=1
units | each start_unit || status=1
exit $status
)
`
}

// readLogs defines the functions that read the runs. See package hostrecord for the lines.
const readLogs sh.Script = `
# lines prints the complete lines of all logs, oldest first, each after its directory.
lines() {
	for dir in $logs; do
		while IFS= read -r line; do
			case $line in *"$tab.") printf '%s\t%s\n' "$dir" "$line" ;; esac
		done <"$record/$dir/log"
	done
}

# plain sets $plain to the text of a field.
plain() {
	plain=$1
	case $1 in *\\*) plain=$(printf '%b.' "$1") && plain=${plain%.} ;; esac
}

# each calls a function with the fields of each line, and fails if one call does.
each() {
	action=$1 result=0
	while IFS=$tab read -r f1 f2 f3 f4 f5 f6 f7 f8 f9; do
		said=$("$action" "$f1" "$f2" "$f3" "$f4" "$f5" "$f6" "$f7" "$f8" "$f9" </dev/null 2>&1) && continue
		printf '%s: %s\n' "$f1" "${said##*"$newline"}"
		result=1
	done
	return $result
}

# name_the_rest prints the changes that the record cannot reverse.
name_the_rest() {
	lines | while IFS=$tab read -r _ word _ f1 f2 f3 _ _ f6 _; do
		[ "$word" != change ] || [ "$f6" = - ] || printf '%s: not reversed (%s)\n' "$f3" "$f6"
		[ "$word" != lost ] || printf '%s: not reversed (%s)\n' "$f2" "$f1"
	done
}

# originals prints PATH TYPE MODE OWNER VALUE COPY CHANGED for the first state of each path, parents first. CHANGED
# is "attributes" if the runs are known to have left its content alone. Paths that they have left as they were are omitted.
originals() {
	{ lines | numbered_states | sort; echo end; } | {
		last= original= old_content=
		while IFS=$tab read -r name _ word content attributes rest; do
			if [ "$name" != "$last" ]; then
				[ -z "$original" ] || [ $changed = nothing ] || printf '%s\t%s\t%s\n' "$last" "$original" $changed
				last=$name original=
			fi
			[ -n "$original" ] || [ "$word" != before ] || original=$rest old_content=$content old_attributes=$attributes
			changed=all
			[ "$word" = after ] && [ "$content" = "$old_content" ] || continue
			changed=attributes
			[ "$attributes" != "$old_attributes" ] || changed=nothing
		done
	}
}

# numbered_states takes a path for new if it first appears below a tree that was listed in full.
numbered_states() {
	number=1000000000 trees=$newline
	while IFS=$tab read -r dir word f1 f2 f3 f4 f5 f6 f7 f8 f9 f10 _; do
		case $word in
		before) print_state before "$f10" "$f2" "$f3" "$f4:$f5" "$f6:$f7" "$f8" "$dir/$f9" ;;
		tree) trees=$trees$dir$f2$newline ;;
		lost) case $trees in *"$newline$dir$f3$newline"*) trees=$newline ;; esac ;;
		after)
			above=$f8
			while case $above in /*/*) above=${above%/*} ;; *) false ;; esac; do
				case $trees in *"$newline$dir$above$newline"*) print_state before "$f8" absent - - - - - ;; esac
			done
			print_state after "$f8" "$f1" "$f2" "$f3:$f4" "$f5:$f6" "$f7" -
		esac
	done
}

# print_state takes WORD PATH TYPE MODE OWNER SIZE:TIME VALUE COPY. Size and time stand in for a missing digest.
print_state() {
	number=$((number + 1)) content=$3:$7 attributes=$4:$5
	[ "$content" != file:- ] || content=file:$6
	[ "$3" != absent ] || attributes=-
	printf '%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n' "$2" $number "$1" "$content" "$attributes" "$3" "$4" "$5" "$7" "$8"
}
`

// ownLog defines the functions that record the undo. None fails, since the disk may be full.
const ownLog sh.Script = `
start_log() {
	number=0 own=
	for name in [0-9]*; do
		digits=${name%%[!0-9]*}
		digits=${digits#"${digits%%[!0]*}"}
		[ "${digits:-0}" -le $number ] || number=$digits
		[ "${name#*-}" != "undo-$1" ] || own=$record/$name
	done
	[ -n "$own" ] || own=$record/$(printf %06d $((number + 1)))-undo-$1
	time=$(date +%s)
	mkdir -p "$own/kept"
	echo >>"$own/log"
	log run "undo-$1" "$time" - "the host itself" - "$1" "undo $1"
}

log() {
	line=
	for field do line=$line${field:--}$tab; done
	{ printf '%s.\n' "$line" >>"$own/log"; } 2>/dev/null || :
}

# log_change starts a change with a title, and sets $change.
log_change() {
	change=$(mktemp "$own/kept/XXXXXXXX" 2>/dev/null) && rm -f "$change"
	change=${change##*/}
	log change "$change" "$time" - "$1" - s - - -
}

# log_state writes what look has found between some fields and the rest.
log_state() {
	first=$1
	shift
	escaped=$value
	case $value in *[\\"$tab$newline"]*) escaped=$(printf '%s.\n' "$value" | sed -e 's/\\/\\\\/g' -e "s/$tab/\\\\t/g" -e '$!s/$/\\n/' | tr -d '\n') && escaped=${escaped%.} ;; esac
	log "$first" $kind $now_mode $now_uid $now_gid $now_size $now_modified "$escaped" "$@"
}
`

// hostPaths defines the functions that take a line of originals.
func hostPaths() sh.Script {
	return `
take() {
	name=$1 type=$2 mode=$3 owner=$4 changed=$7 sum=
	case $name in */. | */.. | [!/]*) echo 'the record is damaged'; return 1 ;; esac
	plain "$1" && path=$plain
	plain "$5" && target=$plain
	plain "$6" && copy=$record/$plain
	[ "$type" != file ] || [ "$5" = - ] || sum=$5
	look
}

# keep copies a file of up to 64 MiB, and sets $kept. A larger one, or a part of it, might take the room that the undo needs.
keep() {
	kept=
	[ $kind = file ] && [ -n "$change" ] && [ "$now_size" -le $((64 * 1024 * 1024)) ] || return 0
	if cp -pP "./$n" "$own/kept/$change" 2>/dev/null; then kept=kept/$change; else rm -f "$own/kept/$change"; fi
}

# keeps_content succeeds if the file needs no more than its owner and mode. Another program may write to it, as to a
# log or a database. But what that has written must not get set-ID bits, and a new hard link may lead to any file.
keeps_content() {
	[ -z "$sum" ] || [ "$value" != "$sum" ] || return 0
	[ "$changed" = attributes ] && [ ${#mode} -le 3 ] && [ "$now_links" = 1 ]
}

# recorded runs a function, and records what that replaces and leaves.
recorded() {
	log_change "restore $name"
	keep
	log_state "before$tab$change" "$kept" "$name" -
	"$1"
	outcome=$?
	log done "$change" $outcome
	! look || log_state after "$name"
	return $outcome
}

# remove_path leaves a directory that has gained entries.
remove_path() {
	[ "$2" = absent ] || return 0
	take "$@" || return
	[ $kind = absent ] || recorded remove
}

restore_path() {
	case $2 in file | directory | link) take "$@" || return ;; *) return 0 ;; esac
	same_owner= same_mode=
	[ "$now_uid:$now_gid" != "$owner" ] || same_owner=yes
	[ "$now_mode" != "$mode" ] || same_mode=yes
	case $type,$kind in
	link,link) [ "$value" = "$target" ] && [ -n "$same_owner" ] || recorded write_link ;;
	link,*) recorded write_link ;;
	directory,directory) [ "$same_owner$same_mode" = yesyes ] || recorded set_attributes ;;
	directory,*) recorded make_directory ;;
	*)
		if [ $kind = file ] && keeps_content; then
			[ "$same_owner$same_mode" = yesyes ] || recorded set_attributes
		elif [ -f "$copy" ]; then
			recorded write_file
		else
			echo 'no copy was kept'
			return 1
		fi
	esac
}

remove() ` + remove + `
set_attributes() ` + setAttributes + `
make_directory() ` + makeDirectory() + `
write_link() ` + writeLink() + `
write_file() ` + writeFile() + `
`
}

// hostUnits defines the functions for units.
const hostUnits sh.Script = `
# units prints UNIT MANAGER BOOT ACTIVE MASK VERB, with the first state of each unit and what has to be repeated.
units() {
	all=$(lines | while IFS=$tab read -r _ word _ rest; do
		case $word in unit | repeat) printf '%s\t%s\n' $word "$rest" ;; esac
	done)
	seen=$newline
	printf '%s\n' "$all" | while IFS=$tab read -r _ manager unit _; do
		case $seen in *"$newline${unit%.service}$newline"*) continue ;; esac
		seen=$seen${unit%.service}$newline
		[ "${unit:--}" = - ] || printf '%s\n' "$all" | first_state
	done
}

first_state() {
	boot=- active=- mask=- verb=-
	while IFS=$tab read -r word _ name f1 f2 f3 _; do
		[ "${name%.service}" = "${unit%.service}" ] || continue
		if [ "$word" = repeat ]; then
			[ "$verb" = restart ] || verb=$f1
			continue
		fi
		[ "$active$f2" != activeinactive ] || verb=restart
		[ "$boot" != - ] || boot=$f1
		[ "$active" != - ] || active=$f2
		[ "$mask" != - ] || mask=$f3
	done
	printf '%s\t%s\t%s\t%s\t%s\t%s\n' "$unit" "$manager" "$boot" "$active" "$mask" "$verb"
}

# limited runs a program for at most two minutes, so that a unit which hangs cannot keep the host locked out.
limited() {
	if command -v timeout >/dev/null; then timeout 120 "$@"; else "$@"; fi
}

# control runs a verb of systemctl, or its equivalent.
control() {
	case $manager,$1 in
	systemd,start | systemd,restart) systemctl reset-failed "$unit" 2>/dev/null; limited systemctl "$1" "$unit" ;;
	systemd,reload) if systemctl -q is-failed "$unit"; then control restart; else limited systemctl try-reload-or-restart "$unit"; fi ;;
	systemd,*) limited systemctl "$1" "$unit" ;;
	openrc,enable) rc-update add "$unit" ;;
	openrc,disable) ! rc-update show | grep -q "^ *$unit |" || rc-update -a delete "$unit" ;;
	*,enable | *,disable)
		if command -v update-rc.d >/dev/null; then update-rc.d "$unit" "$1"; elif [ "$1" = enable ]; then chkconfig "$unit" on; else chkconfig "$unit" off; fi ;;
	*) limited "/etc/init.d/$unit" "$1" ;;
	esac >"$output" 2>&1 || { tail -n 1 "$output"; return 1; }
}

# take_unit sends the output of services to a file, since a daemon might keep a pipe open.
take_unit() {
	plain "$1"
	unit=$plain manager=$2 boot=$3 active=$4 mask=$5 verb=$6 outcome=0 output=$own/output
	[ "$manager" != - ] || [ ! -d /run/systemd/system ] || manager=systemd
	(: >"$output") 2>/dev/null || output=/dev/null
}

installed() {
	if [ "$manager" = systemd ]; then
		[ "$(systemctl show -p LoadState "$unit")" != LoadState=not-found ]
	else
		[ -e "/etc/init.d/$unit" ]
	fi
}

# stop_unit runs while the unit still has its files.
stop_unit() {
	take_unit "$@"
	[ "$mask" != unmasked ] || control unmask || outcome=1
	installed || return $outcome
	[ "$active" != inactive ] || control stop || outcome=1
	case $boot in - | enabled* | masked* | static) ;; *) control disable || outcome=1 ;; esac
	return $outcome
}

start_unit() {
	take_unit "$@"
	[ "$boot" != enabled ] || control enable || outcome=1
	[ "$mask" != masked ] || control mask || outcome=1
	case $active,$verb in
	inactive,*) ;;
	-,restart | -,reload) ! installed || control "$verb" || outcome=1 ;;
	active,restart) control restart || outcome=1 ;;
	active,*) { [ "$verb" != reload ] || control reload; } && control start || outcome=1 ;;
	esac
	return $outcome
}

reload_systemd() {
	[ -d /run/systemd/system ] || return 0
	lines | grep -q -e "${tab}daemon-reload$tab" -e "$tab/[a-z/]*/systemd/system[./]" || return 0
	systemctl daemon-reload >/dev/null 2>&1 || { echo 'systemctl daemon-reload has failed'; return 1; }
}
`
