package vm

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// record adds the stage that records the host keys on the control node, before
// the first connection.
func (p Parameters) record(play *recipes.Play, machines []inventory.Host, a access) {
	stage := p.onFiles(play, machines, func(known *KnownHosts, m inventory.Host) {
		known.Hosts = append(known.Hosts, KnownHost{Names: knownAs(m), Key: a.hostKeys[m.Name].Public})
	})
	if stage != nil {
		// The runner connects to a machine as soon as no later stage creates it.
		stage.Creates = machines
	}
}

// forget adds the stage that removes the host keys from the control node.
func (p Parameters) forget(play *recipes.Play, machines []inventory.Host) {
	p.onFiles(play, machines, func(*KnownHosts, inventory.Host) {})
}

// onFiles adds a stage with a task for each known_hosts file of the machines.
// It returns nil if they have none.
func (p Parameters) onFiles(play *recipes.Play, machines []inventory.Host, add func(*KnownHosts, inventory.Host)) *recipes.Stage {
	var files []*KnownHosts
	for _, m := range machines {
		if len(m.Connection.KnownHosts) == 0 {
			continue
		}
		file := m.Connection.KnownHosts[0]
		at := slices.IndexFunc(files, func(k *KnownHosts) bool { return k.File == file })
		if at < 0 {
			at, files = len(files), append(files, &KnownHosts{File: file, Lab: p.Lab})
		}
		add(files[at], m)
	}
	if len(files) == 0 {
		return nil
	}
	return play.Stage("known hosts", []inventory.Host{recipes.ControlNode(play.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error {
		for _, k := range files {
			h.Do(*k)
		}
		return nil
	}))
}

// knownAs returns a host's names in known_hosts: its inventory name and its
// address, with the port unless that is 22 (sshd(8), "SSH_KNOWN_HOSTS FILE
// FORMAT").
func knownAs(host inventory.Host) []string {
	names := []string{host.Name}
	for _, name := range []string{host.Name, host.Connection.Address} {
		if name != "" && host.Connection.Port != 0 && host.Connection.Port != 22 {
			name = fmt.Sprintf("[%s]:%d", name, host.Connection.Port)
		}
		if name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
