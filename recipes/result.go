package recipes

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/reuse"
	"github.com/hrun-dev/hrun/internal/program/secondrun"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes/internal/captured"
)

// Result is how a task has turned out. The zero value is a task that was in sync.
type Result struct {
	Changed bool  // the task has changed the host or, in check mode, would
	Skipped bool  // it has not run: its condition was not met, or the run did not reach or select it
	Err     error // why it failed; see [Step.IgnoreFailure] and [Host.Try]

	// The output is that of a task that always runs or only reads, such as command.Run and
	// command.Read, or else that of a script that failed. It is an error to ask for a result
	// with more than 16 MiB in a stream. Known secrets are masked in Stderr; pass new ones to
	// [Host.Conceal].
	Status         int
	Stdout, Stderr string
}

// resultOf returns a step's result, unless its output is incomplete.
func resultOf(s Step, r program.Result) (Result, error) {
	if r.Cut {
		return Result{}, fmt.Errorf("%s has printed more than 16 MiB, so its result is incomplete; write the output to a file", s.title)
	}
	return Result{Changed: r.Changed, Skipped: r.Skipped, Err: r.Err, Status: r.Status, Stdout: r.Stdout, Stderr: r.Stderr}, nil
}

// After appends work that depends on the result of an earlier step of the host. When the
// run gets here, it calls then, and does what that adds to h. An error fails the host
// like a task.
//
// The function should be pure, since hrun may call it more than once. If its source shows that
// it is, hrun also calls it with results that it only expects, to save round trips. It calls
// one at a time. The function may notify the host's handlers, but not declare one, or change
// its Name or Rolling. Nor may it ask for new facts, or add stages or work for another host. In check
// mode, the work is reported as waiting if the result depends on a change that has not been made.
//
// The zero Step is Skipped. A step of an earlier stage that runs once has the result of the host that ran it, which is
// passed on as by [Play.Result].
//
// A result belongs to one run. For work that must follow a change even after a crash, use
// [Step.IfChanged] or a handler.
//
// hrun cannot know the work for other results, so --prune only names the leftovers of a recipe that calls After.
func (h *Host) After(s Step, then func(h *Host, r Result) error) {
	if s.host == nil {
		s = Step{h, "a task that is left out", &options{}}
	}
	switch {
	case then == nil:
		h.AddError(errors.New("After needs a step and a function"))
	case s.host.Name != h.Name:
		h.AddError(fmt.Errorf("After: %s is a task of %s; for the result of another host, use Play.Result in a later stage", s.title, s.host.Name))
	default:
		h.steps++
		b := &branch{of: s, then: then, tags: h.tags, place: fmt.Sprintf("%s, task %d", h.place, h.steps), within: h.within}
		b.caller = program.CallSite()
		b.isForeign = b.caller.IsForeignMethod(then)
		b.section = h.section
		b.source = Work{Task: Message{Name: s.title}}
		if source, ok := s.work(); ok {
			b.source = source
		}
		if s.host != h && !h.expanding { // its stage may have run
			s.options.followed = true
		}
		if h.play != nil && s.host != h && h.play.onceStage(s) != nil {
			b.then = h.play.withSharedResult(s, then)
		}
		if h.play != nil {
			b.keepsNothing = h.play.sourceOf(b).KeepsNothing
		}
		if h.play != nil && !h.expanding {
			h.checkCaptured(b)
			h.play.noteAfter(h.Name)
		}
		h.append(Work{Task: Message{Name: "tasks after " + s.title}, branch: b, caller: b.caller})
	}
}

func (p *Play) noteAfter(host string) {
	if p.hasAfter == nil {
		p.hasAfter = map[string]bool{}
	}
	p.hasAfter[host] = true
}

// inside starts the names of the conditions that the branch adds.
func (b *branch) inside() string { return b.within + "after " + b.of.title + ": " }

// withSharedResult returns a function for [Host.After] that gives then the result of the host
// that has run a step of a once-only stage.
func (p *Play) withSharedResult(s Step, then func(*Host, Result) error) func(*Host, Result) error {
	shared, known := p.Result(s)
	return func(h *Host, own Result) error {
		switch {
		case !own.Skipped:
			return then(h, own)
		case known:
			return then(h, shared)
		}
		return nil // check mode reports the result as waiting
	}
}

