# systemd kills all that is left in keepalived's unit, and starts no other during a shutdown.
detach() { systemd-run --quiet --no-block --collect -p StandardOutput=null "$@" || setsid "$@" & }

case ${3-} in
MASTER) tell vip-acquired "$here" "$here now holds $vip" ;;
BACKUP) tell node-ready "$here" "$here is a backup for $vip" ;;
STOP) tell node-lost "$here" "keepalived has stopped on $here" ;;
FAULT)
	if systemctl --quiet is-active haproxy; then
		tell resource-failed "$here" "$here cannot hold $vip: a check has failed, or an interface is down"
	else
		tell proxy-failed "$here" "haproxy does not run on $here"
	fi
	;;
esac
