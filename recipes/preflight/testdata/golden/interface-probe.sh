: eno1
addresses=$(ip -o addr show) || exit 2
{
	read -r head && read -r head || exit 2
	while IFS=': ' read -r name rest; do printf '%s\n' "$name"; done
} </proc/net/dev
while read -r index name family address rest; do
	case $family in inet|inet6) printf '%s %s\n' "$name" "$address" ;; esac
done <<SHOWN
$addresses
SHOWN
if { { read -r operstate </sys/class/net/eno1/operstate; } 2>/dev/null && case $operstate in up|unknown) false ;; esac; }; then echo :down; fi
