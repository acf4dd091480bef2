package firstrun

import (
	"errors"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/forecast"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

// declaration is what a step says about its effects on a new host.
type declaration struct {
	effect.Effects
	step   *Step
	sample string       // what its probe prints there
	model  effect.Model // may be nil
	files  []string     // that it alters
}

func declare(s *Step) declaration {
	d := declaration{step: s}
	if s.Task == nil {
		d.Alters = effect.Anything.All()
		return d
	}
	sampler, samples := s.Task.(tasks.Sampler)
	if samples {
		d.sample, _ = sampler.Sample()
	}
	d.Effects, _ = effect.Of(s.Task, d.sample)
	d.model, _ = effect.ModelOf(d.Effects)
	for _, r := range named(d.Alters) {
		if r.Kind == effect.Path {
			d.files = append(d.files, r.Name)
		}
	}
	return d
}

// named returns the accounts and the paths among some resources. A tree counts as its top.
func named(all []effect.Resource) (known []effect.Resource) {
	for _, r := range all {
		switch {
		case !isKnown(r):
		case isAccount(r):
			known = append(known, r)
		default:
			known = append(known, effect.Resource{Kind: effect.Path, Name: path.Clean(r.Name)})
		}
	}
	return known
}

// isKnown reports whether a resource is one account or one path.
func isKnown(r effect.Resource) bool {
	return (isAccount(r) && r.Name != "" || isFile(r) && path.IsAbs(r.Name)) && !strings.Contains(r.Name, effect.Wildcard)
}

func isAccount(r effect.Resource) bool { return r.Kind == effect.User || r.Kind == effect.Group }

func isFile(r effect.Resource) bool { return r.Kind == effect.Path || r.Kind == effect.Tree }

func (d declaration) alters() []effect.Resource { return named(d.Alters) }

func (d declaration) uses() []effect.Resource {
	return named(slices.Concat(d.Reads, d.Alters, d.surroundings()))
}

// surroundings returns the user and the directory that the step runs in. No task declares those.
func (d declaration) surroundings() []effect.Resource {
	var user, dir string
	switch c := d.step.Task.(type) {
	case command.Command:
		user, dir = c.User, c.Directory
	case command.Run:
		user, dir = c.User, c.Directory
	}
	return named(append(effect.User.Of(d.step.User, user), effect.Path.Of(dir)...))
}

// isOpaque reports whether the task may create accounts or paths that it does not name.
func (d declaration) isOpaque() bool {
	return effect.Has(d.Effects, effect.Installs) || slices.ContainsFunc(d.Alters, func(r effect.Resource) bool {
		switch r.Kind {
		case effect.Anything, effect.Undeclared, effect.Package, effect.Unit:
			return true
		case effect.Path, effect.Tree, effect.User, effect.Group:
			return !isKnown(r)
		case effect.PackageLists:
			return false
		}
		return d.model == nil // a model leaves out only details, such as the number of an account
	})
}

// mayDoAnything reports whether the task is a script, or not one of hrun's own.
func (d declaration) mayDoAnything() bool {
	isScript := slices.ContainsFunc(d.Alters, func(r effect.Resource) bool { return r.Kind == effect.Anything || r.Kind == effect.Undeclared })
	return isScript || !IsBuiltIn(d.step.Task)
}

func (d declaration) altersAccounts() bool { return slices.ContainsFunc(d.Alters, isAccount) }

// isDirectory reports whether the task makes a directory, and puts nothing into it.
func (d declaration) isDirectory() bool {
	return effect.KeepsDirectory(d.Effects, d.Effects) && !effect.Has(d.Effects, effect.NoDirectory)
}

// packageDirectories returns those in /etc that are named after the task's packages.
func (d declaration) packageDirectories() (all []effect.Resource) {
	for _, r := range d.Alters {
		if r.Kind == effect.Package && r.Name != "" && !effect.Has(d.Effects, effect.Removes) {
			all = append(all, effect.Path.Of("/etc/"+r.Name)...)
		}
	}
	return all
}

// needs reports whether the step fails without an account or a path.
func (d declaration) needs(r effect.Resource) bool {
	isPart := func(other effect.Resource) bool {
		return other.Kind == r.Kind && subpath.Within(other.Name, r.Name)
	}
	altered := d.alters()
	own := slices.IndexFunc(altered, isPart)
	switch {
	case slices.ContainsFunc(d.surroundings(), isPart):
		return true
	case d.model == nil && !d.readsOnlyNeeds():
		return false
	case isAccount(r):
		return own < 0 && slices.Contains(d.Reads, r) && !d.onlyLooksFor(r)
	case own < 0:
		return d.model == nil && slices.ContainsFunc(d.Reads, isPart)
	case d.model == nil:
		return altered[own] != r && d.needsParent(altered[own].Name)
	}
	return d.failsWithout(r.Name, altered[own].Name)
}

// readsOnlyNeeds reports whether the task is one of hrun's that turn what they read into files or a running service.
// Any other may read something to find out that it is absent.
func (d declaration) readsOnlyNeeds() bool {
	if d.step.Task == nil || effect.Altering(d.Effects, false) == effect.Network {
		return false
	}
	return IsBuiltIn(d.step.Task) && slices.ContainsFunc(d.Alters, func(r effect.Resource) bool { return isFile(r) || r.Kind == effect.Unit })
}

// onlyLooksFor reports whether an account is the group with the name of the task's user, which is always
// looked up. The sample has the groups that the user needs.
func (d declaration) onlyLooksFor(r effect.Resource) bool {
	words := strings.Fields(strings.ReplaceAll(d.sample, ":", " "))
	return slices.Contains(d.Alters, effect.Resource{Kind: effect.User, Name: r.Name}) && !slices.Contains(words, r.Name)
}

// failsWithout reports whether the model of a task that alters a path fails once that, or a directory above it, is gone.
func (d declaration) failsWithout(gone, altered string) bool {
	disk := forecast.Blank(effect.Path.Of(altered + "/entry"))
	view := forecast.New(&forecast.Machine{}).For("removal", disk)
	err := view.Remove(gone)
	if err != nil {
		return false
	}
	output, err := d.model.Predict(d.sample, view)
	if err != nil {
		return false
	}
	_, err = d.step.Task.Plan(output)
	return errors.As(err, new(*file.MissingError)) || errors.As(err, new(*file.KindError))
}

// needsParent reports whether a task without a model refuses what [file.Look] prints for its path in a missing directory.
func (d declaration) needsParent(altered string) bool {
	_, err := d.step.Task.Plan(strings.Replace(d.sample, "absent\n", "missing\n", 1))
	missing, ok := errors.AsType[*file.MissingError](err)
	return ok && missing.Directory == path.Dir(altered)
}

// IsBuiltIn reports whether a task is a value of one of hrun's own types.
func IsBuiltIn(t tasks.Task) bool {
	return strings.HasPrefix(reflect.TypeOf(t).PkgPath(), program.Module+"tasks/")
}
