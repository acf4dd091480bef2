package lockout

import (
	"time"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/script/detached"
	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// process are the scripts of a watcher that runs on the host.
type process struct{ *watcher }

// prepare fails unless a watcher can be kept in the state directory. That is a program, so nobody else may be
// able to replace it.
const prepare = session.OnDisk + ` || { echo 'the state directory is full or read-only' >&2; exit 1; }
[ -r /proc/uptime ] && command -v setsid >/dev/null || { echo 'the host lacks /proc or setsid' >&2; exit 1; }
(umask 077 && mkdir -p "$hrun_state/lockout") || exit
for directory in "$hrun_state" "$hrun_state/lockout"; do
	[ -O "$directory" ] && [ -n "$(find "$directory/." -prune ! -perm -020 ! -perm -002)" ] && continue
	echo "other users can write to $directory" >&2
	exit 1
done
`

// findLimit sets $limited if the firewall seems to limit the rate of connections, as "ufw limit" does.
const findLimit sh.Script = `limited=
for list in /proc/net/xt_recent/* /proc/net/ipt_hashlimit/*; do [ ! -e "$list" ] || limited=limited; done
! nft -t list ruleset 2>/dev/null | grep -q 'tcp dport.* limit rate' || limited=limited
`

// findMortal sets $mortal if logind will kill the watcher when the login ends; see logind.conf(5).
const findMortal sh.Script = `logind() { busctl get-property org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager "$1"; }
is_mortal() {
	owner=$(sed -n 's,.*/user-\([0-9]*\)\.slice/session-.*,\1,p' "/proc/${watcher%:*}/cgroup" | head -n 1)
	[ -n "$owner" ] && owner=$(id -nu "$owner") || return
	case $owner,$(logind KillExcludeUsers) in 'root,as 0' | *"\"$owner\""*) return 1 ;; esac
	case $(logind KillOnlyUsers) in
	'as 0') [ "$(logind KillUserProcesses)" = 'b true' ] ;;
	*"\"$owner\""*) ;;
	*) return 1 ;;
	esac
}
! is_mortal 2>/dev/null || mortal=yes
`

// start defines a function that launches the watcher, unless that is running or a shutdown has stopped its unit.
// A unit is preferred, since systemd may kill all that a login has left behind.
const start = `stopping() { [ "$(systemctl is-system-running 2>/dev/null)" = stopping ]; }
start() {
	! watching || return 0
	if [ -e "$units/$unit" ]; then
		if stopping || systemctl start --job-mode=ignore-dependencies "$unit" 2>/dev/null; then return 0; fi
	fi
	setsid sh "$dir/program"` + detached.Background + `}
`

// install has systemd start the watcher again after a reboot, once a login should be possible. It skips a
// directory whose name a unit would have to escape.
const install sh.Script = `case $dir in [!/]* | *[!A-Za-z0-9/._+-]*) ;; *)
	[ -d /run/systemd/system ] && (
		umask 022
		mkdir -p "$units/multi-user.target.wants" && printf '%s\n' '[Unit]' 'Description=Undo a run of hrun unless a new login confirms it' \
			'After=network-online.target ssh.service sshd.service systemd-user-sessions.service' \
			'[Service]' "ExecStart=/bin/sh $dir/program" 'Restart=on-failure' >"$units/$unit" &&
			ln -sf "$units/$unit" "$units/multi-user.target.wants/$unit"
	) 2>/dev/null && { ` + atomicwrite.Sync + ` "$units/$unit" "$units" "$units/multi-user.target.wants" || :; } || uninstall ;;
esac
`

// A run that ends early may leave a handler pending, such as the restart of sshd. Its new login then proves
// little, and the run that does restart sshd has changed no file. So the file "pending" lists such runs and
// their handlers. While one of those is pending, the next watcher undoes these runs along with its own. A
// marker that is newer than the list is that of a run without a watcher, whose changes must not be overwritten.
const (
	notePending sh.Script = `handlers=$(cd "$hrun_state/owed" 2>/dev/null && for handler in to-*; do
	[ -e "$handler" ] || continue
	if [ -s "$dir/earlier" ] || [ ! "$dir/earlier" -nt "$handler" ]; then printf 'handler %s\n' "$handler"; fi
done)
[ -z "$handlers" ] || { echo "$handlers"; printf 'run %s\n' "$run" $(cat "$dir/earlier"); } >"${dir%/*}/pending"
`
	listEarlier sh.Script = `earlier= waits=
[ ! -e "${dir%/*}/pending" ] || while read -r kind name; do
	if [ "$kind" = handler ] && [ -e "$hrun_state/owed/$name" ] && [ ! "$hrun_state/owed/$name" -nt "${dir%/*}/pending" ]; then waits=yes; fi
	if [ "$kind" = run ] && [ "$name" != "$run" ]; then earlier="$earlier $name"; fi
done <"${dir%/*}/pending"
printf %s "${waits:+$earlier}" >"$dir/earlier" || exit
`
)

// tell prints an [answer].
const tell sh.Script = `look
echo "$state"
if [ -e "$units/$unit" ]; then echo survives; fi
if [ "$state" = kept ] && [ -e "${dir%/*}/pending" ]; then echo pending; fi
if [ -n "${rebooting-}" ]; then echo rebooting; fi
if [ -n "${limited-}" ]; then echo limited; fi
if [ -n "${loaded-}" ]; then echo loaded; fi
if [ -n "${mortal-}" ]; then echo mortal; fi
if [ -n "${ports-}" ]; then echo "$ports"; fi
echo
case $state in undone | partial) cat "$dir/said" 2>/dev/null || : ;; esac`

// enter starts each script, and ends one that runs in the wrong account.
func (w *watcher) enter() sh.Script {
	return "hrun_state=" + sh.Word(w.stateDir) + " dir=" + sh.Word(w.dir()) + " run=" + sh.Word(w.cfg.Run) + `
[ "$(id -u)" = ` + sh.Word(w.user) + ` ] || { echo 'it leads to another account than the run has changed' >&2; exit 1; }
`
}

// script returns a script that works on the watcher's process, and then prints its state.
func (w *watcher) script(body sh.Script) sh.Script {
	return w.enter() + "umask 077\nPATH=$PATH:" + runas.SystemPath + "\n" + functions + start + body + "\n" + tell
}

// rejoin is the first script over another connection to the account. It fails on another machine.
func (w *watcher) rejoin(c inventory.Connection) sh.Script {
	if w.guardsAccounts() {
		return w.script(`[ ! -d "$dir" ] || ` + sh.Group(saveLogins(c.User)) + "\n" + extend(w.cfg.Within))
	}
	return w.scripts.renew(w.cfg.Within)
}

// arm starts the watcher, also after it was disarmed earlier in the run. One of root also guards what only
// root can: see [access] and [install]. It removes what runs have left more than a week ago.
func (w process) arm(c inventory.Connection) sh.Script {
	var guard, survey sh.Script
	earlier := sh.Script(`true >"$dir/earlier" || exit` + "\n")
	if w.cfg.Scope == WholeRun {
		earlier = listEarlier
	}
	if w.guardsAccounts() {
		guard = saveLogins(c.User)
	}
	if overNetwork(c) {
		survey = w.survey() + findMortal
	}
	if overNetwork(c) && w.isRoot() {
		if w.cfg.Scope != Prune { // which leaves the live rules alone
			guard += access + "save_access || exit\n"
		}
		guard += install
	}
	return sh.Subshell(w.cfg.Writable) + " >&2 || exit\n" + prepare + w.script(`look
case $state in none | kept) ;; *) `+tell+`; exit 0 ;; esac
find "${dir%/*}/." -mindepth 1 -maxdepth 1 -mtime +7 -exec rm -rf {} + 2>/dev/null
tries=0
while watching && [ $tries -lt 100 ]; do tries=$((tries + 1)); sleep 0.05 || sleep 1; done
trap 'rm -f "$dir/armed"; uninstall' EXIT
mkdir -p "$dir" && rm -f "$dir/kept" "$dir/process" || exit
printf '%s\n' `+sh.Word(string(program(w.cfg, w.stateDir, w.dir())))+` >"$dir/program" || exit
printf '%s\n' `+sh.Word(string(w.undo()))+` >"$dir/undo" || exit
`+earlier+`true >"$dir/armed" || exit
`+dropOldAccounts+saveHomes+guard+atomicwrite.Sync+` "$dir/program" "$dir/undo" "$dir" "${dir%/*}" 2>/dev/null
start
tries=0
until watching; do
	tries=$((tries + 1))
	[ $tries -le 400 ] || { echo 'the process that would undo the run did not start' >&2; exit 1; }
	sleep 0.05 2>/dev/null || sleep 1
done
trap - EXIT
`+survey)
}

func (w process) renew(lease time.Duration) sh.Script { return w.script(extend(lease)) }

func (w process) diagnose() sh.Script { return w.script(w.survey()) }

// survey looks for a limit and, if the watcher needs them, for the ports in the configuration of sshd.
func (w process) survey() sh.Script {
	if w.likely != nil {
		return findLimit + "ports=$(sshd -T 2>/dev/null | grep '^port ')\n"
	}
	return findLimit
}

// extend makes the lease last for at least d. It also replaces a watcher that a reboot or a signal has ended.
func extend(d time.Duration) sh.Script {
	return `if [ -e "$dir/armed" ]; then
	clock && read -r end <"$dir/until" && [ "$end" -ge $((now + ` + seconds(d) + `)) ] || lease ` + seconds(d) + ` || exit
fi
if [ -e "$dir/armed" ] || [ -e "$dir/undoing" ]; then start; fi`
}

// disarm keeps the run's changes, unless the watcher has fired. Complete means that the host's work has not
// ended early. The lock is released at once, so that the next run need not wait for the watcher to exit.
func (w process) disarm(complete bool) sh.Script {
	var pending sh.Script
	if !complete && w.cfg.Scope == WholeRun {
		pending = notePending
	}
	return w.script(w.cfg.Sessions.Detached() + `if advance armed kept; then
	rm -f "${dir%/*}/pending"
	uninstall
	! watching || release_lock "${watcher%:*}"
` + pending + `fi`)
}

// fire starts the undo without waiting for the lease. It spares a host that refuses logins because it is
// about to shut down.
func (w process) fire() sh.Script {
	return w.script(`if [ -e /run/nologin ] && { [ -e /run/systemd/shutdown/scheduled ] || stopping; }; then
	rebooting=yes
else
	advance armed undoing
fi
` + extend(w.cfg.Within))
}

// follow starts the undo because the watcher of another account has fired, even if this one was disarmed.
func (w process) follow() sh.Script {
	return w.script("advance armed undoing || advance kept undoing\n" + extend(w.cfg.Within))
}

func (w process) fireWait() time.Duration { return w.answerWait() }
