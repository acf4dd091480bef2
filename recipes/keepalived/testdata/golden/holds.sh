if { { read -r operstate </sys/class/net/eno1/operstate; } 2>/dev/null && case $operstate in up|unknown) false ;; esac; }; then exit 0; fi
for try in 1 2 3 4 5 6 7 last; do
shown=$(ip -o addr show) || exit 2
holds=yes
for vip in 192.0.2.100 192.0.2.101; do
	case $shown in *" $vip/"*) ;; *) holds=no ;; esac
done
if [ $holds = yes ]; then exit 0; fi
{ read -r backends </run/vrrp-backends/state; } 2>/dev/null || backends=
[ "$backends" = none ] || break
[ $try != last ] || exit 0
sleep 1
done
echo "keepalived is $(systemctl is-active keepalived), and the router does not hold them; its journal may say why"
exit 1
