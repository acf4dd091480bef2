package recipestest

import (
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/pycompat/pyreq"
	"github.com/hrun-dev/hrun/tasks/pip"
)

// shareVirtualenv is false for the packages of an interpreter, since each user may have their own.
func shareVirtualenv(a, b pip.Packages) bool {
	return a.Virtualenv != "" && path.Clean(a.Virtualenv) == path.Clean(b.Virtualenv)
}

// mayUndoPip is like [mayUndo]. Any package may bring back one that was removed, but an installation removes none.
func mayUndoPip(p, earlier pip.Packages) bool {
	hasRemoval := len(p.Absent) > 0 || len(earlier.Absent) > 0
	return shareVirtualenv(p, earlier) && (hasRemoval || slices.ContainsFunc(earlier.Names, rulesOut(p)))
}

// rulesOut returns a function that reports whether a task removes the package of a requirement, or needs another version.
func rulesOut(p pip.Packages) func(requirement string) bool {
	return func(requirement string) bool {
		removes := func(name string) bool { return isSamePackage(name, requirement) }
		replaces := func(own string) bool {
			return own != requirement && isSamePackage(own, requirement) && contradict(parseRequirement(own), parseRequirement(requirement))
		}
		return slices.ContainsFunc(p.Absent, removes) || slices.ContainsFunc(p.Names, replaces)
	}
}

// isSamePackage compares the first words before it parses two requirements, since that is too slow for every pair of tasks.
func isSamePackage(a, b string) bool {
	return strings.EqualFold(firstWord(a), firstWord(b)) && parseRequirement(a).Name == parseRequirement(b).Name
}

func firstWord(text string) string {
	text = strings.TrimSpace(text)
	rest := strings.TrimLeftFunc(text, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) })
	return strings.TrimSuffix(text, rest)
}

func parseRequirement(text string) pyreq.Requirement {
	r, _ := pyreq.Parse(text) // the build has validated it
	return r
}

// contradict reports whether no version satisfies two requirements of a package. An example only proves that if one is pinned.
func contradict(a, b pyreq.Requirement) bool {
	return (isPinned(a) || isPinned(b)) && !allowsExample(a, b) && !allowsExample(b, a)
}

func isPinned(r pyreq.Requirement) bool {
	return slices.ContainsFunc(r.Clauses, func(clause [2]string) bool {
		return strings.HasPrefix(clause[0], "==") && !strings.HasSuffix(clause[1], "*")
	})
}

func allowsExample(r, other pyreq.Requirement) bool {
	return pyreq.Installed{r.Name: {Version: other.Example()}}.Has(r)
}

// pipAfter returns what the probe of a task prints once an opposite has been applied. Only the packages that they
// disagree on differ, since a sample makes up the versions of the others.
func pipAfter(applied, p pip.Packages) string {
	kept := slices.DeleteFunc(slices.Clone(p.Names), rulesOut(applied))
	isUnwanted := rulesOut(p)
	unwanted := slices.DeleteFunc(slices.Clone(applied.Names), func(name string) bool { return !isUnwanted(name) })
	_, output := pip.Packages{Names: slices.Concat(unwanted, kept)}.Sample()
	return output
}
