package aptget

import (
	"cmp"
	"errors"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Spec is a package as a playbook names it. Name and Version may have wildcards.
type Spec struct {
	Name    string // perhaps with an architecture
	Op      string // "", "=" or ">="
	Version string
}

// A name must not end in a dash, with which apt-get install would remove the package.
var specForm = lazyregexp.New(`^([\w*?\[](?:[\w+.:*?\[\]!/-]*[\w+.*?\]])?)(?:(>?=)([\w+.:~*?\[\]!-]+))?$`)

// ParseSpecs reads the names of packages. One that no package can have is an error, unless it is
// to be absent.
func ParseSpecs(names []string, state string) (specs []Spec, err error) {
	for _, name := range names {
		switch m := specForm().FindStringSubmatch(name); {
		case m != nil:
			specs = append(specs, Spec{m[1], m[2], m[3]})
		case strings.Contains(name, "="):
			return nil, errors.New("invalid package spec: " + name)
		case state != Absent:
			return nil, NoPackage(name)
		}
	}
	return specs, nil
}

// IsName reports whether a text names one package, without a version.
func IsName(text string) bool {
	parts := specForm().FindStringSubmatch(text)
	return parts != nil && parts[2] == "" && !wild(text)
}

func (s Spec) String() string { return s.Name + s.Op + s.Version }

// bare returns the name without its architecture.
func (s Spec) bare() string {
	name, _, _ := strings.Cut(s.Name, ":")
	return name
}

func wild(text string) bool { return strings.ContainsAny(text, "*?[") }

func matches(pattern, text string) bool {
	ok, _ := path.Match(strings.ReplaceAll(pattern, "[!", "[^"), text)
	return ok
}

// accepts reports whether a version satisfies the spec.
func (s Spec) accepts(version string) bool {
	switch s.Op {
	case "=":
		return matches(s.Version, version)
	case ">=":
		return compareVersions(version, s.Version) >= 0
	}
	return true
}

// compareVersions orders versions as deb-version(7) describes.
func compareVersions(a, b string) int {
	split := func(v string) (epoch, upstream, revision string) {
		if before, after, ok := strings.Cut(v, ":"); ok {
			epoch, v = before, after
		}
		upstream, revision, _ = strings.CutLast(v, "-")
		return epoch, upstream, revision
	}
	ae, au, ar := split(a)
	be, bu, br := split(b)
	return cmp.Or(compareParts(ae, be), compareParts(au, bu), compareParts(ar, br))
}

var versionPart = lazyregexp.New(`^(\D*)0*(\d*)(.*)`)

func compareParts(a, b string) int {
	weight := func(s string, i int) int {
		switch {
		case i >= len(s):
			return 0
		case s[i] == '~':
			return -1
		case 'a' <= s[i]|0x20 && s[i]|0x20 <= 'z':
			return int(s[i])
		}
		return int(s[i]) + 256
	}
	for a != "" || b != "" {
		x, y := versionPart().FindStringSubmatch(a), versionPart().FindStringSubmatch(b)
		for i := range max(len(x[1]), len(y[1])) {
			if order := cmp.Compare(weight(x[1], i), weight(y[1], i)); order != 0 {
				return order
			}
		}
		if order := cmp.Or(cmp.Compare(len(x[2]), len(y[2])), cmp.Compare(x[2], y[2])); order != 0 {
			return order
		}
		a, b = x[3], y[3]
	}
	return 0
}

// NoPackage is the error for an unknown name.
func NoPackage(name string) error {
	return errors.New("No package matching '" + name + "' is in apt's lists; check the name, or set update_cache")
}

// NoVersion is the error for an unknown version.
func NoVersion(spec string) error {
	return errors.New("apt has no installation candidate for " + spec)
}
