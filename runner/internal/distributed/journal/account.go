package journal

import (
	"cmp"
	"fmt"
	"os"

	"github.com/hrun-dev/hrun/inventory"
)

// Account is where a script runs. It has no credentials, since each worker has its own.
type Account struct {
	Host, State, Scope string
	Become             inventory.Become

	// These are set only if the play has changed them, because inventories may differ in them.
	Address, User string
	Port          int

	Machine string // the worker's host name, if the connection is local
}

// AccountOf returns the account that a host connects to. Listed is the host as the inventory
// has it, or the zero value.
func AccountOf(h, listed inventory.Host) Account {
	c, was := h.Connection, listed.Connection
	a := Account{
		Host: h.Name, State: c.State, Scope: c.Scope, Become: c.Become,
		Address: changed(was.Address, c.Address), User: changed(was.User, c.User), Port: changed(was.Port, c.Port),
	}
	a.Become.Password = ""
	if c.Kind == inventory.Local {
		a.Machine, _ = os.Hostname()
	}
	return a
}

func changed[T comparable](was, now T) (v T) {
	if now != was {
		return now
	}
	return v
}

// Of returns a host of this worker, with its own credentials, as it connects to the account.
// The error says that the account is on another worker's machine.
func (a Account) Of(h inventory.Host) (inventory.Host, error) {
	c := &h.Connection
	if a.Machine != "" {
		if here, _ := os.Hostname(); here != a.Machine {
			return h, fmt.Errorf("they are on that worker's machine, %s", a.Machine)
		}
		c.Kind = inventory.Local
	}
	a.Become.Password = c.Become.Password
	h.Name, c.State, c.Scope, c.Become = a.Host, a.State, a.Scope, a.Become
	c.Address, c.User, c.Port = cmp.Or(a.Address, c.Address), cmp.Or(a.User, c.User), cmp.Or(a.Port, c.Port)
	return h, nil
}
