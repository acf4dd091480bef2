# abandon ends what is left of pacemaker. The guard looks after the VIPs until it is back.
abandon() {
	daemons
	for daemon in $found; do
		case $daemon in *:pacemaker*) kill -s KILL "${daemon%:*}" 2>/dev/null ;; esac
	done
	touch "$unmanaged"
}

# joined succeeds if this node's pacemaker has found a coordinator, which decides from then on.
joined() {
	case $found in *:pacemaker-contr*) ;; *) return 1 ;; esac
	case $(timeout 2 sh -c 'crmadmin --status "$(crm_node --name)"' 2>&1) in
	*S_IDLE* | *S_NOT_DC* | *S_POLICY_ENGINE* | *S_TRANSITION_ENGINE*) ;;
	*) false ;;
	esac
}

# pause lets $interval seconds pass.
pause() {
	if [ -e "$unmanaged" ] && joined; then rm -f "$unmanaged"; fi
	if [ -e "$unmanaged" ] && yield; then yield || :; else sleep $interval; fi
}

# note_dependents records the units that depend on corosync, which systemd gives up on if
# corosync does not start at the first attempt.
note_dependents() {
	for unit in pacemaker corosync-qdevice; do
		case $(timeout 10 systemctl show --value -p ActiveState $unit) in active | activating) echo $unit ;; esac
	done >>"$dependents"
}

# stuck PID NAME succeeds once a daemon has hung for $patience seconds. One that waits
# for a CPU does not hang. corosync has timers, so it also hangs if it never wakes up, or
# works that long without a pause. Pacemaker finds such daemons of its own by itself.
stuck() {
	inspect "$1" && { [ "$2" = corosync ] || frozen "$1"; } || return
	sleeps=
	{ while read -r key value; do [ "$key" != voluntary_ctxt_switches: ] || sleeps=$value; done <"/proc/$1/status"; } 2>/dev/null
	quiet=0 since=$cpu
	for record in $before; do
		case $record in "$1:$sleeps:"*) since=${record##*:} record=${record%:*} quiet=$((${record##*:} + interval)) ;; esac
	done
	[ "$2,$state" != corosync,R ] || quiet=$((cpu - since - 1))
	now="$now $1:$sleeps:$quiet:$since"
	[ "$quiet" -ge "$patience" ]
}

# thaw lets a frozen unit run its hooks, and start again.
thaw() {
	for unit in corosync pacemaker corosync-qdevice; do
		for freezer in /sys/fs/cgroup /sys/fs/cgroup/unified; do
			freezer=$freezer/system.slice/$unit.service/cgroup.freeze
			{ read -r on <"$freezer"; } 2>/dev/null && [ "$on" = 1 ] || continue
			timeout 10 systemctl thaw $unit 2>/dev/null
			echo 0 >"$freezer"
		done
	done
}

# look kills the daemons that hang, so that systemd or pacemaker starts them again. The
# other nodes take over once corosync or the controller is gone, and the controller ends
# with the daemons that it needs. The hooks may come too late: a process that waits for
# a disk does not die at once.
look() {
	daemons
	before=$now now= hung=
	for daemon in $found; do
		if stuck "${daemon%:*}" "${daemon#*:}"; then hung="$hung $daemon"; fi
	done
	[ -n "$hung" ] || return 0
	echo "hung for $patience s, and killed:$hung"
	for daemon in $hung; do kill -s KILL "${daemon%:*}" 2>/dev/null; done
	thaw
	case "$hung " in
	*':corosync '*) note_dependents; abandon ;;
	*-contr* | *-based* | *-execd* | *-attrd* | *-fence*) abandon ;;
	esac
	return 1
}

rejoin() {
	[ -e "$dependents" ] || return 0
	units=$(sort -u "$dependents")
	rm -f "$dependents"
	[ -z "$units" ] || systemctl start --no-block $units
}

now= interval=2
case ${1-} in
watch)
	while pause; do look; done
	;;
once)
	waited=0
	while look && [ $((waited += interval)) -le $((patience + interval)) ]; do sleep $interval; done
	[ ! -e "$unmanaged" ] || hand_over
	;;
corosync-started)
	# One of two nodes would wait for its peer, and stop serving, although that has not taken over.
	if [ -e "$unmanaged" ] && [ -n "$(held)" ]; then
		timeout 10 corosync-cmapctl -s quorum.cancel_wait_for_all u8 1
	fi
	rejoin
	;;
corosync-stopped)
	# In an orderly stop, pacemaker has gone first.
	daemons
	case $SERVICE_RESULT,$found in success,*:pacemaker*) ;; success,*) exit 0 ;; esac
	note_dependents
	abandon
	hand_over
	;;
pacemaker-stopped)
	# A new pacemakerd adopts the daemons that are left.
	daemons
	case ${EXIT_STATUS:-0},$found in 0,* | *:pacemaker-contr*) exit 0 ;; esac
	abandon
	hand_over
	;;
*)
	echo "usage: $0 watch|once|corosync-started|corosync-stopped|pacemaker-stopped" >&2
	exit 2
	;;
esac
