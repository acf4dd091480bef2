package recipes

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
)

// varied is the variants of a recipe whose parameters differ between hosts.
type varied struct {
	variable string
	variants []*variant          // those with a host in the run
	of       map[string]*variant // by host
	included map[string]bool     // the hosts within the limit

	outside []func() (Recipe, error) // decode the values that only hosts outside the limit have
}

// variant is the recipe with the parameters of some hosts.
type variant struct {
	inventory.Variant
	recipe Recipe
	err    error // of decoding
}

func (v *variant) fault(err error) error { return fmt.Errorf("%w (for %s)", err, v.Origin) }

// aside keeps the hosts of other variants from affecting a play. Their roles still run,
// because a recipe may collect values in them.
type aside struct {
	play *Play
	owns func(inventory.Host) bool
}

// playOf returns the play that gets the errors and the needs of a host's roles.
func (p *Play) playOf(h inventory.Host) *Play {
	if p.aside == nil || p.aside.owns(h) {
		return p
	}
	return p.aside.play
}

// scratch returns an empty play that builds like p.
func (p *Play) scratch() *Play {
	return &Play{ctx: p.ctx, Inventory: p.Inventory, Secrets: p.Secrets, known: p.known, filter: p.filter, fields: p.fields}
}

// shared reports whether a host has no parameters of its own, and works for all others.
func (v varied) shared(h inventory.Host) bool {
	own := v.of[h.Name]
	return own == nil || own.Unset && program.IsAuxiliary(h)
}

// built is a variant's part of the play.
type built struct {
	*variant
	stages   []*Stage
	warnings []string
	faults   *multierror.Error
	err      error
	used     bool // one of its own hosts is in a stage, and within the limit
}

// builds is one build of all variants.
type builds struct {
	varied
	play *Play

	wanted, bySet map[string]bool  // the hosts in the stages of any variant, and of one that has a value
	idle          map[string]*Host // stand-ins without work, by name
}

func (v varied) build(p *Play) error {
	all := builds{v, p, map[string]bool{}, map[string]bool{}, map[string]*Host{}}
	each := all.buildEach()
	used, err := all.relevant(each)
	if missingFile(err) != "" {
		return cmp.Or(all.addCommonStart(each), err)
	}
	if err != nil {
		return err
	}
	for _, b := range used {
		if b.faults != nil {
			p.AddError(b.faults)
		}
		for _, w := range b.warnings {
			p.Warn("%s", w)
		}
	}
	stages, err := all.merge(used)
	if err != nil {
		return err
	}
	p.Stages = append(p.Stages, stages...)
	return all.checkUnset(stages)
}

// buildEach builds the variants in order. In a build that pauses, each starts the next from within its own call.
func (all builds) buildEach() []*built {
	p, each, started := all.play, make([]*built, len(all.variants)), 0
	buildRest := func() {
		for started < len(each) {
			i := started
			started++
			each[i] = all.build(all.variants[i])
		}
	}
	earlier, outer := p.Stages, p.otherVariants
	p.otherVariants = func() {
		stages, aside, unreachable := p.Stages, p.aside, p.Unreachable
		p.Stages, p.Unreachable = earlier, Unreachable{}
		buildRest()
		p.Stages, p.aside, p.Unreachable = stages, aside, unreachable
	}
	buildRest()
	p.otherVariants = outer
	return each
}

