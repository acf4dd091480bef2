package pacemaker

import "github.com/hrun-dev/hrun/tasks/sh"

// Leave returns a script that puts the local node in standby until pacemaker stops
// or the node crashes. Unlike [Standby], it stores nothing in the cluster
// configuration, so [Return] does not affect an administrator's standby.
func Leave() sh.Script {
	return `node=$(timeout 20 crm_node --name) && timeout 20 crm_attribute --quiet --lifetime reboot --node "$node" --name standby --update on >&2`
}

// Return returns a script that undoes [Leave]. It does nothing if pacemaker is not
// running.
func Return() sh.Script {
	return `systemctl is-active --quiet pacemaker || exit 0
node=$(timeout 20 crm_node --name) && timeout 20 crm_attribute --quiet --lifetime reboot --node "$node" --name standby --delete >&2`
}
