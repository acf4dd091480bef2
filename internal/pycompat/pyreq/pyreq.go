// Package pyreq decides whether installed Python packages satisfy requirements, without
// starting pip, which takes half a second.
package pyreq

import (
	"iter"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Requirement is a package with optional extras and versions, as in PEP 508.
type Requirement struct {
	Name    string // normalized
	Extras  []string
	Clauses [][2]string // operator and version
}

var (
	requirementForm = lazyregexp.New(`^([A-Za-z0-9](?:[\w.-]*[A-Za-z0-9])?)\s*(?:\[([\w.,\s-]*)\])?\s*(?:\((.*)\)|(.*))$`)
	clauseForm      = lazyregexp.New(`^\s*(===|[=!~<>]=|[<>])\s*([\w.*+!-]+)\s*$`)
	archive         = lazyregexp.New(`\.(whl|zip|tar|tgz|tar\.\w+)$`)
	separators      = lazyregexp.New(`[-_.]+`)
	extraMarker     = lazyregexp.New(`^\s*extra\s*==\s*["']([\w.-]+)["']\s*$`)
)

func normalize(name string) string {
	return separators().ReplaceAllString(strings.ToLower(strings.TrimSpace(name)), "-")
}

// Parse reads a requirement. It returns false for anything else that pip accepts, such as a
// path, a URL, an option, or a requirement with an environment marker.
func Parse(text string) (r Requirement, ok bool) {
	m := requirementForm().FindStringSubmatch(strings.TrimSpace(text))
	if m == nil || archive().MatchString(m[1]) {
		return r, false
	}
	r.Name = normalize(m[1])
	for extra := range strings.SplitSeq(m[2], ",") {
		r.Extras = append(r.Extras, normalize(extra))
	}
	if m[3]+m[4] == "" {
		return r, true
	}
	for clause := range strings.SplitSeq(m[3]+m[4], ",") {
		c := clauseForm().FindStringSubmatch(clause)
		if c == nil {
			return Requirement{}, false
		}
		r.Clauses = append(r.Clauses, [2]string{c[1], c[2]})
	}
	return r, true
}

// Example returns a version that the requirement allows, for sample output. It tries the
// bounds and their neighbors.
func (r Requirement) Example() string {
	for _, clause := range r.Clauses {
		bound := strings.TrimSuffix(clause[1], ".*")
		for _, version := range []string{bound, bound + ".0.0.1", "0"} {
			if (Installed{r.Name: {Version: version}}).Has(r) {
				return version
			}
		}
	}
	return "1"
}

// List is a Python program, for python -c, that prints "has NAME VERSION" for each package on
// its path, and "needs REQUIREMENT" for each of that one's dependencies. Importing
// importlib.metadata would take several times as long.
//
// A name with a tilde is what pip has set aside for an upgrade or a removal.
const List = `import os, sys
def lines(path):
    try:
        with open(path, "rb") as f:
            for line in f:
                yield str(line.decode("ascii", "ignore").rstrip("\r\n"))
    except EnvironmentError:
        pass
for top in sys.path:
    try:
        names = sorted(os.listdir(top))
    except EnvironmentError:
        continue
    for name in names:
        if name.startswith("~") or not name.endswith((".dist-info", ".egg-info", "EGG-INFO")):
            continue
        at, fields, needs, extra = os.path.join(top, name), {}, [], ""
        for path in at + "/METADATA", at + "/PKG-INFO", at:
            for line in lines(path):
                if not line:
                    break
                key, _, value = line.partition(": ")
                fields.setdefault(key, value)
                if key == "Requires-Dist":
                    needs.append(value)
        for line in lines(at + "/requires.txt"):
            if line.startswith("["):
                extra = "; extra == \"%s\"" % line[1:-1]
            elif line:
                needs.append(line + extra)
        if "Name" in fields and "Version" in fields:
            print("\nneeds ".join(["has %(Name)s %(Version)s" % fields] + needs))
`

// Installed has the packages of an environment, by their normalized names.
type Installed map[string]*Package

// Package is an installed package.
type Package struct {
	Version string
	needs   []string
}

// Read returns the packages that [List] has printed. It ignores other lines. Of two
// packages with one name, Python imports the first.
func Read(listing string) Installed {
	all, last := Installed{}, &Package{}
	for line := range strings.Lines(listing) {
		switch kind, rest, _ := strings.Cut(strings.TrimSpace(line), " "); kind {
		case "has":
			name, version, _ := strings.Cut(rest, " ")
			last = (&Package{Version: version})
			if all[normalize(name)] == nil {
				all[normalize(name)] = last
			}
		case "needs":
			last.needs = append(last.needs, rest)
		}
	}
	return all
}

// State returns the version of a package, or "absent".
func (all Installed) State(r Requirement) string {
	if p := all[r.Name]; p != nil {
		return p.Version
	}
	return "absent"
}

// Has reports whether a package is installed in a version that the requirement allows.
func (all Installed) Has(r Requirement) bool {
	p := all[r.Name]
	return p != nil && !slices.ContainsFunc(r.Clauses, func(c [2]string) bool { return !allows(c[0], c[1], p.Version) })
}

// Unmet returns r, or the first of its dependencies that is not satisfied. Dependencies
// that only apply to some platforms or versions of Python are not checked.
func (all Installed) Unmet(r Requirement) (Requirement, bool) {
	for needed := range all.withDependencies(r, false) {
		if !all.Has(needed) {
			return needed, true
		}
	}
	return Requirement{}, false
}

// Needs reports whether r or one of its dependencies, on any platform, is satisfied by the package of that name.
func (all Installed) Needs(r Requirement, name string) bool {
	for needed := range all.withDependencies(r, true) {
		if needed.Name == name && all.Has(needed) {
			return true
		}
	}
	return false
}

// withDependencies yields r, and the dependencies of each requirement that is satisfied.
func (all Installed) withDependencies(r Requirement, anyPlatform bool) iter.Seq[Requirement] {
	return func(yield func(Requirement) bool) {
		seen := map[string]bool{}
		for queue := []Requirement{r}; len(queue) > 0; queue = queue[1:] {
			r := queue[0]
			if !yield(r) {
				return
			}
			key := r.Name + " " + strings.Join(r.Extras, ",")
			if all.Has(r) && !seen[key] {
				seen[key] = true
				queue = append(queue, all[r.Name].dependencies(r.Extras, anyPlatform)...)
			}
		}
	}
}

func (p *Package) dependencies(extras []string, anyPlatform bool) (all []Requirement) {
	for _, need := range p.needs {
		text, marker, conditional := strings.Cut(need, ";")
		extra := extraMarker().FindStringSubmatch(marker)
		isOfExtra := extra != nil && slices.Contains(extras, normalize(extra[1]))
		isOfPlatform := anyPlatform && !strings.Contains(marker, "extra")
		if r, ok := Parse(text); ok && (!conditional || isOfExtra || isOfPlatform) {
			all = append(all, r)
		}
	}
	return all
}
