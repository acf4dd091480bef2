package effect

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/subpath"
)

// Claim is a file that a task needs while it runs at the same time as others.
type Claim struct {
	Resource      // a Path or a Tree
	Shared   bool // the task only adds to it, which others may do too
}

// AnyFile returns the claims of a task that may write any file.
func AnyFile() []Claim { return []Claim{{Resource: Resource{Kind: Path, Name: Wildcard}}} }

// Conflict reports whether tasks with these claims have to run one after the other.
func Conflict(a, b []Claim) bool {
	return slices.ContainsFunc(a, func(c Claim) bool {
		return slices.ContainsFunc(b, func(d Claim) bool { return !(c.Shared && d.Shared) && (c.covers(d) || d.covers(c)) })
	})
}

func (c Claim) covers(d Claim) bool {
	name, other := path.Clean(c.Name), path.Clean(d.Name)
	if known, _, cut := strings.Cut(name, Wildcard); cut {
		return strings.HasPrefix(other, known)
	}
	return name == other || c.Kind == Tree && subpath.Below(other, name)
}
