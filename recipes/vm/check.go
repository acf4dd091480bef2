package vm

import (
	"fmt"
	"path"
	"slices"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var (
	labName     = lazyregexp.New(`^[a-z0-9]{1,20}$`)
	networkName = lazyregexp.New(`^[a-z0-9]{1,12}$`)
	directory   = lazyregexp.New(`^(/[A-Za-z0-9._-]+)+$`) // goes into the options of a mount
	domainName  = lazyregexp.New(`^[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)*$`)
	// The kernel allows more, but not a slash or more than 15 bytes.
	interfaceName = lazyregexp.New(`^[A-Za-z0-9_.-]{1,15}$`)
	// apt-get(8) syntax, with an optional version or architecture. Patterns and the
	// "-" suffix, which removes a package, are not allowed.
	packageName = lazyregexp.New(`^[a-z0-9][A-Za-z0-9.+:=/~-]*[A-Za-z0-9.+]$`)
	release     = lazyregexp.New(`^[a-z0-9][a-z0-9.-]*$`)
	// See crypt(5).
	passwordHash = lazyregexp.New(`^(\$[A-Za-z0-9./=,+-]+){3,}$`)
)

// check returns all errors in the parameters.
func (p Parameters) check() error {
	var faults *multierror.Error
	fault := func(format string, args ...any) {
		faults = multierror.Append(faults, fmt.Errorf("vm: "+format, args...))
	}
	if !labName().MatchString(p.Lab) {
		fault("lab: %q must be 1 to 20 lower-case letters and digits", p.Lab)
	}
	if _, ok := providers()[p.Provider]; p.Provider != "" && !ok {
		fault("provider: unknown provider %q; use one of %s", p.Provider, names())
	}
	for name, word := range map[string]string{"distribution": p.Distribution, "suite": p.Suite} {
		if !release().MatchString(word) {
			fault("%s: %q must consist of lower-case letters, digits, dots and dashes", name, word)
		}
	}
	if !domainName().MatchString(p.Domain) {
		fault("domain: %q is not a valid domain name; use letters, digits and dashes, separated by dots", p.Domain)
	}
	for name, dir := range map[string]string{"state": p.State, "cache": p.Cache} {
		if path.Clean(dir) != dir || !directory().MatchString(dir) {
			fault("%s: %q must be an absolute path that consists of letters, digits and ._-", name, dir)
		}
	}
	if p.SudoPassword != nil && !passwordHash().MatchString(p.SudoPassword.Reveal()) {
		fault(`sudo_password: want the hash that "openssl passwd -6" prints, without a newline`)
	}
	if p.Boot < 0 {
		fault("boot: %s must not be negative", p.Boot)
	}
	for _, name := range p.Packages {
		if !packageName().MatchString(name) {
			fault("packages: %q is not a valid package name", name)
		}
	}
	p.checkNetworks(fault)
	return faults.ErrorOrNil()
}

// checkNetworks validates the networks, but not their members.
func (p Parameters) checkNetworks(fault func(format string, args ...any)) {
	names, nics := map[string]bool{"nat": true}, map[string]string{}
	for _, n := range p.networks() {
		if !networkName().MatchString(n.Name) || names[n.Name] {
			fault("networks: the name %q must be unique, not lan or nat, and 1 to 12 lower-case letters and digits", n.Name)
		}
		names[n.Name] = true
		if other, taken := nics[n.NIC]; taken {
			fault("nic: %q of network %s is already used by network %s", n.NIC, n.Name, other)
		} else if !interfaceName().MatchString(n.NIC) || slices.Contains([]string{".", "..", "lo"}, n.NIC) {
			fault("nic: %q is not a valid name for a new interface", n.NIC)
		}
		nics[n.NIC] = n.Name
		kind, known := kinds[n.Kind]
		if !known {
			fault("networks: %s: unknown kind %q; use internal, hostonly or nat", n.Name, n.Kind)
		}
		if kind != kinds["hostonly"] && (n.Adapter != "" || n.Host.IsValid()) {
			fault("networks: %s: adapter and host require kind: hostonly", n.Name)
		}
	}
}
