package firstrun

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/pip"
)

// occupants is what a run has put into directories, so that git cannot clone into them. They are apart from the
// machine's other paths, since git's own package comes first, and a virtualenv holds no repository.
type occupants struct {
	all         []occupant
	unsure      []string // paths that may have been removed, or may hold a repository
	hasPackages bool
	unknown     bool // any path may be such a one by now
}

type occupant struct {
	path    string
	creator *Step
}

// assume notes a task that may have left anything at its paths.
func (o *occupants) assume(d declaration) {
	switch d.step.Task.(type) {
	case packages.Set:
		o.hasPackages = true
	case file.Link: // any path may have a second name now
		o.unknown = true
	case pip.Packages:
	default:
		o.unknown = o.unknown || d.isOpaque()
	}
	if !o.unknown {
		o.unsure = append(o.unsure, d.files...)
	}
}

// note takes a step of the run, and whether that has created what it manages.
func (o *occupants) note(d declaration, created bool) {
	name := d.plainPath()
	switch {
	case o.unknown:
	case created && d.altersAccounts(): // a new home does not contain a repository
	case name == "" || strings.Contains(name+"/", "/.git/"):
		o.assume(d)
	case created && !d.step.MayFail:
		o.all = append(o.all, occupant{name, d.step})
	}
}

// plainPath returns a path that the step creates, if it neither removes anything nor brings a repository.
func (d declaration) plainPath() string {
	switch t := d.step.Task.(type) {
	case file.Content, file.Secret, file.Upload, file.Download, file.Directory:
		if len(d.files) == 1 {
			return d.files[0]
		}
	case pip.Packages:
		if t.Virtualenv != "" && len(t.Names) > 0 {
			return path.Join(t.Virtualenv, "bin")
		}
	}
	return ""
}

// findObstacle returns an error if a step has cloned into a directory in which an earlier one has created something.
func (o *occupants) findObstacle(later *Step, created bool) error {
	checkout, isCheckout := later.Task.(git.Checkout)
	if !isCheckout || !created || later.MayFail {
		return nil
	}
	dir := path.Clean(checkout.Path)
	i := slices.IndexFunc(o.all, func(earlier occupant) bool {
		return earlier.creator.Host == later.Host && subpath.Below(earlier.path, dir)
	})
	if i < 0 || !o.knows(dir) {
		return nil
	}
	return fmt.Errorf("host %s: %s needs %s to be empty, but the earlier %s creates something there; a run on a new host fails unless "+
		`the checkout comes first. If your hosts have it already, pass its "after" sample to World.Prints`,
		later.Host, mention(later), dir, mention(o.all[i].creator))
}

// knows reports whether a directory still has its occupants, and no repository.
func (o *occupants) knows(dir string) bool {
	top := firstUnusual(dir)
	if o.unknown || top == "" || o.hasPackages && !isForSites(path.Dir(top)) {
		return false
	}
	return !slices.ContainsFunc(o.unsure, func(name string) bool { return mayReach(name, dir) })
}
