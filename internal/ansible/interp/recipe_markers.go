package interp

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/program"
)

// roleMarkers implements [program.Flow.RoleMarkers] for the tasks and handlers of a flow.
func (p *Play) roleMarkers(all []foundTask) (markers program.RoleMarkers) {
	var names, goRoles []string
	for _, found := range all {
		switch {
		case found.task.Module == project.GoHandlers: // their names are known only once the role's code has run
			goRoles = append(goRoles, found.scope.qualified(""))
		case found.scope.handler && found.task.Block == nil:
			names = append(names, p.markerOf(found.task, found.scope))
		}
		markers.Incomplete = markers.Incomplete || found.opaque
	}
	if len(names)+len(goRoles) == 0 {
		return markers
	}
	markers.Has = func(record string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return program.IsRecordOf(name, record) }) ||
			slices.ContainsFunc(goRoles, func(prefix string) bool { return hadPrefix(record, prefix) })
	}
	return markers
}

// hadPrefix is like [strings.HasPrefix] for a name that [Play.markerOf] may have shortened.
func hadPrefix(record, prefix string) bool {
	return strings.HasPrefix(record, prefix) || program.IsShortened(record) && strings.HasPrefix(record, fmt.Sprintf("%.16s", prefix))
}
