package yum

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// rpm is an installed package.
type rpm struct{ name, epoch, version, release, architecture string }

// rpmFormat is the query format of an [rpm].
const rpmFormat = `%{NAME}|%|EPOCH?{%{EPOCH}}:{0}||%{VERSION}|%{RELEASE}|%{ARCH}\n`

func (p rpm) String() string {
	return strings.TrimPrefix(p.epoch+":", "0:") + p.version + "-" + p.release
}

// is reports whether a spec, which may have wildcards, names the package.
func (p rpm) is(spec string) bool {
	if m := comparison().FindStringSubmatch(spec); m != nil {
		return m[1] == p.name && strings.Contains(m[2], string("<=>"[p.compare(m[3])+1]))
	}
	for _, form := range []string{
		p.name, p.name + "-" + p.version, p.name + "-" + p.version + "-" + p.release,
		p.name + "-" + p.epoch + ":" + p.version, p.name + "-" + p.epoch + ":" + p.version + "-" + p.release,
	} {
		for _, text := range []string{form, form + "." + p.architecture} {
			if ok, _ := path.Match(spec, text); ok {
				return true
			}
		}
	}
	return false
}

// supersedes reports whether a spec names an older version of the package.
func (p rpm) supersedes(spec string) bool {
	version, ok := strings.CutPrefix(strings.TrimSuffix(spec, "."+p.architecture), p.name+"-")
	return ok && fullVersion().MatchString(version) && p.compare(version) > 0
}

var (
	fullVersion  = lazyregexp.New(`^(\d+:)?\d+\.[\w.+~^]*(-\d[\w.+~^]*)?$|^(\d+:)?\d+-\d[\w.+~^]*$`)
	versionStart = lazyregexp.New(`-\d|\.[^.]*$`)
	segment      = lazyregexp.New(`\d+|[A-Za-z]+|[~^]`)
)

// stems returns patterns for the names of the packages that a spec may mean.
func stems(spec string) []string {
	if m := comparison().FindStringSubmatch(spec); m != nil {
		return []string{m[1]}
	}
	all := []string{spec}
	for _, at := range versionStart().FindAllStringIndex(spec, -1) {
		all = append(all, spec[:at[0]])
	}
	if name, ok := strings.CutSuffix(spec, "-*"); ok {
		all = append(all, name)
	}
	return all
}

// compare orders the package against [EPOCH:]VERSION[-RELEASE], ignoring what is left out.
func (p rpm) compare(other string) int {
	epoch, rest, ok := strings.Cut(other, ":")
	if !ok {
		epoch, rest = p.epoch, other
	}
	version, release, _ := strings.Cut(rest, "-")
	return cmp.Or(compareVersions(p.epoch, epoch), compareVersions(p.version, version), compareVersions(p.release, cmp.Or(release, p.release)))
}

// compareVersions orders versions as rpm-version(7) describes.
func compareVersions(a, b string) int {
	rank := func(s string) int {
		if i := slices.Index([]string{"~", "", "^"}, s); i >= 0 {
			return i
		} else if s[0] > '9' {
			return 3
		}
		return 4 + len(strings.TrimLeft(s, "0"))
	}
	return slices.CompareFunc(append(segment().FindAllString(a, -1), ""), append(segment().FindAllString(b, -1), ""), func(x, y string) int {
		return cmp.Or(cmp.Compare(rank(x), rank(y)), cmp.Compare(strings.TrimLeft(x, "0"), strings.TrimLeft(y, "0")))
	})
}

// IsFile reports whether a spec is the path or the URL of a package.
func IsFile(spec string) bool {
	return strings.HasSuffix(spec, ".rpm") || strings.Contains(spec, "://")
}

// IsGroup reports whether a spec names a group or a module.
func IsGroup(spec string) bool { return strings.HasPrefix(spec, "@") }

func isPath(spec string) bool { return strings.HasPrefix(spec, "/") }
func wild(spec string) bool   { return strings.ContainsAny(spec, "*?[") }

var comparison = lazyregexp.New(`^([^\s<>=]+)\s*([<>]=?|=)\s*(\S+)$`)

// ParseSpec returns a name as dnf takes it.
func ParseSpec(name string) (string, error) {
	if m := comparison().FindStringSubmatch(name); m != nil {
		return strings.Join(m[1:], " "), nil
	} else if name[0] == '-' || strings.ContainsAny(name, " \t\n") && name[0] != '@' && !IsFile(name) {
		return name, fmt.Errorf("%q is not a package: give several as a list, or with commas between them", name)
	}
	return name, nil
}
