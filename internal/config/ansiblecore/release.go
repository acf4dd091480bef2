package ansiblecore

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Release is a version of ansible-core, such as 2.22.0b2. Comparisons use only its first two numbers.
type Release string

// The range that hrun is tested with.
const (
	Oldest Release = "2.14"
	Newest Release = "2.22"
)

// Advice says what to do about a release that hrun does not work with.
const Advice = string("upgrade hrun, or install an ansible-core from " + Oldest + " to " + Newest)

// Before reports whether both releases are known, and r is the earlier.
func (r Release) Before(other Release) bool {
	a, b := r.numbers(), other.numbers()
	return a != nil && b != nil && slices.Compare(a, b) < 0
}

// IsUntested reports whether the release is known to be later than [Newest].
func (r Release) IsUntested() bool { return Newest.Before(r) }

func (r Release) numbers() []int {
	var major, minor int
	_, err := fmt.Sscanf(string(r), "%d.%d", &major, &minor)
	if err != nil {
		return nil
	}
	return []int{major, minor}
}

var versionLine = lazyregexp.New(`(?m)^__version__ = ['"]([^'"]+)`)

// Release returns the installed release, or "" if only Python knows it. It starts no Python.
func (i *Installation) Release() Release {
	if i.Package == "" {
		return ""
	}
	text, _ := os.ReadFile(filepath.Join(i.Package, "release.py")) // Python reports an error
	found := versionLine().FindSubmatch(text)
	if found == nil {
		return ""
	}
	return Release(found[1])
}

// IsTooOld reports whether the release is known to be earlier than [Oldest].
func (i *Installation) IsTooOld() bool { return i.Release().Before(Oldest) }
