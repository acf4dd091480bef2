package runner

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/recipes"
)

// compiledRoles returns the roles of Options.GoRoles.
func compiledRoles(byDir map[string]func() recipes.Role) (all []program.CompiledRole, err error) {
	for _, dir := range slices.Sorted(maps.Keys(byDir)) {
		create := byDir[dir]
		if create == nil || create() == nil {
			return nil, fmt.Errorf("the option GoRoles has no role for %s", dir)
		}
		// Without its Go files, a playbook would take the directory for a role that has no tasks.
		if len(planinput.CodeFiles(paths.Real(dir))) == 0 {
			return nil, fmt.Errorf("the option GoRoles names %s, which has no Go files: it must be the role's directory, with its source", paths.Abs(dir))
		}
		t := reflect.TypeOf(create())
		if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		all = append(all, program.CompiledRole{Dir: paths.Real(dir), Package: t.PkgPath(), New: func() any { return create() }})
	}
	return all, nil
}
