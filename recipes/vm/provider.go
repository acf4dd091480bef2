package vm

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/recipes/vm/existing"
	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
	"github.com/hrun-dev/hrun/recipes/vm/nspawn"
	"github.com/hrun-dev/hrun/recipes/vm/qemu"
	"github.com/hrun-dev/hrun/recipes/vm/virtualbox"
)

// The names of providers.
const (
	isNspawn     = "nspawn"
	isQEMU       = "qemu"
	isVirtualBox = "virtualbox"
	isExisting   = "existing"
)

// providers returns the providers by name.
func providers() map[string]lab.Provider {
	return map[string]lab.Provider{isNspawn: nspawn.Provider{}, isQEMU: qemu.Provider{}, isVirtualBox: virtualbox.Provider{}, isExisting: existing.Provider{}}
}

// names lists the providers for messages.
func names() string { return strings.Join(slices.Sorted(maps.Keys(providers())), ", ") }

// made is the name of the provider that created the lab; empty if there is no
// lab.
func (p Parameters) made() facts.Fact[string] {
	return facts.Fact[string]{
		Name:  "provider of lab " + p.Lab,
		Probe: hypervisor.Claim{Dir: p.empty().Dir()}.Probe(),
		Parse: func(printed string) (string, error) { return strings.TrimSpace(printed), nil },
	}
}

// maker returns the provider to create machines with: the configured one, else
// that of the existing lab, else nspawn. known is false until the hypervisor
// has been queried.
func (p Parameters) maker(play *recipes.Play, on inventory.Host) (name string, known bool) {
	if p.Provider != "" {
		return p.Provider, true
	}
	return p.owner(play, on)
}

// owner is like maker, but prefers the provider of the existing lab, since no other
// can remove it.
func (p Parameters) owner(play *recipes.Play, on inventory.Host) (name string, known bool) {
	name, known = p.made().On(play, on)
	return cmp.Or(name, p.Provider, isNspawn), known
}
