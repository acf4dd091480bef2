package interp

import (
	"fmt"
	"path/filepath"

	"github.com/hrun-dev/hrun/internal/ansible/message"
	"github.com/hrun-dev/hrun/internal/value"
)

// planValues are the readings of the clock and the random values of one call. The check of a saved plan
// stores them, and its run repeats them. The two evaluate templates a different number of times, so a
// value is found by where it is used.
type planValues struct {
	walker *walker
	scope  *scope
	counts map[string]int // how often each place has asked so far; may be nil
}

// repeater returns [vars.Scope.Repeat] for one view, or nil if no plan is made or applied.
func repeater(w *walker, sc *scope) func(string, value.Place, func() (any, error)) (any, error) {
	if !w.run.book.Values().Active() {
		return nil
	}
	return (&planValues{walker: w, scope: sc}).get
}

// get returns the plan's value for a function at a place in a template, or else computes it.
func (p *planValues) get(name string, at value.Place, compute func() (any, error)) (v any, failed error) {
	r := p.walker.run
	user := p.user()
	if p.walker.check == nil && r.book.Values().IsWithdrawn(user) {
		return compute()
	}
	key := fmt.Sprintf("%s, %s, %s:%d", name, user, filepath.Base(at.File), at.Line)
	if p.counts == nil {
		p.counts = map[string]int{}
	}
	p.counts[key]++
	data, repeated := r.book.Values().Get(fmt.Sprint(key, " ", p.counts[key]), func() []byte {
		v, failed = compute()
		if failed != nil {
			return nil
		}
		return r.message(sentValue).ForPlan().Value(v).Bytes()
	})
	if !repeated {
		return v, failed
	}
	_, m := message.Open(data, r.vars)
	v = m.Value()
	if m.Err() != nil {
		return nil, fmt.Errorf("the plan has a value that this hrun cannot read: %w", m.Err())
	}
	return v, nil
}

// user identifies the call. Saved plans store this text.
func (p *planValues) user() string {
	sc := p.scope
	return fmt.Sprintf("%s, %s %s %t %d", p.walker.identity(), p.walker.host, sc.id(), sc.progress.loops, len(sc.progress.done))
}

// withdraw keeps the values that the call has in a plan's check out of the plan's run.
func (p *planValues) withdraw() {
	if values := p.walker.run.book.Values(); values.Active() {
		values.Withdraw(p.user())
	}
}

// identity tells the play from the others of its job, such as one role with other parameters.
func (p *Play) identity() string {
	return fmt.Sprintf("%d %d %.16s", p.run.options.FirstStage, p.number, fingerprint(value.Node{Kind: value.List, Items: p.params}))
}