// build builds one variant. It leaves the play's stages, warnings and errors as they were.
func (all builds) build(one *variant) *built {
	b, p := &built{variant: one, err: one.err}, all.play
	if b.err != nil {
		return b
	}
	owns := func(h inventory.Host) bool { return all.of[h.Name] == one || all.shared(h) }
	stages, warnings, faults := p.Stages, p.Warnings, p.faults
	p.Stages, p.Warnings, p.faults, p.aside = slices.Clone(stages), nil, nil, &aside{p.scratch(), owns}
	b.err = p.buildRecipe(one.recipe)
	b.stages, b.warnings, b.faults = p.Stages[len(stages):], p.Warnings, p.faults
	for _, s := range b.stages {
		if !s.Unreachable.IsSet() {
			s.Unreachable = p.Unreachable
		}
		for i, h := range s.Hosts {
			if all.shared(h.Host) {
				continue
			}
			all.wanted[h.Name], all.bySet[h.Name] = true, all.bySet[h.Name] || !one.Unset
			if owns(h.Host) {
				b.used = b.used || all.included[h.Name]
			} else if !s.Once { // whose work is compared later
				s.Hosts[i] = all.standIn(h)
			}
		}
	}
	p.Stages, p.Warnings, p.faults, p.aside, p.Unreachable = stages, warnings, faults, nil, Unreachable{}
	return b
}

func (all builds) standIn(h *Host) *Host {
	if all.idle[h.Name] == nil {
		all.idle[h.Name] = newHost(h.Host)
	}
	return all.idle[h.Name]
}

// relevant returns the variants that make up the play. Hosts that the recipe does not
// configure need not have its required parameters.
func (all builds) relevant(each []*built) ([]*built, error) {
	var used, set, valid []*built
	for _, b := range each {
		needed := slices.ContainsFunc(b.Hosts, func(name string) bool { return all.wanted[name] && all.included[name] })
		switch {
		case b.err == nil:
			valid = append(valid, b)
			if b.used {
				used = append(used, b)
			} else if !b.Unset {
				set = append(set, b)
			}
		case needed || !b.Unset && !errors.Is(b.err, inventory.ErrRequired):
			return nil, b.fault(b.err)
		case !b.Unset:
			all.play.Warn("%s", warning.PartialParameters.Labelf("%s gets no tasks: %v", b.Origin, b.err))
		}
	}
	switch {
	case used != nil:
		return used, nil
	case set != nil: // the recipe works only on shared hosts
		return set, nil
	case valid != nil:
		return valid, nil
	}
	return nil, each[0].fault(each[0].err)
}

// checkUnset looks at the hosts that lack the variable. If the parameters choose the hosts,
// the defaults must not add any, and the user has to know about those that are left out.
func (all builds) checkUnset(stages []*Stage) error {
	working := map[string]bool{}
	for _, s := range stages {
		for _, h := range s.Hosts {
			working[h.Name] = true
		}
	}
	for name := range working {
		if all.wanted[name] && all.included[name] && all.of[name].Unset && !all.bySet[name] {
			all.lookOutside()
			break
		}
	}
	chosen := slices.Contains(slices.Collect(maps.Values(all.bySet)), true)
	var left []string
	for _, name := range slices.Sorted(maps.Keys(all.wanted)) {
		switch {
		case !all.included[name] || !all.of[name].Unset:
		case !working[name]:
			left = append(left, name)
		case chosen && !all.bySet[name]:
			return fmt.Errorf("%s is not set for %s, which the recipe would configure with its defaults, but not with the parameters of any other host; set them under \"all: vars: %[1]s:\"", all.variable, name)
		}
	}
	if left != nil {
		all.play.Warn("%s", warning.PartialParameters.Labelf("%s is not set for %s, and the recipe's defaults give them no tasks; to share a value, set it under \"all: vars: %[1]s:\"", all.variable, strings.Join(left, ", ")))
	}
	return nil
}

// lookOutside adds the hosts that the values outside the limit choose to bySet. A value that
// cannot be decoded or built here, as for lack of its secrets, chooses none.
func (all builds) lookOutside() {
	for _, decode := range all.outside {
		p := all.play.scratch()
		if r, err := decode(); err != nil || p.buildRecipe(r) != nil {
			continue
		}
		for _, s := range p.Stages {
			for _, h := range s.Hosts {
				all.bySet[h.Name] = all.bySet[h.Name] || !all.shared(h.Host)
			}
		}
	}
}
