package flags

import "github.com/hrun-dev/hrun/inventory"

// bastions looks up a bastion by its entry in Connection.Via.
type bastions func(name string) (inventory.Host, bool)

// bastions returns a lookup for inventory hosts and [user@]host[:port]. Connection flags
// apply to the target hosts, and only fill in a bastion's missing settings, so -u does
// not override its user. The exception is --host-key-checking strict, which users expect
// to cover every connection.
func (f *Connection) bastions(given *inventory.Inventory, password inventory.Password) bastions {
	return func(name string) (inventory.Host, bool) {
		_, known := given.Host(name)
		h, ok := given.Bastion(name)
		if ready, err := h.WithPasswords(); err == nil { // an error was reported before anything was dialled
			h = ready
		}
		c := &h.Connection
		if known && c.User == "" {
			c.User = f.user
		}
		if c.Password == "" {
			c.Password = password
		}
		if f.privateKey != "" && len(c.KeyFiles) == 0 {
			c.KeyFiles = []string{f.privateKey}
		}
		if f.hostKeys == "strict" || f.hostKeys != "" && (!known || c.HostKeys == inventory.AcceptNew) {
			c.HostKeys, c.TrustNew = f.hostKeys.policy()
		}
		return h, ok
	}
}
