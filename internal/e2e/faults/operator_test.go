//go:build soak

package faults_test

import (
	"slices"
	"time"
)

// mostSteps is how many hints an operator follows before giving up on them.
const mostSteps = 6

// restore follows hints until clients are served, starting with those of the run. Hints
// to undo the fault come last, because a healthy node remains that should serve without
// that. It returns what helped.
func (p *play) restore(last run) string {
	var tried []advice
	for range mostSteps {
		if p.serves() && p.steady(0, p.serves) {
			break
		}
		fresh := func(r run) []advice {
			return slices.DeleteFunc(r.advice(p.fault.repair), func(a advice) bool { return !p.possible(a) || slices.Contains(tried, a) })
		}
		next := fresh(last)
		if len(next) == 0 {
			last = p.verify()
			next = fresh(last)
			if len(next) == 0 {
				break
			}
		}
		a := next[0]
		if a.verb != apply { // which may work now
			tried = slices.DeleteFunc(tried, func(a advice) bool { return a.verb == apply })
		}
		tried = append(tried, a)
		last = p.follow(a)
		if p.steady(hintLimit, p.serves) {
			if a.verb == apply {
				return "by apply"
			}
			return "by a hint"
		}
	}
	if p.steady(0, p.serves) {
		return "by itself, late"
	}
	p.fail("the hints do not restore the service, although a healthy node remains")
	if slices.Contains(p.verify().advice(p.fault.repair), advice{verb: repair}) {
		p.repair()
		if p.steady(healLimit, p.serves) {
			return "only by repairing the fault"
		}
	}
	return "not at all"
}

// possible reports whether advice can be followed while the fault stays, and without
// powering off a node that still works.
func (p *play) possible(a advice) bool {
	return a.verb != repair && (!a.ifOff || p.fault.nic == mainNIC)
}

// follow applies the recipe and returns that run, or runs the command of a hint.
func (p *play) follow(a advice) run {
	if a.ifOff {
		p.switchOff()
	}
	p.followed = append(p.followed, a.String())
	if a.verb == apply {
		return p.apply()
	}
	host := a.host
	if host == "" {
		host = p.witness()
	}
	out, err := p.Try(p.t, host, a.command)
	p.note("on %s, ran %s: %v %s", host, a.command, err, out)
	return run{}
}

// switchOff makes sure that an unreachable node is off.
func (p *play) switchOff() {
	if p.undo != nil && !p.off {
		p.note("powered off %s", p.broken)
		p.followed = append(p.followed, "power off "+p.broken)
		p.freeze(p.t, p.broken, "0") // it is still disconnected
		p.undo, p.off = crash(p.t, p.cluster, p.broken), true
	}
}

// repair undoes the fault, unless that is done.
func (p *play) repair() {
	if p.undo == nil {
		return
	}
	p.note("repairing %s", p.broken)
	p.undo()
	p.undo, p.repaired = nil, time.Now()
	p.apart.Store(nil)
}
