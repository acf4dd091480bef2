package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// A chain ends where the flow needs the result of a command. But an audit, which changes nothing, mostly
// finds nothing, or the same as last time. So a second lookahead assumes that reply. The steps that it is then
// certain of join the chain, and the host goes on to them only if it has seen exactly that reply.

const (
	maxReply     = 4 << 10 // longer outputs rarely repeat
	firstAssumed = 2
)

// audits is what a flow has learned of the replies.
type audits struct {
	last   map[string]*program.Reply // by the place of the task; nil if there is no telling
	credit int                       // how many more than [firstAssumed] a chain may assume
}

// expected returns the reply that a step is assumed to give, or nil.
func (a *audits) expected(s *program.Step) *program.Reply {
	if !s.Ordering().Audit {
		return nil
	}
	if last, known := a.last[s.Where().Place]; known {
		return last
	}
	return &program.Reply{}
}

// learn takes note of a step's outcome. The rest of a chain is wasted after a wrong assumption, so
// their number follows how well they have done.
func (a *audits) learn(it *item, o program.Outcome) {
	if !it.step.Ordering().Audit {
		return
	}
	got, place := &program.Reply{Status: o.Status, Stdout: o.Stdout}, it.step.Where().Place
	if last, known := a.last[place]; o.Stderr != "" || len(o.Stdout) > maxReply || known && (last == nil || *last != *got) {
		got = nil
	}
	set(&a.last, place, got)
	switch {
	case it.reply == nil:
	case got != nil && *got == *it.reply:
		a.credit++
	default:
		a.credit = (firstAssumed+a.credit+1)/2 - firstAssumed
	}
}

// assume returns the outcome of a step that has just joined the chain, if it is an audit whose reply is assumed.
func (c *flowChain) assume(it *item) (o program.Outcome, ok bool) {
	if c.audits == nil || c.assumed >= firstAssumed+c.audits.credit {
		return o, false
	}
	it.reply = c.audits.expected(it.step)
	if it.reply == nil {
		return o, false
	}
	c.assumed++
	return program.Outcome{Changed: true, Assumed: true, Status: it.reply.Status, Stdout: it.reply.Stdout}, true
}

// pastAudits extends the chain that starts with a plan, if assumed replies allow that. Due are the items to probe
// after the chain as it is; the result adds those after its extension.
func (d *driver) pastAudits(p plan, ahead program.Lookahead, chain *flowChain, due []*item) []*item {
	head := p.item
	isAudit := func(it *item) bool { return d.audits.expected(it.step) != nil }
	if ahead == nil || !p.chains() || !isAudit(head) && !slices.ContainsFunc(chain.items, isAudit) || !d.host.responsive() {
		return due
	}
	longer := d.chainAfter(p)
	longer.audits = &d.audits
	if o, ok := longer.assume(head); ok {
		ahead = retrace(p, o)
	}
	later := d.expect(head, ahead, true, longer)
	if len(longer.items) <= len(chain.items) {
		head.reply = nil
		return due
	}
	// The links that the chain had anyway only need the commands before them to succeed.
	before, assumes := head, false
	for i, it := range longer.items {
		assumes = assumes || i == len(chain.items) || it.step.ID != chain.items[i].step.ID || before.reply != nil && before.reply.Status != 0
		it.assumes, before = assumes, it
		if !assumes {
			longer.items[i], chain.items[i].reply = chain.items[i], it.reply
		}
	}
	*chain = *longer
	return slices.Concat(due, slices.DeleteFunc(later, func(it *item) bool { return slices.Contains(due, it) }))
}

// retrace returns a lookahead for which the step of a plan has that outcome.
func retrace(p plan, o program.Outcome) program.Lookahead {
	return func(_ bool, peek program.Peek) {
		passed := false
		p.item.step.Ordering().Retrace(func(s *program.Step, how program.Confidence) (program.Outcome, error) {
			switch {
			case passed:
				return peek(s, how)
			case s.ID != p.item.step.ID || how != program.Certain:
				return program.Outcome{}, program.ErrEnough
			}
			passed = true
			return o, nil
		})
	}
}
