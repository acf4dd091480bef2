package vars

import (
	"github.com/hrun-dev/hrun/internal/config/ansiblecore/python"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Plugins is the part of a run's roster that concerns vars plugins. Owners are the directories of playbooks and
// roles, in the order of loading, and playbooks the former among them.
type Plugins interface {
	// Pending returns a plugin that Activate would add, if there is any, and an error if that cannot run.
	Pending(owners, playbooks []string) (_ varsplugins.Plugin, found bool, _ error)

	// Activate gives all hosts the values of the plugins that it finds.
	Activate(owners, playbooks []string) error

	// Inventory returns the inventory with those values, but without what tasks have added.
	Inventory() *inventory.Inventory

	// Answer returns a variable that a plugin has a part in, if that inventory has another value or lacks the
	// host, and otherwise nil.
	Answer(h *inventory.Host, name string) *value.Node

	// Python returns the process that runs the plugins. It may be nil.
	Python() *python.Process
}

// Plugins returns the vars plugins of the run.
func (r *Run) Plugins() Plugins { return r.roster.(Plugins) }

// HostNames returns those of the hosts that are listed or have been added.
func (r *Run) HostNames() []any { return r.roster.Names() }

// IsAnalyzed reports whether the run only serves an [Analysis].
func (r *Run) IsAnalyzed() bool { return r.analysis != nil }
