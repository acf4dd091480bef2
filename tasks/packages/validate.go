package packages

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var (
	// name is what Debian policy 5.6.7 allows, and what RPM and Alpine allow
	// beyond that, with an optional architecture.
	name = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9+._-]*(:[a-z0-9_-]+)?$`)

	// version is an epoch, an upstream version and a revision.
	version = lazyregexp.New(`^[0-9A-Za-z][0-9A-Za-z.+~^:_-]*$`)
)

// Validate rejects invalid package names, conflicting requests and negative
// durations.
func (s Set) Validate() error {
	wish := make(map[string]string)
	for _, l := range s.lists() {
		for _, spec := range l.names {
			if err := l.check(spec); err != nil {
				return err
			}
			n, _, _ := strings.Cut(spec, "=")
			if err := agree(wish, l.title, n, spec); err != nil {
				return err
			}
		}
	}
	switch _, known := managers[s.Manager]; {
	case len(wish)+len(s.DNF.Extra) == 0:
		return errors.New("packages: no packages are listed")
	case s.LockTimeout < 0:
		return fmt.Errorf("packages: LockTimeout %v is negative", s.LockTimeout)
	case s.CacheAge < 0:
		return fmt.Errorf("packages: CacheAge %v is negative", s.CacheAge)
	case s.Manager != "" && !known:
		return fmt.Errorf("packages: unknown package manager %q: want %s, %s, %s, %s or %s", s.Manager, APT, DNF, APK, Zypper, Pacman)
	case len(s.Held)+len(s.Released) > 0 && known && managers[s.Manager].hold(nil, true) == "":
		return fmt.Errorf("packages: %s cannot hold packages", s.Manager)
	}
	return s.DNF.validate(s)
}

// check validates one entry of the list.
func (l list) check(spec string) error {
	n, v, exact := strings.Cut(spec, "=")
	switch {
	case !name().MatchString(n):
		return fmt.Errorf("packages: %q is not a valid package name", n)
	case exact && l.title != names:
		return fmt.Errorf("packages: %q has a version, which is only allowed in Names", spec)
	case exact && !version().MatchString(v):
		return fmt.Errorf("packages: %q is not a valid package version", v)
	}
	return nil
}

// agree records a request in wish, by kind and name, and rejects conflicts: a
// package has at most one version, and a held package keeps it.
func agree(wish map[string]string, title, name, spec string) error {
	kind, want := "state ", strings.TrimSpace(title+" "+spec)
	if title == held || title == released {
		kind = "hold "
	}
	if other, ok := wish[kind+name]; ok && other != want {
		return fmt.Errorf("packages: %q conflicts with %q", other, want)
	}
	wish[kind+name] = want
	if state := wish["state "+name]; wish["hold "+name] == held+" "+name && (state == latest+" "+name || state == absent+" "+name) {
		return fmt.Errorf("packages: %s cannot be both %s and held", name, strings.TrimSuffix(state, " "+name))
	}
	return nil
}
