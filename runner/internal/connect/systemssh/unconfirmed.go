package systemssh

import (
	"errors"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/runner/internal/connect/password"
	"github.com/hrun-dev/hrun/runner/transport"
)

// unconfirmedKeys are the host keys that this run has recorded without asking. Their machines get no
// password, under any of their names in the inventory.
type unconfirmedKeys struct {
	byEntry password.Unconfirmed // shared with the built-in client
	byHost  sync.Map             // a wrapper may not tell which entry a host has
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
	u.byEntry.Add(key.Host, key.File, key)
	u.byHost.Store(h.host.Name, key)
}

func (u *unconfirmedKeys) has(key *transport.UnknownHostError) bool {
	recorded, ok := errors.AsType[*transport.UnknownHostError](u.byEntry.Refusal(key.Host, key.File))
	return ok && recorded.Got == key.Got
}

// refusal returns an error if the machine must not get a password.
func (u *unconfirmedKeys) refusal(h hop) error {
	if policy := h.settings["stricthostkeychecking"]; policy == "accept-new" || policy == "false" {
		return nil
	}
	if err := u.byEntry.Refusal(h.entry().name, strings.Fields(h.settings["userknownhostsfile"])...); err != nil {
		return err
	}
	if key, ok := u.byHost.Load(h.host.Name); ok {
		return key.(error)
	}
	return nil
}
