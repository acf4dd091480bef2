package playbook

import (
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/recipes"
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

// findSource returns the port's source or nil. The files of its steps may be in another package.
func (p *port) findSource(files []string) *portsource.Source {
	source := p.source
	for _, file := range append([]string{filepath.Join(p.role.Dir, "role.go")}, files...) {
		if source == nil {
			source = portsource.Of(p.role.outer.Context(), file)
		}
	}
	return source
}

// lacksSource reports whether a Go role is a port without its source.
func (f *preflight) lacksSource(p *recipes.Play, tree *project.Play, role *project.Role) bool {
	r, compiled := goRoles(p)[paths.Real(role.Dir)].(*goRole)
	if !compiled {
		return false
	}
	var files []string
	for _, t := range f.goTasks(tree, role, false) {
		files = append(files, t.Place.File)
	}
	port := portOf(r, r.New())
	return port != nil && port.findSource(files) == nil
}

// checkStart warns of the ports that may have the run's first task, but lack the source that has its
// name. Unless that task is found elsewhere, the last play then fails.
func (f *preflight) checkStart(p *recipes.Play, startAt string) {
	const remedy = "deploy the role's source with the program, since that has the names of its tasks"
	ofRole, _, qualified := strings.Cut(startAt, " : ")
	var last *interp.Play
	var notFound error
	found := false
	for i, tree := range f.plays {
		hasHosts := len(f.hosts[tree]) > 0
		mayGetHosts := tree.Hosts != nil && tree.Hosts.HasTemplate() // from facts, since no task runs before the first
		if hasHosts {
			last = f.running[i]
		} else if !mayGetHosts {
			continue
		}
		f.walker.Walk(tree, func(v walk.Visit) {
			switch {
			case found || v.Handler || v.Block != nil || len(v.Includes) > 0: // a run cannot start there
			case !v.IsGo():
				if matchesName(startAt, v.Name) || v.In != nil && matchesName(startAt, v.In.Name+" : "+v.Name) {
					last, found = f.running[i], hasHosts
				}
			case qualified && !matchesName(ofRole, v.In.Name) && !matchesName(ofRole, v.In.Collection+"."+v.In.Name):
			case hasHosts && f.lacksSource(p, tree, v.In):
				p.Warn("%s", warning.AnsibleDifference.Labelf("--start-at-task may skip a task %q in the role %s; %s", startAt, v.In.Name, remedy))
				notFound = fmt.Errorf("no task %q was found, but the role %s may have one; %s", startAt, v.In.Name, remedy)
			}
		})
	}
	if notFound != nil && !found {
		last.FailUnlessStarted(notFound)
	}
}

func matchesName(pattern, name string) bool {
	matches, _ := path.Match(pattern, name) // a name need not be a valid pattern
	return matches || name == pattern
}

// nameFirstTask gives the step at which the run starts, if it is one of the port's, the name of its task.
func (p *port) nameFirstTask(a interp.Arrival, work *interp.GoWork) {
	if a.StartsAt == nil {
		return
	}
	var files []string
	for s := range program.Walk(work.Steps...) {
		files = append(files, work.Place(s).File)
	}
	source := p.findSource(files)
	if source == nil { // see [preflight.checkStart]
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
