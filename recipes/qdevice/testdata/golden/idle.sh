state=$(systemctl show --value -p ActiveState corosync-qnetd) || exit 2
[ "$state" = active ] || exit 0
said=$(timeout 10 corosync-qnetd-tool -l) || exit 2
nodes=0
while read -r first second third rest; do
	set -- $rest
	case "$first $second" in
	'Cluster '*) cluster=${second%:} ;;
	'Node ID') node=${third%:} ;;
	'Configured node') nodes=$# ;;
	'Membership node') [ $# -ge $nodes ] || { echo "node $node of the cluster $cluster sees $# of $nodes nodes, and may need the arbiter's vote"; exit 1; } ;;
	esac
done <<STATUS
$said
STATUS
