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

# serves sets $proxy. It fails if haproxy does not run.
serves() { proxy=$(cat /run/haproxy.pid 2>/dev/null) && grep -qsx haproxy "/proc/$proxy/comm"; }

# start yields to a stop that is under way. $unfinished is set until pacemaker is back.
start() {
	unfinished=yes
	systemctl reset-failed corosync
	systemctl --job-mode=fail start corosync || return
	# One of two nodes would wait for its peer, and stop serving meanwhile.
	! serves || timeout 10 corosync-cmapctl -s quorum.cancel_wait_for_all u8 1
	! systemctl --quiet is-enabled corosync-qdevice 2>/dev/null || systemctl --job-mode=fail start corosync-qdevice
	if stop_requested; then stopped=yes; else systemctl --job-mode=fail start pacemaker && unfinished=; fi
}

# release stops the service, unless pacemaker may have been told to leave it running.
release() {
	! grep -Es ' name="(maintenance|maintenance-mode|is-managed)"' /var/lib/pacemaker/cib/cib.xml |
		grep -Eqv '"maintenance(-mode)?" value="false"|"is-managed" value="true"' || return
	echo 'the cluster was stopped after corosync had died: stopping haproxy, and releasing the VIPs'
	for vip in $vips; do ip address flush to "$vip"; done
	[ "$(systemctl show --value -p MainPID haproxy)" = 0 ] || systemctl stop haproxy # otherwise it only relays reloads
	! serves || kill -s TERM "$proxy"
}

# corosync is needed while pacemaker is active, or has ended because corosync died.
needed= stopped= unfinished= before= told= pid=
while sleep 2; do
	! stop_requested || stopped=yes
	if [ -L /run/systemd/units/invocation:pacemaker.service ]; then
		needed=yes
		[ -z "$unfinished" ] || ! runs || unfinished=
		[ -z "$stopped" ] || ! systemctl --quiet is-active pacemaker || stopped=
	elif runs || [ ! -e $pidfile ]; then
		# A stop that interrupts the start ends corosync cleanly, with no pacemaker to stop the service.
		[ "$needed,$stopped,$unfinished" != yes,yes,yes ] || release
		needed=
	elif [ -n "$needed" ] && [ -n "$stopped" ]; then
		needed=
		release
	fi
	[ -n "$needed" ] || continue
	if ! runs; then
		[ -z "$stopped" ] || continue
		if disabled corosync pacemaker; then
			[ "$told" = "$pid." ] || echo 'corosync has died, but the cluster is disabled: this node keeps its VIPs until you start or stop pacemaker'
			told=$pid.
			continue
		fi
		echo 'corosync has died: starting it'
		start
	elif hangs; then
		echo "corosync has hung for $patience s: killing it"
		kill -s KILL "$pid"
		systemctl thaw corosync 2>/dev/null
	fi
done
