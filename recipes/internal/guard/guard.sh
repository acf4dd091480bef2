pidfile=/run/corosync.pid # a clean exit removes it

# runs sets $pid, $state, and $cpu in seconds. It fails if corosync has no process.
runs() {
	{ read -r pid <$pidfile && read -r _ name state _ _ _ _ _ _ _ _ _ _ user system _ <"/proc/$pid/stat"; } 2>/dev/null || return
	cpu=$(((user + system) / 100))
	[ "$name" = '(corosync)' ] && [ "$state" != Z ]
}

# corosync has timers, so it hangs if it never wakes up, or works without a pause. Waiting
# for a CPU does not count.
hangs() {
	{ while read -r key value; do [ "$key" != voluntary_ctxt_switches: ] || sleeps=$pid:$value; done <"/proc/$pid/status"; } 2>/dev/null
	[ "$sleeps" = "$before" ] || before=$sleeps since=$cpu quiet=-2
	if [ "$state" = R ]; then quiet=$((cpu - since - 1)); else quiet=$((quiet + 2)); fi
	[ $quiet -ge $patience ]
}

# start yields to a stop that is under way.
start() {
	systemctl reset-failed corosync
	systemctl --job-mode=fail start corosync || return
	# One of two nodes would wait for its peer, and stop serving meanwhile.
	if grep -qsx haproxy "/proc/$(cat /run/haproxy.pid 2>/dev/null)/comm"; then
		timeout 10 corosync-cmapctl -s quorum.cancel_wait_for_all u8 1
	fi
	! systemctl --quiet is-enabled corosync-qdevice 2>/dev/null || systemctl --job-mode=fail start corosync-qdevice
	systemctl --job-mode=fail start pacemaker
}

# corosync is needed while pacemaker is active, or has ended because corosync died.
needed= before=
while sleep 2; do
	if [ -L /run/systemd/units/invocation:pacemaker.service ]; then
		needed=yes
	elif runs || [ ! -e $pidfile ]; then
		needed=
	fi
	[ -n "$needed" ] || continue
	if ! runs; then
		echo 'corosync has died: starting it'
		start
	elif hangs; then
		echo "corosync has hung for $patience s: killing it"
		kill -s KILL "$pid"
		systemctl thaw corosync 2>/dev/null
	fi
done
