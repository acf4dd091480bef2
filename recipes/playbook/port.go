package playbook

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/recipes/internal/portsource"
)

// port is one build of a Go role that was converted from YAML. What the play says about modules and
// about the names of tasks holds for it, unlike for a role that was written in Go.
type port struct {
	role     *goRole
	source   *portsource.Source // may be nil
	rendered map[string]bool    // the texts of templates
}

// portOf returns nil unless a role, of which New has returned the value, is a port.
func portOf(r *goRole, role any) *port {
	source := portsource.In(r.outer.Context(), r.Dir)
	if source == nil && !decode.IsExact(reflect.TypeOf(role)) {
		return nil
	}
	return &port{role: r, source: source, rendered: map[string]bool{}}
}

// nameFirstTask gives the step at which the run starts, if it is one of the port's, the name of its task.
func (p *port) nameFirstTask(a interp.Arrival, work *interp.GoWork) {
	if a.StartsAt == nil {
		return
	}
	source := cmp.Or(p.source, portsource.Of(p.role.outer.Context(), filepath.Join(p.role.Dir, "role.go")))
	for s := range program.Walk(work.Steps...) { // the file may have another name, or be in another package
		if source == nil {
			source = portsource.Of(p.role.outer.Context(), work.Place(s).File)
		}
	}
	if source == nil {
		work.CannotStart = errors.New("--start-at-task needs the names of the role's tasks; install the role's source with the program")
		return
	}
	named := slices.DeleteFunc(slices.Clone(source.Tasks), func(t portsource.Task) bool { return !a.StartsAt(t.Name) })
	for s := range program.Walk(work.Steps...) {
		at := work.Place(s)
		if s.Flow != nil && work.YAML(s) != nil {
			at = work.YAML(s).Tasks[0].Place
		}
		for _, t := range named {
			if s.Kind != program.Try && filepath.Base(at.File) == t.File && t.First <= at.Line && at.Line <= t.Last {
				work.Names = map[*program.Step]string{s: t.Name}
				return
			}
		}
	}
	if len(named) > 0 {
		work.CannotStart = fmt.Errorf("%s:%d: the run cannot start at %q, because the Go code has no step for it on this host; start at a later task",
			named[0].File, named[0].First, named[0].Name)
	}
}

// isRefusal reports whether the errors of a build are the port's own. The others stand for a task of
// the original that fails, such as an assertion.
func isRefusal(returned error, faults []error) bool {
	return errors.Join(faults...) != nil && (returned == nil || errors.As(returned, new(*program.InputError)))
}
