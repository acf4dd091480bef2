# held prints "INDEX NIC PREFIX" for each VIP that this node has. After an interrupted
# change, the cluster may have other VIPs than the inventory, so it looks for both.
held() {
	for vip in $vips $(configured 2>/dev/null); do ip -o address show to "$vip"; done |
		while read -r index nic _ prefix _; do echo "${index%:} $nic $prefix"; done | sort -u
}

configured() {
	id=
	while read -r line; do
		case $line in
		'<primitive '*) id=${line#*' id="'} id=${id%%'"'*} ;;
		'</primitive>') id= ;;
		*' name="ip"'*) case $id in "$address" | "$extra"*) line=${line#*' value="'} && echo "${line%%'"'*}" ;; esac ;;
		esac
	done <"$cib"
}

# yield takes up to a second, and releases a VIP if another machine has it. haproxy stops
# with the last one: if pacemaker found it on two nodes, it would stop both. It fails at
# once if this node has no VIP.
yield() {
	mine=$(held)
	[ -n "$mine" ] || return
	other=$(holder $mine) || sleep 1
	[ -n "$other" ] || return 0
	set -- $other
	echo "releasing $2: its new holder is $3"
	ip address del "$2" dev "$1"
	[ -n "$(held)" ] || stop_proxy
}

# hand_over gives the other nodes time to take the VIPs, before this one rejoins.
hand_over() {
	left=$handover
	while yield; do
		[ $((left -= 1)) -le 0 ] || continue
		[ -z "$(held)" ] || echo "no other node has taken over: this one keeps serving"
		return
	done
}