// branch is a call of [Host.After].
type branch struct {
	of            Step
	then          func(*Host, Result) error
	tags          []string
	place, within string
	source        Work // of the step
	caller        program.Caller
	section       section
	isForeign     bool // see [Play.sourceOf]

	effects      captured.Effects
	setter       *program.Setter    // may be nil
	function     *program.AfterFunc // nil if it is nested
	usesUp       bool               // see [captured.Function.UsesUp]
	previews     bool               // see [stepid.Step.Likely]
	keepsNothing bool               // see [program.Branch.KeepsNothing]
	stageTags    []string           // for [Host.callAgain]
	added        []Work             // by the last call of the run
	likely       []Work             // see [Host.previewed]

	outer     *branch   // that has added it; may be nil
	namesakes []*branch // see [Host.noteNamesakes]
	keys      []string  // of all namesakes, in the first; see [Host.keysOf]
	scope     string    // for [Host.arrange]; empty if its work stays as it is
}

// cleansUp is like [section.cleansUp], and includes the branches around this one.
func (b *branch) cleansUp() bool {
	return b != nil && (b.section.cleansUp() || b.outer.cleansUp())
}

// rescues is like cleansUp, but Always does not count.
func (b *branch) rescues() bool {
	return b != nil && (b.section.rescues() || b.outer.rescues())
}

// Result returns the result of a step of an earlier stage, on any host, or false if that
// stage has not run yet. The recipe should then return nil: hrun runs the stages so far, and
// builds the play again. Later stages can so depend on the result, and work on hosts that
// the inventory does not have, such as a machine whose address a command has printed.
//
// Any step of a stage that runs once has the result of the host that ran it. A step is Skipped
// if its host had failed or was unreachable, and also, with a warning, if the run's limit or
// filter leaves it out. With [PerHost], the result is that of the task which the step's host has
// got from the same line with its own parameters.
//
// Err keeps only the failure's message. Unlike with [Host.After], the task's output shows
// as progress, so it must not be a new secret. In check mode, the rest of the recipe is reported
// as waiting if the result depends on a change that has not been made.
func (p *Play) Result(s Step) (r Result, known bool) {
	if s.host == nil {
		return Result{Skipped: true}, true
	}
	if s.host.building {
		p.AddError(errors.New("Play.Result needs a step of an earlier stage; within a stage, use Host.After"))
		return Result{}, false
	}
	hosts, includes, selected := []*Host{s.host}, func(string) bool { return true }, false
	if stage := p.onceStage(s); stage != nil {
		hosts, includes = stage.Hosts, program.BuildOf(p.Context()).Selects
	}
	for _, h := range hosts {
		step, has := s.counterpart(h)
		if !has || !includes(h.Name) {
			continue
		}
		fact, known := p.known.Fact(h.Name, p.resultName(step))
		if !known {
			p.noteWait()
			p.need(Need{Host: h.Host, Name: step.options.name, All: true})
			return Result{}, false
		}
		p.noteResult(step, fact)
		p.addGap(h.Name, step.options.name)
		p.gaveResult = true
		if fact == program.FilteredOut && h.play != p && !p.Filtered() {
			p.Warn("%s", warning.UnselectedResult.Labelf("%s: the recipe gets an empty result for %s, since %s has other parameters, and no task of its own clearly corresponds to that; "+
				"add the task on the same line for all values, under a name that does not depend on them", program.CallSite().Short(), s.title, h.Name))
			return Result{Skipped: true}, true
		}
		if fact == program.FilteredOut { // on the other hosts too
			break
		}
		parsed, err := program.ParseResult(fact)
		if err != nil {
			p.AddError(fmt.Errorf("fact %s: %w", step.options.name, err))
		}
		selected = selected || fact != program.OutsideLimit
		if !parsed.Skipped {
			result, cut := resultOf(s, parsed)
			if cut != nil {
				p.AddError(cut)
			}
			return result, err == nil && cut == nil
		}
	}
	if !selected {
		p.warnOfEmptyResult(s)
	}
	return Result{Skipped: true}, true
}

