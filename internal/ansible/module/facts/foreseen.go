package facts

import (
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// packageList is the task of package_facts. A planned installation leaves unknown only the packages
// that it may install or upgrade.
type packageList struct{ Script sh.Script }

func (packageList) String() string                    { return "package facts" }
func (l packageList) Probe() sh.Script                { return l.Script }
func (packageList) Sample() (before, after string)    { return "", "" }
func (packageList) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }

// uncertain names the section that lists those packages, each with the title of its task.
const uncertain = "uncertain packages"

func (l packageList) Effects(string) effect.Effects {
	return effect.With(effect.WithModel(effect.Effects{Reads: effect.Package.All()}, l), effect.Value|effect.Isolated)
}

func (packageList) Predict(got string, s effect.State) (string, error) {
	causes, err := s.Packages()
	if err != nil || len(causes) == 0 {
		return got, err
	}
	got += "\n\x1e" + uncertain + "\n"
	for _, name := range slices.Sorted(maps.Keys(causes)) {
		got += name + "\t" + strings.Join(strings.Fields(causes[name]), " ") + "\n"
	}
	return got, nil
}

func (packageList) Apply(string, effect.State) error { return nil }

// withoutUncertain returns the packages, as far as they are known.
func withoutUncertain(all map[string][]object, section string) any {
	if section == "" {
		return all
	}
	known := somePackages{Dict: &jinja.Dict{}}
	for _, line := range lines(section) {
		name, cause, _ := strings.Cut(line, "\t")
		known.unknown = jinja.Unknown{Cause: cause}
		for installed, versions := range all {
			if bare, _, _ := strings.Cut(installed, ":"); bare == name || name == effect.Unnamed {
				for _, p := range versions {
					p["version"] = known.unknown
				}
			}
		}
		known.Set(name, known.unknown)
	}
	for name, versions := range all {
		known.Set(name, jinja.FromGo(versions))
	}
	return known
}

// somePackages can tell whether it has a package, but not list them all.
type somePackages struct {
	*jinja.Dict
	unknown jinja.Unknown
}

func (p somePackages) Keys() ([]any, error) { return nil, p.unknown }
