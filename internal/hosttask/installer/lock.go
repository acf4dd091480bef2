package installer

import (
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Seconds returns the timeout in whole seconds, rounded up.
func Seconds(timeout time.Duration) string {
	if timeout == 0 {
		timeout = 5 * time.Minute
	}
	return strconv.Itoa(int((timeout + time.Second - 1) / time.Second))
}

// Await returns a script that waits for locks on files and names their holder.
// apt-get can wait too, but not for the lists, and does not say for whom.
// processes is a shell pattern of PID files, which count as locked while their
// process is alive.
//
// The kernel lists locks by device and inode; the number of the device is not
// always the one that stat shows, so the holder's open files decide. The
// kernel skips an entry if an earlier lock goes away between two reads, so the list is
// read in large pieces, and twice.
func Await(files []string, processes sh.Script, timeout time.Duration) sh.Script {
	return `holder() {
	for file in` + Words(files) + `; do
		[ -e "$file" ] || continue
		inode=$(stat -c %i "$file") && locks=$(cat /proc/locks /proc/locks) || return
		while read -r _ kind _ _ pid where _; do
			case $kind in POSIX|FLOCK) ;; *) continue ;; esac
			case $where in *:"$inode") ;; *) continue ;; esac
			for open in /proc/"$pid"/fd/*; do
				[ "$open" -ef "$file" ] || continue
				command=$(tr '\0\n' '  ' </proc/"$pid"/cmdline)
				echo "process $pid (${command% }), which holds $file"
				return
			done
		done <<LOCKS || return
$locks
LOCKS
	done
` + holders(processes) + "}\n" + UntilReleased(timeout)
}

// UntilReleased waits as long as the shell function holder prints who has the lock.
func UntilReleased(timeout time.Duration) sh.Script {
	bound := sh.Script(Seconds(timeout))
	return `waited=0 told=
while held=$(holder) || exit; [ -n "$held" ]; do
	if [ "$waited" -ge ` + bound + ` ]; then
		echo "gave up after ` + bound + ` s of waiting for $held" >&2
		exit 100
	fi
	if [ "$held" != "$told" ]; then
		echo "waiting up to ` + bound + ` s for $held" >&2
		told=$held
	fi
	sleep 1
	waited=$((waited + 1))
done`
}

func holders(processes sh.Script) sh.Script {
	if processes == "" {
		return ""
	}
	return `	for file in ` + processes + `; do
		[ -s "$file" ] && pid=$(cat "$file") && [ -d "/proc/$pid" ] || continue
		command=$(tr '\0\n' '  ' </proc/"$pid"/cmdline)
		echo "process $pid (${command% }), which holds $file"
		return
	done
`
}
