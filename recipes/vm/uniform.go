package vm

import "github.com/hrun-dev/hrun/recipes"

var _ recipes.Uniform = Recipe{}

// ParameterGroups says that the machines, or else their hypervisor, must all have the same parameters.
func (Parameters) ParameterGroups() []string { return []string{"machines", "hypervisors"} }
