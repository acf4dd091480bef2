package restore

import (
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// OnHost returns a script that defines the function "undo_runs ID...". It undoes runs, given newest first, from
// the record of the present account, and needs nothing but $hrun_state. The caller must hold the host's lock.
//
// It is for a host that nobody can reach, so it cannot refuse: it does what "hrun undo --partial" would. It keeps
// what it replaces in a log of its own, whose ID is "undo-" and the first argument. It ignores the changes that
// start within the first $undo_skip lines of a log.
//
// After the script, the caller may replace these functions, each of which runs in a subshell:
//
//	gives_access path|unit NAME   if true, it is restored first; such a path is restored even if it has changed since
//	access_restored               is called once those are restored, before the rest
//	reverses KIND                 if true, the caller restores that [hostrecord.Change.Irreversible] itself
//	leaves_unit UNIT              if true, the unit is not started, restarted or reloaded
//
// Each line of its output is "restored PATH", "restored unit NAME", "pending: TEXT" or "not restored: TEXT". It
// goes on after an error, and returns 1 if there was one, or if "hrun undo" would have refused a path. A run without
// a log is not an error. It is safe to call again, even after it was killed.
func OnHost() sh.Script {
	return `gives_access() { false; }
access_restored() { :; }
reverses() { false; }
leaves_unit() { false; }
undo_runs() (
` + hostrecord.Enter + defineDecide() + `hooks=yes force= status=0
find_logs "$@"
[ -n "$logs" ] || exit 0
decision=$(decide) || { echo 'not restored: the record cannot be read'; exit 1; }
` + acting + ownLog + hostPaths() + hostUnits + `
undone=$1 own=
case $newline$decision in *"${newline}restore$tab"*) start_log 2>/dev/null ;; esac
decided stays | each name_it
decided refused | each name_it
[ -z "$(decided refused)" ] || status=1
decided pending | each leave_pending || status=1
leave_marks || status=1
restore_all yes
ask access_restored || status=1
restore_all -
end_log
exit $status
)
`
}

// acting defines the functions that carry out the decision.
const acting = `
decided() { printf '%s\n' "$decision" | grep "^$1"; }

# each calls a function with the fields of each line. If a call fails, its last line of output is the reason.
each() {
	action=$1 result=0
	while IFS= read -r line; do
		if said=$(set -f; IFS=$tab; set -- $line; set +f; IFS=" $tab$newline"; shift; "$action" "$@" </dev/null 2>&1); then
			[ -z "$said" ] || printf '%s\n' "${said##*"$newline"}"
		else
			line=${line#*"$tab"} result=1
			printf 'not restored: %s: %s\n' "${line%%"$tab"*}" "${said##*"$newline"}"
		fi
	done
	return $result
}

name_it() { printf 'not restored: %s\n' "$1"; }

leave_pending() {
	plain "${2#-}"
	marker=$1 notes=$plain
	` + markPending + ` || return
	log_change "next apply: $1" w - && log notify "$change" "$1" "$2"
	printf 'pending: %s\n' "$1"
}

leave_marks() {
	[ -n "$(decided mark)" ] || return 0
	if ! decided mark | cut -f 2- | ` + writeMarks + ` 2>/dev/null; then
		name_it 'the next apply may skip the tasks that depend on the restored files, since no marker can be written'
		return 1
	fi
	decided mark | cut -f 4 | sed 's/^/pending: the tasks that depend on /'
}

# restore_all takes "yes" for the paths and units that give access, and "-" for the rest.
restore_all() {
	turn=$1
	decided unit | each stop_unit || status=1
	paths_in_turn | sort -r | each remove_path || status=1
	paths_in_turn | each restore_path || status=1
	reload_systemd || status=1
	decided unit | each start_unit || { status=1; decided repeated | each leave_pending; }
}

paths_in_turn() { decided "restore$tab[^$tab]*$tab[^$tab]*$tab$turn$tab"; }
`

// ownLog defines the functions that record the undo. A log that cannot be written is not an error, since the disk may be full.
const ownLog sh.Script = `
start_log() {
	number=0 final=
	[ -z "$(decided final)" ] || final=f
	for name in [0-9]*; do
		digits=${name%%[!0-9]*}
		digits=${digits#"${digits%%[!0]*}"}
		[ "${digits:-0}" -le $number ] || number=$digits
		[ "${name#*-}" != "undo-$undone" ] || own=$record/$name
	done
	[ -n "$own" ] || own=$record/$(printf %06d $((number + 1)))-undo-$undone
	started=$(date +%s)
	mkdir -p "$own/kept"
	echo >>"$own/log"
	log run "undo-$undone" "$started" - "the host itself" - "$undone" "undo $undone"
}

end_log() { [ -z "$own" ] || { log end; echo >>"$own/ends"; } 2>/dev/null; }

log() {
	line=
	for field do line=$line${field:--}$tab; done
	{ printf '%s.\n' "$line" >>"$own/log"; } 2>/dev/null || :
}

# log_change takes TITLE FLAGS PLANNED, and sets $change.
log_change() {
	[ -n "$own" ] || return
	change=$(mktemp "$own/kept/XXXXXXXX" 2>/dev/null) && rm -f "$change"
	change=${change##*/}
	log change "$change" "$started" - "$1" - "${2}s$final" - - "$3"
}

# log_state logs its first argument, the state that look has found, and its other arguments.
log_state() {
	first=$1
	shift
	escape "$value"
	log "$first" $kind $now_mode $now_uid $now_gid $now_size $now_modified "$escaped" "$@"
}
`

// hostPaths defines the functions that take a restore line of the decision.
func hostPaths() sh.Script {
	return `
# take reads the fields of a line. It fails if the content has changed since the decision.
take() {
	name=$1 traits=$2 time=${4#-} parent_time=${5#-} type=${7%% *} mode=$8 owner=$9 copied=${11} sum= scope=w shallow=
	plain "$1" && path=$plain
	plain "${7#* * }" && target=$plain
	plain "${10}" && copy=$record/$plain
	[ "$type" != file ] || sum=${target#-}
	has_trait content || scope=a
	[ $scope = w ] || [ ${#mode} = 4 ] || shallow=yes
	look || return
	escape "${value:--}"
	[ $kind = absent ] || [ -n "$shallow" ] || has_trait access || same "${12}" "$kind $now_size:$now_modified $escaped" && return
	echo 'it has changed while the undo was underway'
	return 1
}

# keep saves the file, and sets $kept. It prefers a hard link, which works on a full disk. As a last resort, it links
# the file into the directory of the undone run.
keep() {
	kept=
	[ $kind = file ] && [ $scope = w ] || return 0
	if [ -n "$change" ]; then
		kept=kept/$change
		[ "$now_links" = 1 ] && [ ${#now_mode} != 4 ] && ln "./$n" "$own/$kept" && return
		cp -pP "./$n" "$own/$kept" && [ ! -L "$own/$kept" ] && chmod ug-s,o-w "$own/$kept" && return
		rm -f "$own/$kept"
	fi
	kept=
	ln -f "./$n" "$record/${logs%%"$tab"*}/kept/replaced-$now_inode"
} 2>/dev/null

# recorded runs a function, and logs the state of the path before and after it.
recorded() {
	flags=$scope
	if has_trait used; then flags=${flags}u; fi
	log_change "restore $name" $flags "$sum"
	keep || { echo 'no copy of it could be kept'; return 1; }
	log_state "before$tab$change" "$kept" "$name" - $now_inode $now_links
	"$1" && ` + setTimes + `
	outcome=$?
	log done "$change" $outcome
	! look || log_state after "$name" "$change"
	[ $outcome = 0 ] && printf 'restored %s\n' "$name"
}

remove_path() {
	[ "${7%% *}" = absent ] || return 0
	take "$@" || return
	[ $kind = absent ] || recorded remove
}

restore_path() {
	[ "${7%% *}" != absent ] || return 0
	take "$@" || return
	[ $scope = w ] || [ $kind = "$type" ] || return 0
	case $scope,$type in
	*,link) recorded write_link ;;
	a,*) recorded set_attributes ;;
	*,directory) recorded make_directory ;;
	*) recorded write_file ;;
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
# limited runs a program for at most two minutes, so that a unit which hangs cannot keep the host locked out.
limited() {
	if command -v timeout >/dev/null; then timeout 120 "$@"; else "$@"; fi
}

# control runs a verb of systemctl, or its equivalent.
control() {
	controlled=yes
	case $manager,$1 in
	systemd,start | systemd,restart) systemctl reset-failed "$unit" 2>/dev/null; limited systemctl "$1" "$unit" ;;
	systemd,reload) if systemctl -q is-failed "$unit"; then control restart; else limited systemctl try-reload-or-restart "$unit"; fi ;;
	systemd,*) limited systemctl "$1" "$unit" ;;
	openrc,enable) rc-update add "$unit" ;;
	openrc,disable) ! rc-update show | grep "^ *$unit |" >/dev/null || rc-update -a delete "$unit" ;;
	*,enable | *,disable)
		if command -v update-rc.d >/dev/null; then update-rc.d "$unit" "$1"; elif [ "$1" = enable ]; then chkconfig "$unit" on; else chkconfig "$unit" off; fi ;;
	*) limited "/etc/init.d/$unit" "$1" ;;
	esac >"$output" 2>&1 && return
	# An init script may print a secret of its service, which an undo does not know.
	if [ "$manager" = systemd ]; then tail -n 1 "$output"; else say "its $1 has failed; the output may hold secrets, and is not shown"; fi
	return 1
}

# take_unit sends the output of services to a file, since a daemon might keep a pipe open. It fails unless it is
# the unit's turn.
take_unit() {
	plain "$1"
	unit=$plain manager=$2 boot=$3 active=$4 mask=$5 verb=$6 outcome=0 controlled= output=$record/${logs%%"$tab"*}/output
	if ask gives_access unit "$unit"; then [ $turn = yes ]; else [ $turn = - ]; fi || return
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
	take_unit "$@" || return 0
	[ "$mask" != unmasked ] || control unmask || outcome=1
	installed || { report_unit; return; }
	[ "$active" != inactive ] || control stop || outcome=1
	case $boot in - | enabled* | masked* | static) ;; *) control disable || outcome=1 ;; esac
	report_unit
}

start_unit() {
	take_unit "$@" || return 0
	[ "$boot" != enabled ] || control enable || outcome=1
	[ "$mask" != masked ] || control mask || outcome=1
	! ask leaves_unit "$unit" || active=inactive
	case $active,$verb in
	inactive,*) ;;
	-,restart | -,reload) ! installed || control "$verb" || outcome=1 ;;
	active,restart) control restart || outcome=1 ;;
	active,*) { [ "$verb" != reload ] || control reload; } && control start || outcome=1 ;;
	esac
	report_unit
}

report_unit() {
	[ $outcome = 0 ] || return
	[ -z "$controlled" ] || printf 'restored unit %s\n' "$unit"
}

reload_systemd() {
	[ -d /run/systemd/system ] || return 0
	[ -n "$(decided reload)" ] && { [ $turn = - ] || [ -n "$(paths_in_turn)" ]; } || return 0
	systemctl daemon-reload >/dev/null 2>&1 || { echo 'not restored: systemctl daemon-reload has failed'; return 1; }
}
`