// expand returns the work that a branch adds for a result, and leaves the host and its
// play as they were, but for new secrets. The function gets the same Host as the role, so
// that it cannot add to another one by mistake.
func (h *Host) expand(b *branch, r Result, stageTags []string) (work []Work, e program.Expansion, err error) {
	p := h.play
	p.expansion.Lock()
	defer p.expansion.Unlock()
	p.noteBuiltHandlers()
	copies := copyHandlers(h.Handlers)
	defer program.Reopen(p.Context(), h)()
	state, outer, handlers, rolling, frame := h.draft, h.Work, h.Handlers, h.Rolling, h.frame
	faults, needs, warnings, secrets := p.faults, p.asked.needs, p.Warnings, len(p.Concealed())
	defer func() {
		e.Secrets, e.Warnings = slices.Clone(p.Concealed()[secrets:]), p.Warnings
		h.draft, h.Work, h.Handlers, h.Rolling, h.frame = state, outer, handlers, rolling, frame
		p.faults, p.asked.needs, p.Warnings = faults, needs, warnings
	}()
	h.draft = draft{expanding: true, outerFrame: frame, fields: reuse.Tracker{}, tags: b.tags, place: b.place, within: b.inside()}
	h.Work, h.Handlers = nil, slices.Clone(handlers)
	p.faults, p.asked.needs, p.Warnings = nil, nil, nil

	h.addWork(func() error {
		return p.running.call(h, true, func() error { return b.then(h, r) })
	})
	h.checkChangedHandlers(b, handlers, copies)
	h.dropRolling()
	h.keepEdits()
	h.merge()
	h.checkHandlers()
	h.dropConsequences()
	if rolling != nil && slices.ContainsFunc(h.Work, func(w Work) bool { _, is := w.Task.(program.Flow); return is }) {
		h.AddError(errors.New("an Ansible role or module cannot be part of a rolling update; use Stage.Serial"))
	}
	switch {
	case len(h.Handlers) > len(handlers) || h.Rolling != rolling:
		h.AddError(errors.New("declare handlers and rolling updates outside After, so that the next run finds them after a crash"))
	case len(p.asked.needs) > 0 && program.IsResult(p.asked.needs[0].Name):
		h.AddError(fmt.Errorf("the %s is not known: call Play.Result for that step in Build", p.asked.needs[0]))
	case len(p.asked.needs) > 0:
		h.AddError(fmt.Errorf("the fact %s is not known: ask for it outside After", p.asked.needs[0]))
	}
	h.nameConditions(b)
	if b.scope != "" {
		h.arrange(stepid.Of(b.scope, r.Changed, r.Skipped, r.Status, r.Stdout, r.Stderr).Sum())
	}
	keeps := p.filter.selector(h.Work, stageTags)
	work = slices.DeleteFunc(slices.Clone(h.Work), func(w Work) bool { return !keeps(w) })
	for i := range work {
		work[i].addedBy = b
	}
	if !b.cleansUp() {
		p.warnOfConflicts(sequence{}.with(work, 0), &secondrun.Predictor{})
		p.warnOfConflictingCalls(sequence{}.with(work, 0), &secondrun.Predictor{})
	}
	p.warnOfSecretsInUnits(sequence{}.with(work, 0), p.secretForms())
	return work, e, h.expansionError(append(h.errs, p.faults.ErrorOrNil()), outer)
}

// expansionError joins the errors of an expansion. As in the build, a secret's placeholder
// is ordinary text if neither the new work nor the rest of the play has a secret.
func (h *Host) expansionError(errs []error, outer []Work) error {
	placeholder := func(err error) bool { return errors.As(err, new(*UnrevealedError)) }
	h.Work = slices.Concat(outer, h.Work)
	if slices.ContainsFunc(errs, placeholder) && !h.play.hasSecret() {
		errs = slices.DeleteFunc(errs, placeholder)
	}
	return errors.Join(errs...)
}
