package interp_test

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
)

// The driver asks for a lookahead at each step, so every test shows that a lookahead has no effects. It
// runs no step early, but fails the test if it could have run one that the play then does not do.

// link is a step that a lookahead was certain of.
type link struct {
	step    string
	planned string // from this output of its probe
	changes bool
}

func linkOf(s *program.Step, o program.Outcome) link {
	return link{fmt.Sprint(s.ID, " ", s.Task, " as ", s.User), o.Before, o.Changed}
}

// probedAhead is how many steps a lookahead may name outside a chain.
const probedAhead = 4

// lookAhead follows the planning of a step.
func (d *driver) lookAhead(s *program.Step, o program.Outcome, ahead program.Lookahead) {
	isDone := d.takeLink(linkOf(s, o))
	if isDone || ahead == nil {
		return
	}
	changing := o.Changed && !d.Check() && !s.DryRun
	if changing && d.Host() == "a" {
		d.engine.chains++
	}
	open := changing && s.Chains && s.On == nil
	budget := probedAhead
	ahead(changing, func(next *program.Step, how program.Confidence) (program.Outcome, error) {
		o, err := d.plan(next)
		order := next.Ordering()
		mayRunNow := len(order.Sources) == 0 && slices.Equal(order.Position, s.Ordering().Position) && !next.DryRun
		open = open && how == program.Certain && err == nil && mayRunNow && (next.Chains || !o.Changed)
		if open {
			d.chain = append(d.chain, linkOf(next, o))
			return o, nil
		}
		budget--
		if budget < 0 {
			return o, program.ErrEnough
		}
		return o, err
	})
	for len(d.chain) > 0 && !d.chain[len(d.chain)-1].changes {
		d.chain = d.chain[:len(d.chain)-1]
	}
}

// takeLink reports whether an earlier chain would have done the step.
func (d *driver) takeLink(now link) bool {
	if len(d.chain) == 0 {
		return false
	}
	promised := d.chain[0]
	d.chain = d.chain[1:]
	if promised.step != now.step {
		d.engine.Errorf("%s: a lookahead was certain of %s, but the play goes on with %s", d.Host(), promised.step, now.step)
	}
	if promised != now { // the host ends a chain at a probe that differs
		d.chain = nil
	}
	return promised == now
}
