package packages

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
)

// HeldError reports that a package that must change is on hold.
type HeldError struct {
	Package string
	Version string // the held version
}

func (e *HeldError) Error() string {
	return fmt.Sprintf("%s is held at version %s: to change it, list it in Released or run apt-mark unhold %s", e.Package, e.Version, e.Package)
}

// obeyHolds rejects changes to a held package, unless the set releases it or
// holds it at another version. It also rejects holding a package that will not
// be installed.
func (d *difference) obeyHolds(s Set) error {
	changing := unversioned(slices.Concat(d.install, d.upgrade, d.remove))
	for _, n := range changing {
		switch is := d.pkg(n); {
		case !is.held || slices.Contains(s.Released, n):
		case slices.Contains(s.Held, n):
			d.reholds = append(d.reholds, n)
		default:
			return &HeldError{Package: n, Version: is.version}
		}
	}
	for _, n := range s.Held {
		if d.pkg(n).state != installed && !slices.Contains(changing, n) {
			return fmt.Errorf("%s cannot be held: it is not installed", n)
		}
	}
	return nil
}

// holds returns the step that holds or releases packages, if needed.
func (d *difference) holds(m manager, title string, names []string) []tasks.Step {
	var wrong, was, want []string
	for _, n := range names {
		if is := d.pkg(n); is.held != (title == held) {
			wrong = append(wrong, n)
			was = append(was, n+" "+map[bool]string{true: held, false: released}[is.held])
			want = append(want, n+" "+title)
		}
	}
	if wrong == nil {
		return nil
	}
	return []tasks.Step{{
		Op:    tasks.Update,
		Field: title,
		Was:   strings.Join(was, "\n"),
		Want:  strings.Join(want, "\n"),
		Do:    m.hold(wrong, title == held),
	}}
}
