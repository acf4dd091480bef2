// Package failover measures the outage of a graceful failover and of a crash.
// Every disruption is rolled back, by the hosts themselves if the run is
// interrupted (see package [github.com/hrun-dev/hrun/tasks/guard]).
package failover

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/tasks/outage"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Trial is the failover test of one service. The active node is the one that holds
// its VIP.
type Trial struct {
	Parameters

	Name    string // of the recipe and its instance; see [Prefix]
	Nodes   []inventory.Host
	Address netip.Addr
	Request outage.Request // of a client, to the address
	Leaving Leaving

	// Well adds the health check stages. It is called for the start and for the end.
	// The stages are made read-only, and the first one that fails ends the run.
	Well func(p *recipes.Play) error

	// Back waits on a node until the cluster has recovered from a disruption. It may
	// be nil.
	Back recipes.Role
}

// Leaving describes a graceful failover.
type Leaving struct {
	Title string // in words, e.g. "standby"; lower-case letters, digits and blanks

	// Do moves the service off the local node. Undo allows it back, and must be
	// idempotent; see [guard.Guard.Undo].
	Do, Undo sh.Script
}

// Build adds the stages of both tests. The crash test runs only after a successful
// graceful failover.
func (t Trial) Build(p *recipes.Play) error {
	p.RefuseUndo()
	if p.Filtered() {
		return errors.New("failover: --stage, --tags and --skip-tags could skip the recovery from a disruption; to skip the crash, set failover.crash_machines to no")
	}
	t.Parameters = t.Parameters.WithDefaults()
	t.Name = Prefix(t.Name)
	if err := t.check(); err != nil {
		return err
	}
	from, err := t.asker(p.Inventory)
	if err != nil {
		return err
	}
	machines, known, err := t.machines(p)
	if err != nil || !known {
		return err
	}
	b := build{Trial: t, play: p, from: from, machines: machines}
	b.left()
	if err := b.well("before"); err != nil {
		return err
	}
	b.leave()
	if machines != nil {
		if err := b.crash(); err != nil {
			return err
		}
	}
	return b.well("after")
}

// Prefix turns the name of a recipe's variable into the prefix of what a test keeps
// on hosts, so that two clusters can share a client.
func Prefix(variable string) string { return strings.ReplaceAll(strings.ToLower(variable), "_", "-") }

func (t Trial) check() error {
	if t.Request.String() == "" {
		return fmt.Errorf("failover: haproxy does not listen at %v", t.Address)
	}
	errs := []error{t.Parameters.check(), t.Request.Validate()}
	if len(t.Nodes) < 2 {
		errs = append(errs, errors.New("failover: at least two nodes are required"))
	}
	return errors.Join(errs...)
}

// machines returns the nodes' hypervisor, or nil if it is not known yet or no
// machine will be crashed.
func (t Trial) machines(p *recipes.Play) (*vm.Hypervisor, bool, error) {
	if t.CrashMachines == no {
		return nil, true, nil
	}
	h, known, err := vm.Of(p)
	if err != nil || !known {
		return nil, known, err
	}
	for _, n := range t.Nodes {
		if _, err := h.StartScript(n.Name); err != nil && t.CrashMachines == yes {
			return nil, true, err
		} else if err != nil {
			p.Warn("%s", warning.NoCrashTest.Labelf("skipping the crash test, because hrun did not create %s: only a graceful failover is tested", n.Name))
			return nil, true, nil
		}
	}
	return &h, true, nil
}

// build adds the stages.
type build struct {
	Trial
	play     *recipes.Play
	from     inventory.Host // which asks
	machines *vm.Hypervisor // nil: no machine is crashed
}

// well adds the health check stages.
func (b build) well(when string) error {
	from := len(b.play.Stages)
	err := b.Well(b.play)
	for _, s := range b.play.Stages[from:] {
		s.SetReadOnly(true)
		s.Name, s.MaxFail = when+": "+s.Name, recipes.Hosts(0)
	}
	return err
}

// stage adds a stage whose first failure stops the run. The hosts then roll back.
func (b build) stage(name string, hosts []inventory.Host, roles ...recipes.Role) *recipes.Stage {
	s := b.play.Stage(name, hosts, roles...)
	s.MaxFail = recipes.Hosts(0)
	return s
}
