package recipes

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
)

// Stage is work that runs on many hosts in parallel. No host starts a stage
// until all hosts have finished the previous one.
type Stage struct {
	Name   string
	Hosts  []*Host
	Serial Batches // hosts at a time; nil means all at once
	Once   bool    // run only on the first host that has not failed

	// MaxFail is the number of hosts that may fail in this stage. Once it is
	// exceeded, running hosts finish, no other host starts, and no later stage
	// runs, since it would build on incomplete work. Hosts(0) stops at the first
	// failure. The zero Size means Hosts(0) if Serial is set; otherwise there is no
	// limit, and healthy hosts continue, with a warning if this stage has failed on
	// all its hosts. A percentage refers to the stage's hosts that take part in the
	// run.
	MaxFail Size

	// Required stops the run if the stage fails on all its hosts, whatever MaxFail is.
	// [Play.On] sets it.
	Required bool

	// Survey makes the stage read-only.
	//
	// Deprecated: Use [Stage.ReadOnly] and [Stage.SetReadOnly].
	Survey bool

	Unreachable Unreachable // policy for unreachable hosts; the zero value uses the recipe's

	// Creates lists the hosts that may not exist until the stage has finished, such
	// as the machines that it creates on a hypervisor. A change in the stage may
	// restart them, so hrun reconnects to them afterwards. If the stage fails on
	// one of its own hosts, later stages skip all of them.
	//
	// While the stage has planned changes, check mode reports their later tasks as
	// waiting instead of reporting the hosts as unreachable.
	Creates []inventory.Host

	// Confirm tells the user what the stage destroys, such as "removes the machines
	// busybox and hapx-node01 with their data". The command and runner.Client ask
	// for confirmation before they change anything. Leave it empty if the stage is
	// not destructive.
	Confirm string

	Tags []string // apply to all tasks of the stage; see [Filter]

	play  *Play
	final bool          // see [Play.RefuseUndo]
	late  *program.Flow // the stage's work, if that chooses its hosts during the run
}

// Play returns the play that the stage belongs to, or nil if there is none.
func (s *Stage) Play() *Play { return s.play }

// On adds a stage that applies the roles, in order, to the hosts that match a pattern, such
// as the name of a group. The pattern is the stage's name. If the stage fails on all its
// hosts, the run stops. It is an error if no host matches, and a warning if the recipe drops
// that error. For several stages, return [errors.Join] of the calls.
func (p *Play) On(pattern string, roles ...Role) error {
	hosts, err := p.Inventory.Match(pattern)
	if err != nil {
		// A build that fails shows no warnings.
		p.Warn("%s", warning.NoMatch.Labelf("%s: stage %s is left out, and the recipe does not return the error of On: %v", program.CallSite().Short(), pattern, err))
		return err
	}
	p.Stage(pattern, hosts, roles...).Required = true
	return nil
}

// Stage adds a stage that applies the roles, in order, to every host.
func (p *Play) Stage(name string, hosts []inventory.Host, roles ...Role) *Stage {
	if program.Built(p.Context()) {
		p.noteLostStage(name)
	}
	s := &Stage{Name: name, play: p}
	seen, place := map[string]bool{}, "stage "+strconv.Itoa(len(p.Stages)+1)
	s.adoptFlow(roles)
	p.held().Search(roles)
	for _, in := range hosts {
		h := newHost(in)
		h.play, h.draft = p.playOf(in), draft{stage: len(p.Stages) + 1, place: place, within: name + ": ", building: true, roles: roles, varies: p.aside != nil}
		if seen[in.Name] {
			h.AddError(errors.New("the host is listed twice in the stage"))
		}
		seen[in.Name] = true
		for _, r := range roles {
			h.addWork(func() error { return r.On(h) })
		}
		for _, end := range *program.StageEndsOf[Host](p.Context(), h.play, in.Name) {
			h.addWork(func() error { return end(h) })
		}
		h.checkSharedRollings()
		h.building = false
		h.roles = nil
		h.dropRolling()
		h.keepEdits()
		h.merge()
		h.play.checkHost(s, h)
		s.Hosts = append(s.Hosts, h)
	}
	p.Stages = append(p.Stages, s)
	p.noteStage(s)
	p.pauseIfAsked()
	p.pauseDuringStage()
	return s
}

// checkHost makes the host's errors those of the play, each once.
func (p *Play) checkHost(s *Stage, h *Host) {
	if h.frame != nil {
		h.addWork(func() error { return h.frame.Seal(p.hasAfter[h.Name]) })
	}
	h.checkHandlers()
	for _, err := range p.names.add(h) {
		h.AddError(err)
	}
	if h.dropConsequences() && !program.BuildOf(p.Context()).Listing {
		h.Work = nil // it has made-up values
	}
	for _, err := range h.errs {
		if text := err.Error(); !h.reported[text] {
			if h.reported == nil {
				h.reported = map[string]bool{}
			}
			h.reported[text] = true
			p.AddError(&program.HostWorkError{Stage: s.Name, Host: h.Name, Err: err})
		}
	}
	h.errs, h.index = nil, workIndex{}
}

// check validates a stage once all recipes are built. Any of them may have set its
// fields, or added work to its hosts, after the roles had run.
func (p *Play) check(s *Stage) {
	for _, h := range s.Hosts {
		h.dropRolling()
		p.checkHost(s, h)
		h.nameConditions(nil)
	}
	if err := errors.Join(s.checkRolling(), s.checkCreates(), s.checkFlows(), checkTags(s.Tags)); err != nil {
		p.AddError(fmt.Errorf("stage %s: %w", s.Name, err))
	}
	p.checkRevealed(s)
}

// StageOnce adds a stage that runs only on the first of hosts that has not
// failed. A host on which an earlier run has left the stage's handlers or conditional tasks
// pending goes first. Use it for state that the hosts share.
func (p *Play) StageOnce(name string, hosts []inventory.Host, roles ...Role) *Stage {
	s := p.Stage(name, hosts, roles...)
	s.Once = true
	return s
}

// StageReadOnly adds a stage that never changes a host, not even in apply: a
// task that differs or cannot be evaluated fails instead, regardless of the others. So
// does a pending handler or an unfinished rolling update. All hosts are probed at once:
// Serial, rolling updates, barriers, Confirm and Creates have no effect, and no block is
// rescued or rolled back.
//
// A host that fails here still takes part in later read-only stages. Its failure, and
// MaxFail, take effect before the next stage that can make changes: with Hosts(0), that
// stage starts only if every task was in sync. A play with only read-only stages locks no
// host.
func (p *Play) StageReadOnly(name string, hosts []inventory.Host, roles ...Role) *Stage {
	s := p.Stage(name, hosts, roles...)
	s.SetReadOnly(true)
	return s
}
