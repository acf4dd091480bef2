package busybox

import "github.com/hrun-dev/hrun/recipes"

var _ recipes.Uniform = Recipe{}

// ParameterGroups says that the bastions must all have the same parameters.
func (Parameters) ParameterGroups() []string { return []string{"bastions"} }
