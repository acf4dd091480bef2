package module

import (
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/inventory"
)

// Router is a [Host] for a module that works between two machines.
type Router interface {
	// Route tells how the call reaches its machines.
	Route() (Route, error)

	// Reroute sends the call's further tasks to its own host even if it is delegated, if own is set,
	// and has them run as the login user unless become is.
	Reroute(own, become bool)

	// Expose tells a check that a planned change alters something on the call's own host, or on the
	// control node, although its task runs elsewhere.
	Expose(local bool, altered []effect.Resource)
}

// Route is how a call reaches its own host.
type Route struct {
	Name       string
	Connection inventory.Connection
	Become     bool
	BecomeUser string // empty means root
	Sudo       bool   // it is the method of become

	Delegate      string // empty unless the call is delegated
	DelegateLocal bool   // the delegate is the control node
}

// Paired is implemented by tasks whose scripts may run on the control node, and reach the host through
// [program.RemoteShell]. Such a task either only reads, or always runs and probes nothing.
type Paired interface{ Paired() bool }
