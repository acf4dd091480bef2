detach() { setsid "$@" & }

node=$CRM_alert_node
case $CRM_alert_kind in
node)
	case $CRM_alert_desc in
	lost) tell node-lost "$node" "$node has left the cluster" ;;
	member) [ "$node" = "$here" ] || tell node-ready "$node" "$node has joined the cluster" ;;
	esac
	;;
fencing)
	if [ "$CRM_alert_rc" != 0 ]; then
		tell fencing-failed "$node" "fencing $node has failed"
	elif [ "$CRM_alert_task" != on ]; then
		tell node-fenced "$node" "$node has been fenced"
	fi
	;;
resource)
	# Neither a probe, nor an action that is pending or canceled, has failed.
	case $CRM_alert_task,$CRM_alert_interval,$CRM_alert_status in monitor,0,* | *,-1 | *,1) exit 0 ;; esac
	if [ "$CRM_alert_rc" != "$CRM_alert_target_rc" ]; then
		event=resource-failed
		[ "$CRM_alert_rsc" != "$proxy_id" ] || event=proxy-failed
		tell $event "$node" "$CRM_alert_rsc has failed on $node ($CRM_alert_task: $CRM_alert_desc)"
	elif [ "$CRM_alert_rsc" = "$vip_id" ]; then
		case $CRM_alert_task in
		start) tell vip-acquired "$node" "$node now holds $vip" ;;
		stop) tell vip-released "$node" "$node has released $vip" ;;
		esac
	fi
	;;
esac
