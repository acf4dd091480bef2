package packages

import (
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// DNFOptions adapts a [Set] to hosts with dnf, so that one task serves both Debian
// and RHEL without gathering facts. Other package managers ignore it.
type DNFOptions struct {
	// Instead replaces entries of [Set.Names]. Any one of an entry's replacements
	// satisfies it, and the first is installed if none is. An entry with an empty
	// list is left out.
	Instead map[string][]string

	Extra []string // more packages to install

	// Repositories lists the IDs of disabled repositories, in which "*" matches any
	// text. If the enabled repositories lack a package, the first of these that the
	// host defines is enabled permanently, so that it also provides updates.
	Repositories []string
}

// Portable returns a set that installs packages by their Debian names, on RHEL and
// its derivatives too. It translates curl (which curl-minimal satisfies), procps,
// iproute2, iputils-ping and libnss3-tools, and enables the High Availability
// repository if the packages of corosync or pacemaker need it. Other names are used
// as they are.
func Portable(names ...string) Set {
	renamed := map[string][]string{
		"curl":          {"curl", "curl-minimal"},
		"iproute2":      {"iproute"},
		"iputils-ping":  {"iputils"},
		"libnss3-tools": {"nss-tools"},
		"procps":        {"procps-ng"},
	}
	maps.DeleteFunc(renamed, func(n string, _ []string) bool { return !slices.Contains(names, n) })
	s := Set{Names: names}
	if len(renamed) > 0 {
		s.DNF.Instead = renamed
	}
	if slices.ContainsFunc(names, clusterPackage().MatchString) {
		// The rebuilds of RHEL 9 and later, those of 8, RHEL itself, and Oracle Linux.
		s.DNF.Repositories = []string{"highavailability", "ha", "rhel-*-highavailability-rpms", "ol*_addons"}
	}
	return s
}

var (
	clusterPackage = lazyregexp.New(`^(corosync|pacemaker|pcs|resource-agents|fence-agents|sbd)($|[-=])`)
	repositoryID   = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9_.:*-]*$`)
)

// on returns the set in the names of a host.
func (s Set) on(k known) Set {
	if k.manager != DNF {
		return s
	}
	var local []string
	for _, spec := range s.Names {
		switch others, replaced := s.DNF.Instead[spec]; {
		case !replaced:
			local = append(local, spec)
		case len(others) > 0:
			i := slices.IndexFunc(others, func(n string) bool { return k.pkg(n).state == installed })
			local = append(local, others[max(i, 0)])
		}
	}
	s.Names = join(local, s.DNF.Extra)
	return s
}

// names returns the packages that only dnf is asked about.
func (o DNFOptions) names() []string {
	var all []string
	for _, n := range slices.Sorted(maps.Keys(o.Instead)) {
		all = append(all, o.Instead[n]...)
	}
	return join(all, o.Extra)
}

func (o DNFOptions) validate(s Set) error {
	for _, n := range slices.Sorted(maps.Keys(o.Instead)) {
		if !slices.Contains(s.Names, n) {
			return fmt.Errorf("packages: DNF.Instead replaces %q, which is not in Names", n)
		}
	}
	for _, n := range o.names() {
		if !name().MatchString(n) {
			return fmt.Errorf("packages: %q is not a valid package name", n)
		}
		if slices.Contains(s.Absent, n) {
			return fmt.Errorf("packages: %q conflicts with %q", n, absent+" "+n)
		}
	}
	for _, id := range o.Repositories {
		if !repositoryID().MatchString(id) {
			return fmt.Errorf("packages: %q is not a valid repository ID", id)
		}
	}
	return nil
}

// merge combines two sets' options, unless they replace a name differently.
func (o DNFOptions) merge(next DNFOptions) (DNFOptions, bool) {
	both := DNFOptions{Extra: join(o.Extra, next.Extra), Repositories: join(o.Repositories, next.Repositories)}
	for n, others := range next.Instead {
		if own, replaced := o.Instead[n]; replaced && !slices.Equal(own, others) {
			return both, false
		}
	}
	if len(o.Instead)+len(next.Instead) > 0 {
		both.Instead = map[string][]string{}
		maps.Copy(both.Instead, o.Instead)
		maps.Copy(both.Instead, next.Instead)
	}
	return both, true
}
