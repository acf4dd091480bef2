package recipestest

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/pycompat/pyreq"
	"github.com/hrun-dev/hrun/tasks/pip"
)

// shareVirtualenv is false for the packages of an interpreter, since each user may have their own.
func shareVirtualenv(a, b pip.Packages) bool {
	return a.Virtualenv != "" && path.Clean(a.Virtualenv) == path.Clean(b.Virtualenv)
}

// rulesOut returns a function that reports whether a task removes the package of a requirement, or needs another version.
func rulesOut(p pip.Packages) func(requirement string) bool {
	return func(requirement string) bool {
		r := parseRequirement(requirement)
		removes := func(name string) bool { return parseRequirement(name).Name == r.Name }
		replaces := func(own string) bool { return contradict(parseRequirement(own), r) }
		return slices.ContainsFunc(p.Absent, removes) || slices.ContainsFunc(p.Names, replaces)
	}
}

func parseRequirement(text string) pyreq.Requirement {
	r, _ := pyreq.Parse(text) // the build has validated it
	return r
}

// contradict reports whether no version satisfies two requirements. An example only proves that if one is pinned.
func contradict(a, b pyreq.Requirement) bool {
	return a.Name == b.Name && (isPinned(a) || isPinned(b)) && !allowsExample(a, b) && !allowsExample(b, a)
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
