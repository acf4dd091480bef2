package reference

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/lookup"
	ansible "github.com/hrun-dev/hrun/internal/ansible/module"
)

// modules returns a table of the modules of playbooks, and a list of their lookups.
func modules() string {
	all := interp.Modules()
	slices.SortFunc(all, func(a, b ansible.Module) int { return strings.Compare(a.Names[0], b.Names[0]) })
	table := header("Module", "Arguments")
	for _, m := range all {
		var arguments []string
		for _, param := range m.Params {
			switch param.Name {
			case ansible.FreeForm:
				arguments = append(arguments, "free-form text")
			case ansible.Any:
				arguments = append(arguments, "any variable")
			default:
				if !strings.HasPrefix(param.Name, "_") { // Ansible's internal arguments
					arguments = append(arguments, code(param.Name))
				}
			}
		}
		table += row(codes(m.Names), strings.Join(arguments, ", "))
	}
	return table + "\n## Lookups\n\n" + codes(lookup.Names()) + "\n"
}

func codes(names []string) string { return code(strings.Join(names, "`, `")) }
