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

// providers returns what can make machines, by name.
func providers() map[string]lab.Provider {
	return map[string]lab.Provider{isNspawn: nspawn.Provider{}, isQEMU: qemu.Provider{}, isVirtualBox: virtualbox.Provider{}, isExisting: existing.Provider{}}
}

// names returns the names of the providers in words.
func names() string { return strings.Join(slices.Sorted(maps.Keys(providers())), ", ") }

// made is the provider that the machines of a lab have been made by; empty if
// there are none.
func (p Parameters) made() facts.Fact[string] {
	return facts.Fact[string]{
		Name:  "provider of lab " + p.Lab,
		Probe: hypervisor.Claim{Dir: p.empty().Dir()}.Probe(),
		Parse: func(printed string) (string, error) { return strings.TrimSpace(printed), nil },
	}
}

// maker returns the name of the provider that makes the machines: the one that is
// asked for, else that of the existing lab, else nspawn. Known is false until the
// hypervisor has been asked.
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
