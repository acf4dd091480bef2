package converge

import (
	"context"
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A guard confirms the state that a change was planned from, but not the values that the play was built from.
// Those may have been read without the lock.
//
// Invariant: if another run has had the lock since such a value was read, the value is read again before
// the host's next change.

// premise is a value of a host that the play goes by: a fact, or the result of a [command.Read].
type premise struct {
	source  premiseSource
	title   string
	script  session.Script
	probe   sh.Script // of a fact, as the recipe has it
	account *inventory.Host

	answer   string
	failed   bool
	lock     session.LockView // when the value was read
	repeated bool             // it replaces an earlier answer
}

// premiseSource has one of its fields.
type premiseSource struct {
	fact string
	item *item
}

// Premises are the facts that a run has gathered, by host.
type Premises map[string][]premise

// Needs returns what the run has asked for.
func (all Premises) Needs() (needs []recipes.Need) {
	for host, premises := range all {
		for _, p := range premises {
			needs = append(needs, recipes.Need{Host: inventory.Host{Name: host}, Name: p.source.fact, Probe: p.probe})
		}
	}
	return needs
}

// Premises returns those of the run, for another one that goes by the same facts. No host may be at work.
func (f *Fleet) Premises() Premises {
	all := Premises{}
	for name, h := range f.hosts {
		for _, p := range h.premises {
			if p.source.item == nil {
				all[name] = append(all[name], p)
			}
		}
	}
	return all
}

func (h *Host) factPremise(n recipes.Need, account *inventory.Host, answer string) premise {
	return premise{source: premiseSource{fact: n.Name}, title: factTitle(n), script: factScript(h.fleet.cfg, n), probe: n.Probe, account: account, answer: answer}
}

// premiseOf returns nil unless the value has been read.
func (h *Host) premiseOf(source premiseSource) *premise {
	i := slices.IndexFunc(h.premises, func(p premise) bool { return p.source == source })
	if i < 0 {
		return nil
	}
	return &h.premises[i]
}

// addPremise takes a value that has just been read.
func (h *Host) addPremise(p premise) {
	p.lock = h.viewLock()
	earlier := h.premiseOf(p.source)
	if earlier == nil {
		h.premises = append(h.premises, p)
		return
	}
	p.repeated = true
	*earlier = p
}

// RecallFact takes a fact of the play, which an earlier worker may have gathered. No host may be at work.
func (h *Host) RecallFact(n recipes.Need, answer string) {
	if h.premiseOf(premiseSource{fact: n.Name}) == nil {
		h.premises = append(h.premises, h.factPremise(n, &n.Host, answer))
	}
}

// notePremise follows the probe of a task whose result a later build may use.
func (it *item) notePremise() {
	if it.isPremise() && it.seen != nil && it.probesHere() {
		it.host.addPremise(it.premise(it.host, it.seen.Stdout, it.seen.Err))
	}
}

// recallResults takes those that an earlier worker has read in a stage that now begins. No host may be at work.
func (h *Host) recallResults(stage string) {
	if !h.recovered() {
		return
	}
	for _, it := range h.items {
		if !it.restored || it.stage != stage || it.result.Skipped || !it.isPremise() {
			continue
		}
		readOn := h
		if it.step.On != nil {
			readOn = h.fleet.Host(*it.step.On)
		}
		readOn.premises = append(readOn.premises, it.premise(readOn, it.result.Stdout, it.result.Err))
	}
}

func (it *item) isPremise() bool {
	f := it.host.fleet
	_, reads := innermost(it.task).(command.Read)
	return reads && it.resultUsed && f.keepsResults && !f.cfg.Check
}

func (it *item) premise(readOn *Host, answer string, err error) premise {
	return premise{
		source:  premiseSource{item: it},
		title:   it.step.Title,
		script:  session.Script{Purpose: session.Query, Body: it.task.Probe(), User: it.step.User, Timeout: it.timeout()},
		account: new(readOn.inventory),
		answer:  answer,
		failed:  err != nil,
	}
}

func (h *Host) viewLock() session.LockView {
	if s, ok := h.session.(*session.Session); ok {
		return s.ViewLock(session.AccountOf(h.inventory))
	}
	return session.LockView{}
}

// inDoubt reports whether another run has had the lock since the value was read.
func (h *Host) inDoubt(p premise) bool {
	s, ok := h.session.(*session.Session)
	inherited := h.mirror != nil && h.mirror.wasLocked
	return ok && s.VisitedSince(session.AccountOf(*p.account), p.lock, inherited)
}

// DoubtsFact reports whether a fact is worth reading again because of another run. It is false in a distributed
// run, whose workers only know their own hosts. No host may be at work.
func (f *Fleet) DoubtsFact(n recipes.Need) bool {
	h := f.hosts[n.Host.Name]
	p := h.premiseOf(premiseSource{fact: n.Name})
	if f.peers != nil || h.Failed() || p == nil {
		return false
	}
	return h.inDoubt(*p) || p.lock.InUse() && !p.repeated
}

// mustConfirm reports whether a value has to be read again before a change in the present account.
func (h *Host) mustConfirm(p premise) bool {
	return session.AccountOf(*p.account) == session.AccountOf(h.inventory) && h.inDoubt(p)
}

// hasUnconfirmedPremises reports whether the host must not be changed before [Host.confirmPremises].
func (h *Host) hasUnconfirmedPremises() bool { return slices.ContainsFunc(h.premises, h.mustConfirm) }

// ConfirmPremises reads the values of locked hosts again that another run may have changed. It fails the hosts on
// which one differs, and reports whether there is none. Workers do that in [Lock.Try]. No host may be at work.
func (f *Fleet) ConfirmPremises(ctx context.Context) bool {
	if f.peers != nil {
		return true
	}
	hosts := slices.DeleteFunc(f.Hosts(), func(h *Host) bool { return h.Failed() || !h.hasUnconfirmedPremises() || !h.Lock.held() })
	f.Locally(Forks, hosts, func(h *Host) { h.confirmOrFail(ctx) })
	return !slices.ContainsFunc(hosts, func(h *Host) bool { return h.premiseErr != nil })
}

func (h *Host) confirmOrFail(ctx context.Context) {
	err := h.conn.retry(ctx, func() error { return h.confirmPremises(ctx) })
	if err != nil {
		h.Fail(ctx, factStage, err)
	}
}

var errPremiseChanged = errors.New("its value has changed, and another run may have worked on the host since this one read it; run again to use the new value")

// confirmPremises is [Fleet.ConfirmPremises] for one host, which is connected. A value that differs is
// reported once, and stays in doubt.
func (h *Host) confirmPremises(ctx context.Context) error {
	if h.premiseErr != nil {
		return h.premiseErr
	}
	var doubted []*premise
	var scripts []session.Script
	for i, p := range h.premises {
		if h.mustConfirm(p) {
			doubted = append(doubted, &h.premises[i])
			scripts = append(scripts, p.script)
		}
	}
	results, err := h.run(ctx, scripts...)
	for i, r := range results {
		p := doubted[i]
		why := p.compare(r)
		if why != nil {
			h.premiseErr = reportValue(h, report.Event{Task: p.title, Result: report.Failed, Err: why})
			return h.premiseErr
		}
		p.lock = h.viewLock()
	}
	return err
}

// compare returns nil if a second reading has the same answer.
func (p *premise) compare(again session.Result) error {
	switch {
	case again.TimedOut():
		return again.Err
	case again.Stdout != p.answer || (again.Err != nil) != p.failed:
		return errPremiseChanged
	}
	return nil
}
