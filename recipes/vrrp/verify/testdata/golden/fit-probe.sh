said=$(
{ systemctl is-active --quiet keepalived
case $? in 0) ;; 3|4) echo 'keepalived does not run'; exit 1 ;; *) exit 2 ;; esac
frozen() {
	for pidfile in /run/keepalived.pid /run/vrrp.pid /run/keepalived/vrrp.pid; do
		{ read -r id <"$pidfile" && read -r id called how rest <"/proc/$id/stat"; } 2>/dev/null || continue
		[ "$called,$how" != '(keepalived),T' ] || return 0
	done
	return 1
}
if frozen; then echo 'keepalived has been stopped by a signal: it receives no advertisements and cannot release the VIP'; exit 1; fi
yields() {
	[ -r /etc/keepalived/contested-vips.1 ] && shown=$(ip -o addr show) || return
	while read -r vip port; do
		case $shown in *" $vip/"*) return 1 ;; esac
	done </etc/keepalived/contested-vips.1
	answers=$(while read -r vip port; do
		case $(LC_ALL=C timeout 1 bash -c 'exec 3<>"/dev/tcp/$0/$1" && echo accepted' "$vip" "$port" 2>&1) in
		*accepted*) echo held ;;
		*refused*) case $(ip route get "$vip") in *" via "*) ;; *) echo held ;; esac ;;
		esac &
	done </etc/keepalived/contested-vips.1)
	[ -n "$answers" ]
}
if yields; then echo 'a change is unfinished, so this node stays out of the election while another serves the VIPs'; exit 1; fi
invocation=$(systemctl show --property=InvocationID --value keepalived) || exit 2
log=$(journalctl --quiet --output=cat "_SYSTEMD_INVOCATION_ID=$invocation") || exit 2
printf '%s\n' "$log" | awk -v 'instance=(VI_1)' 'index($0, instance) == 1 && tolower($2 " " $4) == "entering state" { state = $3 }
$1 == "Reloading" { split("", fails) }
/^VRRP_Script[(]/ && !/^VRRP_Script[(]hrun_backends/ && $2 ~ /^(failed|timed_out|succeeded|considered)$/ {
	script = substr($1, 13, length($1) - 13)
	if (!seen[script]++) scripts[++count] = script
	fails[script] = $2 != "succeeded" && $3 != "successful"
}
END {
	for (i = 1; i <= count; i++) if (fails[scripts[i]]) failed = failed scripts[i] " "
	if (failed != "") failed = ": the script " failed "fails"
	if (state == "FAULT") print "keepalived is in the state FAULT and will not claim the VIP" failed
	else if (failed != "") print "keepalived considers this node unhealthy" failed
	else { print (state == "" ? "its journal does not show its state" : state); exit 0 }
	exit 1
}'
}
)
case $? in
0) printf 'well %s\n' "$said" ;;
1) printf 'wrong %s\n' "$said" ;;
*) printf '%s\n' "$said" >&2; exit 2 ;;
esac
