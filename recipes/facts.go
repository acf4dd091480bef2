package recipes

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Facts holds the probe output of gathered facts, by inventory name and then by
// fact name. A nil Facts is empty.
type Facts map[string]map[string]string

// Fact returns the output of a fact's probe on a host, and whether it is known.
func (f Facts) Fact(host, name string) (printed string, known bool) {
	printed, known = f[host][name]
	return printed, known
}

// Add records a fact. The map must not be nil.
func (f Facts) Add(host, name, printed string) {
	if f[host] == nil {
		f[host] = map[string]string{}
	}
	f[host][name] = printed
}

// Need is a fact that a build requested but that was not available.
type Need struct {
	Host inventory.Host
	Name string

	// Probe is a read-only script that prints the fact. $hrun_sent holds the time
	// at which the control node sent it, in Unix seconds with nine decimals. It is
	// empty for the result of a task; see [Play.Result].
	Probe sh.Script

	// All is true if the whole play depends on the fact, not only this host's
	// tasks.
	All bool

	// Before is the number of leading stages that do not depend on the fact.
	Before int

	// Refused is the reason why the host's output was rejected, or nil if the host
	// has not been queried yet.
	Refused error
}

func (n Need) String() string { return n.Name + " of " + n.Host.Name }

// NeedsError reports that a play is incomplete because it needs unknown facts.
type NeedsError struct {
	Needs []Need

	unasked bool // no host was queried
}

func (e *NeedsError) Error() string {
	names := make([]string, len(e.Needs))
	for i, n := range e.Needs {
		names[i] = n.String()
		if n.Refused != nil {
			names[i] += " (" + n.Refused.Error() + ")"
		}
	}
	text := "facts are not known: " + strings.Join(names, ", ")
	if e.unasked {
		text += "; use the runner's Apply, which gathers them and builds the play again"
	}
	return text
}

// asked records the facts that a build has requested.
type asked struct {
	probes  map[[2]string]sh.Script // by host and name
	used    []program.UsedFact
	answers map[string]bool // see [Play.noteAnswer]
	needs   []Need
	secrets []sh.Secret
	unknown []unknownFact
}

// fact looks up a fact, and records a need if it is unknown. It returns an
// error if two different facts have the same name, or an [UnrevealedError].
func (p *Play) fact(n Need) (printed string, known bool, err error) {
	key := [2]string{n.Host.Name, n.Name}
	if p.asked.probes == nil {
		p.asked.probes = map[[2]string]sh.Script{}
	}
	before, again := p.asked.probes[key]
	if again && before != n.Probe {
		return "", false, fmt.Errorf("two different facts are called %q", n.Name)
	}
	p.asked.probes[key] = n.Probe
	if unrevealed(string(n.Probe)) {
		err = fmt.Errorf("fact %s: %w", n.Name, &UnrevealedError{Where: "its probe"})
	}
	printed, known = p.known.Fact(n.Host.Name, n.Name)
	if known && !again && n.Probe != "" {
		p.asked.used = append(p.asked.used, program.UsedFact{Host: n.Host.Name, Name: n.Name, Probe: n.Probe, Before: len(p.Stages)})
	}
	if known {
		p.noteAnswer(n.Host.Name, n.Name, printed)
	} else {
		p.need(n)
	}
	return printed, known, err
}

// need records a need, once per host and fact.
func (p *Play) need(n Need) {
	for i, other := range p.asked.needs {
		if other.Host.Name == n.Host.Name && other.Name == n.Name {
			p.asked.needs[i].All = other.All || n.All
			return
		}
	}
	n.Before = len(p.Stages)
	p.asked.needs = append(p.asked.needs, n)
}

// Fact returns the output of the probe on the host, or false if the fact has
// not been gathered yet. In that case the role should return; it is called
// again once the fact is known. Facts with the same name on one host must have
// the same probe. Package recipes/facts provides typed facts.
//
// A host that the run's limit or filter leaves out is not asked. If the work of other
// hosts needs the value, use [Play.Fact].
//
// A fact is read once for each probe: at the start of the run or, if the recipe first
// asks for it after [Play.Result], once the stages so far have run. For a value that
// changes during the run, use a [Deferred] task.
func (h *Host) Fact(name string, probe sh.Script) (printed string, known bool) {
	if h.play == nil {
		return "", false
	}
	printed, known, err := h.play.fact(Need{Host: h.Host, Name: name, Probe: probe})
	if err != nil {
		h.AddError(err)
	}
	if !known {
		h.noteUnknownFact(name)
	}
	return printed, known
}

// Fact is like [Host.Fact], for a fact that the whole recipe depends on. If the
// host is unreachable, no tasks run on any host. The host is queried even if it is
// outside the run's limit.
func (p *Play) Fact(host inventory.Host, name string, probe sh.Script) (printed string, known bool) {
	printed, known, err := p.fact(Need{Host: host, Name: name, Probe: probe, All: true})
	if err != nil {
		p.AddError(fmt.Errorf("host %s: %w", host.Name, err))
	}
	return printed, known
}

// dropConsequences removes [program.ErrIncomplete] and the errors that it may have caused, and
// reports whether the host had it. The next build finds those that are real.
func (h *Host) dropConsequences() (incomplete bool) {
	var guessed bool
	h.errs = slices.DeleteFunc(h.errs, func(err error) bool {
		incomplete = incomplete || errors.Is(err, program.ErrIncomplete)
		guessed = guessed || errors.Is(err, program.ErrGuessed)
		return guessed || incomplete && !errors.As(err, new(*program.InputError))
	})
	return incomplete
}

// addWork calls a role, and records its error. Once the role has continued with a zero value in
// place of a fact, a panic only ends it. The next build repeats one that is real.
func (h *Host) addWork(role func() error) {
	defer func() {
		if slices.ContainsFunc(h.errs, func(err error) bool { return errors.Is(err, program.ErrGuessed) }) {
			_ = recover()
		}
	}()
	h.AddError(callRecipe(role))
}

// RefuseFact rejects the host's output for a fact. The host fails as if the
// probe had failed; other hosts continue.
func (h *Host) RefuseFact(name string, why error) {
	if h.play == nil {
		h.AddError(why)
		return
	}
	h.play.need(Need{Host: h.Host, Name: name, Refused: why})
}

// RefuseFact is like [Host.RefuseFact], for a fact that the whole recipe
// depends on: no tasks run on any host.
func (p *Play) RefuseFact(host inventory.Host, name string, why error) {
	p.need(Need{Host: host, Name: name, All: true, Refused: why})
}

// Needs returns the unknown and rejected facts in the order in which the build
// requested them. If there are any, the play may be incomplete.
func (p *Play) Needs() []Need { return p.asked.needs }

// Conceal masks the values in all output of the run. Use it for secrets that
// were read from a host.
func (p *Play) Conceal(values ...sh.Secret) { p.asked.secrets = append(p.asked.secrets, values...) }

// Conceal calls [Play.Conceal] on the host's play.
func (h *Host) Conceal(values ...sh.Secret) {
	if h.play != nil {
		h.play.Conceal(values...)
	}
}

// Concealed returns the values given to [Play.Conceal].
func (p *Play) Concealed() []sh.Secret { return p.asked.secrets }
