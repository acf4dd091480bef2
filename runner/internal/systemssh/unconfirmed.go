package systemssh

import (
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/runner/transport"
)

// unconfirmedKeys are the host keys that this run has recorded without asking. Their machines get no
// password, under any of their names in the inventory.
type unconfirmedKeys struct {
	byEntry sync.Map
	byHost  sync.Map // a wrapper may not tell which entry a host has
}

// entry is where a known_hosts file has the key of a machine.
type entry struct{ file, name string }

func (h hop) entry() entry {
	file, _, _ := strings.Cut(h.settings["userknownhostsfile"], " ")
	if port := h.settings["port"]; port != "22" && h.settings["hostkeyalias"] == "" {
		return entry{file, "[" + h.keyName() + "]:" + port}
	}
	return entry{file, h.keyName()}
}

func (u *unconfirmedKeys) add(h hop, key *transport.UnknownHostError) {
	u.byEntry.Store(entry{key.File, key.Host}, key)
	u.byHost.Store(h.host.Name, key)
}

func (u *unconfirmedKeys) has(key *transport.UnknownHostError) bool {
	_, ok := u.byEntry.Load(entry{key.File, key.Host})
	return ok
}

// refusal returns an error if the machine must not get a password.
func (u *unconfirmedKeys) refusal(h hop) error {
	if policy := h.settings["stricthostkeychecking"]; policy == "accept-new" || policy == "false" {
		return nil
	}
	if key, ok := u.byEntry.Load(h.entry()); ok {
		return key.(error)
	}
	if key, ok := u.byHost.Load(h.host.Name); ok {
		return key.(error)
	}
	return nil
}
