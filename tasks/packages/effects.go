package packages

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
)

// repositories returns the files that say where packages come from, and which versions win.
func repositories() []tasks.Resource {
	return tasks.Tree.Of(
		"/etc/apt", "/etc/dnf", "/etc/yum.repos.d", "/etc/zypp", "/etc/apk/repositories", "/etc/apk/repositories.d",
		"/etc/pacman.conf", "/etc/pacman.d",
	)
}

// offers returns what decides which versions can be installed.
func offers() []tasks.Resource { return append(repositories(), effect.PackageLists.All()...) }

// resources returns the packages of a set, without their versions and architectures.
func (s Set) resources() (all []tasks.Resource) {
	for _, name := range slices.Concat(s.Names, s.Latest, s.Absent, s.Held, s.Released) {
		if i := strings.IndexAny(name, "=<>~:"); i > 0 {
			name = name[:i]
		}
		all = append(all, tasks.Package.Of(name)...)
	}
	return all
}

// Effects implements [tasks.Declarer].
func (s Set) Effects(string) tasks.Effects {
	e := effect.Manages(s.resources())
	if len(s.Latest) > 0 {
		e.Reads = append(e.Reads, offers()...)
	}
	if len(s.Names)+len(s.Latest) > 0 {
		e.Alters = append(e.Alters, effect.PackageLists.All()...) // it refreshes old ones
	}
	return e
}

// Effects implements [tasks.Declarer].
func (l Lists) Effects(got string) tasks.Effects {
	e := effect.Manages(effect.PackageLists.All())
	if !strings.HasPrefix(got, "old") { // a changed repository makes them old
		e.Reads = append(e.Reads, repositories()...)
	}
	return e
}

// Effects implements [tasks.Declarer].
func (Upgraded) Effects(string) tasks.Effects {
	e := effect.Manages(tasks.Package.All(), effect.PackageLists.All())
	e.Reads = append(e.Reads, repositories()...)
	return e
}

// Effects implements [tasks.Declarer].
func (Available) Effects(got string) tasks.Effects {
	if got == "" { // planned repositories hardly take packages away
		return tasks.Effects{}
	}
	return tasks.Effects{Reads: offers()}
}
