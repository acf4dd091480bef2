// Package existing is the provider for machines that already exist. It neither
// creates nor removes them.
package existing

import (
	"github.com/hrun-dev/hrun/recipes/vm/lab"
	"github.com/hrun-dev/hrun/tasks"
)

// Provider creates nothing. The zero value is ready to use.
type Provider struct{}

var _ lab.Provider = Provider{}

// Check accepts any lab.
func (Provider) Check(lab.Lab) error { return nil }

// OwnKernel returns false: nothing is added to the machines.
func (Provider) OwnKernel() bool { return false }

// Prepare returns no tasks.
func (Provider) Prepare(lab.Lab) []tasks.Task { return nil }

// Machine returns no tasks.
func (Provider) Machine(lab.Lab, lab.Machine) []tasks.Task { return nil }

// Ready returns no tasks, since there is no hypervisor.
func (Provider) Ready(lab.Lab, lab.Machine) []tasks.Task { return nil }

// Remove returns no tasks, since hrun does not own the machines.
func (Provider) Remove(lab.Lab, bool) []tasks.Task { return nil }
