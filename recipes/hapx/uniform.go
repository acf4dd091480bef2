package hapx

import "github.com/hrun-dev/hrun/recipes"

var _ recipes.Uniform = Recipe{}

// ParameterGroups says that the nodes must all have the same parameters.
func (r Recipe) ParameterGroups() []string { return []string{r.GroupName()} }
