# daemons sets $found to PID:NAME for each of the cluster's daemons, except those in
# containers. The kernel truncates the names.
daemons() {
	found=
	for path in /proc/[0-9]*/comm; do
		{ read -r name <"$path"; } 2>/dev/null || continue
		case $name in
		corosync | corosync-qdevic | pacemakerd | pacemaker-attrd | pacemaker-based | \
			pacemaker-contr | pacemaker-execd | pacemaker-fence | pacemaker-sched)
			pid=${path%/comm} pid=${pid##*/}
			if supervised "$pid" "$name" && inspect "$pid"; then found="$found $pid:$name"; fi
			;;
		esac
	done
}

# supervised PID NAME succeeds if the process belongs to one of the daemons' units. Any script
# can have a daemon's name, as /etc/init.d/corosync does. corosync moves to the root cgroup
# if it gets no real-time priority; with cgroup 2, that is its first and only line.
supervised() {
	[ "/proc/$1/ns/pid" -ef /proc/self/ns/pid ] || return
	first=$2
	{ while read -r cgroup; do
		case $first,$cgroup in corosync,0::/ | */system.slice/corosync.service | */system.slice/corosync-qdevice.service | */system.slice/pacemaker.service)
			return 0
		esac
		first=
	done <"/proc/$1/cgroup"; } 2>/dev/null
	return 1
}

# inspect PID sets $state. It fails if the process has ended.
inspect() {
	{ read -r _ _ state _ <"/proc/$1/stat"; } 2>/dev/null || return
	[ "$state" != Z ]
}

# frozen PID succeeds if a signal, a debugger or a freezer holds the inspected process.
frozen() {
	waits=
	{ read -r waits <"/proc/$1/wchan"; } 2>/dev/null
	case $state,$waits in [Tt],* | *freezer_trap* | *refrigerator* | *,get_signal*) ;; *) false ;; esac
}
