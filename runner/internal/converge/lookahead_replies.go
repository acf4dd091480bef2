package converge

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// A chain ends where the flow needs the result of a command:
//
//	- command: find /srv -perm -0002
//	  register: found
//	  changed_when: false
//	- file: {path: "{{ item }}", mode: o-w}
//	  loop: "{{ found.stdout_lines }}"
//
// But such a read-only command mostly prints nothing, or the same as last time. So a second lookahead
// speculates on that reply, and the steps that are then certain join the chain.
//
// Invariant: the host goes on to those steps only if the status and the output are exactly that reply. See
// TestSpeculatedRepliesChangeNoResult.

const (
	maxReply        = 4 << 10 // longer outputs rarely repeat
	firstSpeculated = 2       // how many replies the first chain speculates on
)

// replyHistory is what a flow has learned about the replies of its read-only commands.
type replyHistory struct {
	last   map[string]*program.Reply // by the place of the task; nil for one whose reply varies
	credit int                       // how many more replies than [firstSpeculated] a chain may speculate on
}

// expected returns the reply that a step will probably give, or nil.
func (a *replyHistory) expected(s *program.Step) *program.Reply {
	if !s.Ordering().ReadOnlyCommand {
		return nil
	}
	if last, known := a.last[s.Where().Place]; known {
		return last
	}
	return &program.Reply{}
}

// learn takes note of a step's outcome. The rest of a chain is wasted after an unexpected reply, so a
// chain may speculate on more replies after each hit, and on half as many after a miss.
func (a *replyHistory) learn(it *item, o program.Outcome) {
	if !it.step.Ordering().ReadOnlyCommand {
		return
	}
	got := &program.Reply{Status: o.Status, Stdout: o.Stdout}
	place := it.step.Where().Place
	last, known := a.last[place]
	varies := known && (last == nil || *last != *got)
	if varies || o.Stderr != "" || len(o.Stdout) > maxReply {
		got = nil
	}
	set(&a.last, place, got)
	switch {
	case it.reply == nil:
	case got != nil && *got == *it.reply:
		a.credit++
	default:
		a.credit = (firstSpeculated+a.credit+1)/2 - firstSpeculated
	}
}

// speculateReply returns the probable outcome of a step that has just joined the chain, if it is a
// read-only command with an expected reply.
func (c *flowChain) speculateReply(it *item) (o program.Outcome, ok bool) {
	if c.replies == nil || c.speculated >= firstSpeculated+c.replies.credit {
		return o, false
	}
	it.reply = c.replies.expected(it.step)
	if it.reply == nil {
		return o, false
	}
	c.speculated++
	return program.Outcome{Changed: true, Speculated: true, Status: it.reply.Status, Stdout: it.reply.Stdout}, true
}

// extendPastReadOnly extends the chain that starts with a plan, if expected replies allow that. Due are the
// items to probe after the chain as it is; the result adds those after its extension.
func (d *driver) extendPastReadOnly(p plan, ahead program.Lookahead, chain *flowChain, due []*item) []*item {
	head := p.item
	hasExpectedReply := func(it *item) bool { return d.replies.expected(it.step) != nil }
	anyExpected := hasExpectedReply(head) || slices.ContainsFunc(chain.items, hasExpectedReply)
	if !anyExpected || ahead == nil || !p.chains() || !d.host.responsive() {
		return due
	}
	longer := d.chainAfter(p)
	longer.replies = &d.replies
	if o, ok := longer.speculateReply(head); ok {
		ahead = lookaheadAfter(p, o)
	}
	later := d.lookAhead(head, ahead, true, longer)
	if len(longer.items) <= len(chain.items) {
		head.reply = nil
		return due
	}
	// The links that the chain had anyway only need the commands before them to succeed.
	before := head
	speculative := false
	for i, it := range longer.items {
		afterFailure := before.reply != nil && before.reply.Status != 0
		speculative = speculative || afterFailure || i == len(chain.items) || it.step.ID != chain.items[i].step.ID
		it.speculative = speculative
		before = it
		if !speculative {
			longer.items[i] = chain.items[i]
			chain.items[i].reply = it.reply
		}
	}
	*chain = *longer
	return slices.Concat(due, slices.DeleteFunc(later, func(it *item) bool { return slices.Contains(due, it) }))
}

// lookaheadAfter returns a lookahead for which the step of a plan has that outcome.
func lookaheadAfter(p plan, o program.Outcome) program.Lookahead {
	return func(_ bool, speculate program.Speculate) {
		passed := false
		p.item.step.Ordering().Relookahead(func(s *program.Step, how program.Confidence) (program.Outcome, error) {
			switch {
			case passed:
				return speculate(s, how)
			case s.ID != p.item.step.ID || how != program.Certain:
				return program.Outcome{}, program.ErrEnough
			}
			passed = true
			return o, nil
		})
	}
}
