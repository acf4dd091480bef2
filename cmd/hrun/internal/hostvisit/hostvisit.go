// Package hostvisit reads what hrun keeps in the accounts of hosts, for "hrun handlers", "hrun blame" and
// "hrun undo". A playbook may work both as the login user and as the user whom that becomes, and each
// has its own state directory.
package hostvisit

import (
	"context"
	"strconv"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
)

// MaskingStore returns a context whose jobs mask all stored secrets. These commands build no recipe of the
// user, so they would not read any.
func MaskingStore(ctx context.Context) context.Context {
	return program.WithBuild(ctx, func(b *program.Build) { b.MasksStore = true })
}

// Stage adds a stage that calls on for each host, concurrently.
func Stage(p *recipes.Play, name string, hosts []inventory.Host, on func(program.Driver, inventory.Host) error) {
	p.Stage(name, hosts, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(program.Flow{Name: name, Run: func(_ context.Context, d program.Driver) error { return on(d, h.Host) }})
		return nil
	}))
}

// SharesState reports whether all accounts of a host have one state directory, which hrun_state names.
func SharesState(host inventory.Host) bool { return host.Connection.State != "" }

// LoginAccount returns the host with a connection that reaches the login user's state directory.
func LoginAccount(host inventory.Host) inventory.Host {
	if !SharesState(host) {
		host.Connection.Become = inventory.Become{}
	}
	return host
}

// Accounts returns the host as it is, and then its [LoginAccount] if that may have another state directory.
func Accounts(host inventory.Host) []inventory.Host {
	if !host.Connection.Become.Enabled || SharesState(host) {
		return []inventory.Host{host}
	}
	return []inventory.Host{host, LoginAccount(host)}
}

// Read switches the driver to an account, runs a task there, and returns the output of its probe.
// The index tells the accounts of one host apart.
func Read(d program.Driver, index int, account inventory.Host, title string, t tasks.Task) (string, error) {
	d.Login(account)
	o, err := d.Do(&program.Step{ID: strconv.Itoa(index + 1), Title: title, Task: t}, nil)
	return o.Before, err
}
