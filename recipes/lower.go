package recipes

import (
	"errors"
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/internal/captured"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Handle returns the stage's work in the form that the engine runs. Only hrun itself can use
// the result.
func (s *Stage) Handle() program.Handle { return program.Wrap(s.lower()) }

func (s *Stage) lower() []program.Segment {
	segments := s.segments()
	lowered := make([]program.Segment, len(segments))
	for i, seg := range segments {
		lowered[i] = program.Segment{Rolling: seg.Name != "", Parts: map[string]*program.Part{}}
	}
	working := map[string]bool{}
	for _, h := range s.Hosts {
		working[h.Name] = true
	}
	if s.late != nil {
		lowered[0].Late = (&lowering{stage: s}).step(Work{Task: *s.late})
	}
	var tags program.StepTags
	if s.play != nil {
		tags = program.BuildOf(s.play.Context()).StepTags
	}
	for _, h := range s.Hosts {
		l := lowering{stage: s, host: h, working: working, tags: tags}
		if h.frame != nil {
			l.handlers = h.declaredHandlers()
		}
		for i, seg := range segments {
			if part := seg.Of[h.Name]; part != nil {
				lowered[i].Parts[h.Name] = l.part(part)
			}
		}
		if h.frame != nil {
			first, open := lowered[0].Parts[h.Name], h.frame.Open()
			first.Work = slices.Insert(first.Work, 0, &program.Step{ID: "0", Title: open.Name, Kind: program.Stream, Flow: l.flow(open, Work{})})
		}
	}
	return lowered
}

// lowering turns one host's work into steps.
type lowering struct {
	stage   *Stage
	host    *Host
	working map[string]bool  // the hosts of the stage
	tags    program.StepTags // may be nil

	handlers []program.Declared // nil if the host has no frame

	prefix  string // of the IDs
	count   int
	dynamic bool // the work is added during the run
}

// below returns the lowering for the work that depends on a step.
func (l lowering) below(s *program.Step) *lowering {
	l.prefix, l.count = s.ID+".", 0
	return &l
}

func (l *lowering) part(of *part) *program.Part {
	p := &program.Part{Work: l.steps(of.Work), End: l.steps(of.Passed), Titles: l.host.titles, Unfiltered: l.host.allStages}
	if r := of.Rolling; r != nil {
		p.Rank, p.Batches, p.MaxFail = r.Rank, r.batches(), r.MaxFail
		p.Outages = program.OutagesOf(l.host)
		p.Caller = l.host.rollingAt
		if p.Caller == 0 && len(p.Work) > 0 {
			p.Caller = p.Work[0].Caller
		}
	}
	for _, end := range p.End {
		around := l.below(end)
		p.Before, p.After, p.Gate = around.steps(of.Before), around.steps(of.After), around.steps(of.Gate)
		end.Covers = slices.Concat(p.Before, p.After, p.Gate)
		for _, s := range end.Covers { // a Rolling is a literal, so its work stands for it
			if len(p.Work) > 0 {
				s.Caller = p.Work[0].Caller
			}
		}
	}
	return p
}

// steps lowers a list of work, and nests what belongs to blocks.
func (l *lowering) steps(work []Work) (top []*program.Step) {
	blocks := map[*block]*program.Block{}
	var list func(section) *[]*program.Step
	list = func(in section) *[]*program.Step {
		if in.block == nil {
			return &top
		}
		b := blocks[in.block]
		if b == nil {
			b = &program.Block{Recovers: in.block.recovers}
			blocks[in.block] = b
			outer := list(in.block.outer)
			*outer = append(*outer, &program.Step{Kind: program.Try, Title: "block", Block: b})
		}
		return [...]*[]*program.Step{body: &b.Body, rescue: &b.Rescue, always: &b.Always}[in.part]
	}
	var named map[string]bool // the titles of the steps from Host.Task
	for _, w := range work {
		s := l.step(w)
		if w.options != nil || w.section.block != nil {
			if named == nil {
				named = map[string]bool{}
			}
			named[s.Title] = true
		}
		s.Repeatable = s.Kind == program.Task && (l.dynamic || w.repeat || named[s.Title])
		to := list(w.section)
		*to = append(*to, s)
	}
	return top
}

func (l *lowering) nextID() string {
	l.count++
	return l.prefix + strconv.Itoa(l.count)
}

func (l *lowering) step(w Work) *program.Step {
	l.host.noteFunction(w)
	s := &program.Step{
		ID: l.nextID(), Title: w.Task.String(), Notify: markers(w.Notify), Final: l.stage.final,
		Timeout: w.Limits.Timeout, Attempts: w.Limits.Tries, Delay: w.Limits.Pause, Caller: w.caller,
		Repeat: w.repeat, RepeatsWork: w.repeatRule(), RepeatsScript: w.repeatsScript(), NoteProbe: l.host.probeKeeper(w),
	}
	if l.tags != nil {
		l.tags[s] = w.tags
	}
	switch t := w.Task.(type) {
	case handlerTask:
		if _, ok := t.Handler.Action.(program.Interpreted); ok && w.flush() != nil {
			s.Kind, s.Flow = program.Stream, l.flow(w.flush().Handler(t.Handler.Name), w)
			break
		}
		s.Kind, s.Task, s.Marker, s.Caller = program.Handler, t, new(t.Handler.marker()), l.host.callerOf(t.Handler)
	case Delegated:
		s.Task = t.Task
		l.delegate(s, t.Host)
	case program.Flow:
		s.Kind, s.Flow = program.Stream, l.flow(t, w)
	case Deferred:
		s.Query = &program.Query{From: t.From, Source: t.Source, Unless: t.Unless, Resolve: l.resolver(t, w)}
	default:
		s.Task = t
	}
	switch {
	case w.barrier:
		s.Kind, s.Task = program.Barrier, nil
	case w.branch != nil:
		s.Kind, s.Task, s.Branch = program.After, nil, l.branch(s, w.branch)
	case w.options != nil:
		l.options(s, w.options)
	}
	return s
}

func (l *lowering) options(s *program.Step, o *options) {
	s.Name, s.User, s.IgnoreFailure = o.name, o.user, o.ignoreFailure
	if o.on != nil {
		s.Title = delegatedTitle(o.on.Name, s.Title)
		l.delegate(s, *o.on)
	}
	for _, dependent := range o.triggers {
		s.Notify = append(s.Notify, dependent.conditionMarker())
	}
	if o.condition != "" {
		m := o.conditionMarker()
		s.If = &program.Step{ID: s.ID, Kind: program.Handler, Title: program.ConditionMarker(o.condition).Name, Task: m, Marker: &m}
	}
}

func (l *lowering) delegate(s *program.Step, to inventory.Host) {
	s.Delegated = true
	if to.Name != l.host.Name {
		s.On, s.Exclusive = &to, l.dynamic || l.working[to.Name]
	}
}

func (l *lowering) branch(s *program.Step, b *branch) *program.Branch {
	inner := *l.below(s)
	inner.dynamic = true
	var source program.AfterSource
	if b.function != nil && b.function.Source != nil {
		source = *b.function.Source
	}
	expand := func(r program.Result) (program.Expansion, error) {
		l := inner
		result, err := resultOf(b.of, r)
		if err != nil {
			return program.Expansion{}, err
		}
		work, e, err := l.host.expand(b, result, l.stage.Tags)
		l.host.noteCall(b, r, work, err != nil)
		if err == nil {
			e.Steps = l.steps(work)
		}
		return e, err
	}
	var fn captured.Function
	if l.host.play != nil {
		fn = l.host.play.sourceOf(b)
	}
	conditions := ""
	if !fn.Plain && !source.Idle {
		conditions = program.ConditionMarker(b.inside()).Name
	}
	return &program.Branch{
		Of: b.of.options.name, OfTitle: b.of.title, Once: b.effects.Once, Source: source, KeepsNothing: b.keepsNothing,
		MayConceal: fn.Conceals, Conditions: conditions, Expand: expand,
	}
}

func markers(handlers []*Handler) (all []program.Marker) {
	for _, hd := range handlers {
		all = append(all, hd.marker())
	}
	return all
}

// resolver keeps the answers, so that a later build can show what it would make of them.
func (l *lowering) resolver(d Deferred, w Work) func([]program.Answer) (tasks.Task, []sh.Secret, error) {
	h := l.host
	return func(answers []program.Answer) (t tasks.Task, secrets []sh.Secret, err error) {
		if h.play == nil {
			return d.resolve(answers)
		}
		program.OutlineOf(h.play.Context()).Answers.Store(h.keyOf(w), answers)
		err = h.play.running.call(h, false, func() (err error) {
			t, secrets, err = d.resolve(answers)
			return err
		})
		return t, secrets, err
	}
}

// resolve builds and validates the task.
func (d Deferred) resolve(answers []program.Answer) (_ tasks.Task, _ []sh.Secret, err error) {
	defer catchMust(&err)
	converted := make([]Answer, len(answers))
	for i, a := range answers {
		converted[i] = Answer(a)
	}
	r, err := d.Make(converted)
	if err != nil {
		return nil, r.Secrets, err
	}
	switch t := r.Task.(type) {
	case nil:
		err = errors.New("the Make function returned no task")
	case Delegated, Deferred, handlerTask:
		err = errors.New("the Make function must not return a delegated task, a deferred task or a handler")
	case validator:
		err = t.Validate()
	}
	return r.Task, r.Secrets, err
}
