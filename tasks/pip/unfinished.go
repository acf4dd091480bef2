package pip

import (
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/pycompat/pyreq"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// planUnfinished completes the interrupted installations of the packages that the task needs. It returns a script that
// tries that for the others, which a missing package may turn out to need. Those may be another task's, from another index.
func (p Packages) planUnfinished(c *tasks.Change, installed pyreq.Installed) (completeOthers sh.Script) {
	for _, name := range slices.Sorted(maps.Keys(installed)) {
		found := installed[name]
		if !found.Unfinished {
			continue
		}
		complete := p.install("--ignore-installed", "--no-deps", name+"=="+found.Version) // a failure removes nothing
		needs := func(r pyreq.Requirement) bool { return installed.Needs(r, name) }
		names := func(r pyreq.Requirement) bool { return r.Name == name }
		switch {
		case slices.ContainsFunc(requirements(p.Absent), names):
		case slices.ContainsFunc(requirements(p.Names), needs):
			c.Differ(name, found.Version+", unfinished", found.Version, complete)
		case !slices.ContainsFunc(requirements(p.Names), names):
			completeOthers += sh.Group(complete+" || :") + " && "
		}
	}
	return completeOthers
}

func requirements(texts []string) (all []pyreq.Requirement) {
	for _, text := range texts {
		r, _ := pyreq.Parse(text) // see [Packages.Validate]
		all = append(all, r)
	}
	return all
}

// removePip makes way for a new pip in the virtual environment, since half of one cannot install itself.
func (p Packages) removePip() sh.Script {
	site := sh.Word(p.Virtualenv) + "/lib/*/site-packages"
	return sh.Subshell("set +f; rm -rf " + site + "/pip " + site + "/pip-[0-9]*.dist-info")
}
