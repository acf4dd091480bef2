package converge

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
)

// A guard confirms the state that a change was planned from, but not the values that the play was built from.
// Those may have been read without the lock.
//
// Invariant: if another run has had the lock since such a value was read, the value is read again before
// the host's next change.

// premise is a value of a host that the play goes by: a fact, or the result of a [command.Read].
type premise struct {
	fact    string // its name; empty for a result
	title   string
	script  session.Script
	account *inventory.Host
	answer  string
	failed  bool
	visitor session.Visitor // of the account's lock, when the value was read
}

// Premises are the facts that a run has gathered, by host.
type Premises map[string][]premise

// Premises returns those of the run, for another one that goes by the same facts. No host may be at work.
func (f *Fleet) Premises() Premises {
	all := Premises{}
	for name, h := range f.hosts {
		for _, p := range h.premises {
			if p.fact != "" {
				all[name] = append(all[name], p)
			}
		}
	}
	return all
}

// addPremise takes a value that has just been read. It replaces an earlier answer for the same fact.
func (h *Host) addPremise(p premise) {
	p.visitor = h.visitor(p.account)
	earlier := h.factPremise(p.fact)
	if earlier == nil {
		h.premises = append(h.premises, p)
	} else {
		*earlier = p
	}
}

// factPremise returns nil unless the fact has been gathered.
func (h *Host) factPremise(name string) *premise {
	i := slices.IndexFunc(h.premises, func(p premise) bool { return name != "" && p.fact == name })
	if i < 0 {
		return nil
	}
	return &h.premises[i]
}

// notePremise follows the result of a task, which a later build may use.
func (it *item) notePremise() {
	h := it.host
	_, reads := innermost(it.task).(command.Read)
	if !reads || !it.resultUsed || !h.fleet.keepsResults || h.fleet.cfg.Check || it.seen == nil || !it.probesHere() {
		return
	}
	h.addPremise(premise{
		title:   it.step.Title,
		script:  session.Script{Purpose: session.Query, Body: it.task.Probe(), User: it.step.User, Timeout: it.timeout()},
		account: new(h.inventory),
		answer:  it.seen.Stdout,
		failed:  it.seen.Err != nil,
	})
}

func (h *Host) visitor(account *inventory.Host) session.Visitor {
	if s, ok := h.session.(*session.Session); ok {
		return s.Visitor(session.AccountOf(*account))
	}
	return session.Visitor{}
}

// inDoubt reports whether another run may have changed the value.
func (h *Host) inDoubt(p premise) bool {
	now := h.visitor(p.account).Shell
	return p.visitor.Active || now != "" && now != p.visitor.Shell
}

// doubtsPremise reports whether a value of the present account has to be read again.
func (h *Host) doubtsPremise(p premise) bool {
	return session.AccountOf(*p.account) == session.AccountOf(h.inventory) && h.inDoubt(p)
}

// doubting returns the locked hosts with a premise that matches. There are none in a distributed run, whose
// workers only know their own hosts. No host may be at work.
func (f *Fleet) doubting(match func(*Host, premise) bool) []*Host {
	if f.peers != nil {
		return nil
	}
	return slices.DeleteFunc(f.Hosts(), func(h *Host) bool {
		return h.Failed() || !slices.ContainsFunc(h.premises, func(p premise) bool { return match(h, p) }) || !h.Lock.held()
	})
}

// DoubtsFacts reports whether another run may have changed a fact of a locked host. No host may be at work.
func (f *Fleet) DoubtsFacts() bool {
	return len(f.doubting(func(h *Host, p premise) bool { return p.fact != "" && h.inDoubt(p) })) > 0
}

// ConfirmPremises reads the values of locked hosts again that another run may have changed. It fails
// the hosts on which one differs, and reports whether there is none. No host may be at work.
func (f *Fleet) ConfirmPremises(ctx context.Context) bool {
	hosts := f.doubting((*Host).doubtsPremise)
	f.Locally(Forks, hosts, func(h *Host) {
		err := h.conn.retry(ctx, func() error { return h.confirmPremises(ctx) })
		if err != nil {
			h.Fail(ctx, factStage, err)
		}
	})
	return !slices.ContainsFunc(hosts, func(h *Host) bool { return h.outdatedPremise != nil })
}

// needsConfirmation reports whether the host must not be changed before [Host.confirmPremises].
func (h *Host) needsConfirmation() bool { return slices.ContainsFunc(h.premises, h.doubtsPremise) }

var errPremiseChanged = errors.New("its value has changed, and another run has worked on the host since this one read it; run again to use the new value")

// confirmPremises is [Fleet.ConfirmPremises] for one host, which is connected. A value that differs is
// reported once, and stays in doubt.
func (h *Host) confirmPremises(ctx context.Context) error {
	if h.outdatedPremise != nil {
		return h.outdatedPremise
	}
	var doubted []*premise
	var scripts []session.Script
	for i, p := range h.premises {
		if h.doubtsPremise(p) {
			doubted = append(doubted, &h.premises[i])
			scripts = append(scripts, p.script)
		}
	}
	results, err := h.run(ctx, scripts...)
	for i, r := range results {
		p := doubted[i]
		if r.TimedOut() || r.Stdout != p.answer || (r.Err != nil) != p.failed {
			why := errPremiseChanged
			if r.TimedOut() {
				why = r.Err
			}
			h.outdatedPremise = reportValue(h, report.Event{Task: p.title, Result: report.Failed, Err: why})
			return h.outdatedPremise
		}
		p.visitor = session.Visitor{Shell: cmp.Or(h.visitor(p.account).Shell, p.visitor.Shell)}
	}
	return err
}
