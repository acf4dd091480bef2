package recipes

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/tasks"
)

// title is the name of the task, without the number that a message has from its position.
func (w Work) title() string {
	if w.debug {
		return "debug"
	}
	return w.Task.String()
}

// content returns what the work does, wherever it is in its list.
func (w Work) content() stepid.Content {
	values := w.taskValues()
	if o := w.options; o != nil {
		var causes []string
		for _, cause := range o.causes {
			causes = append(causes, cause.title)
		}
		slices.Sort(causes)
		values = append(values, causes)
	}
	return stepid.Of(values...)
}

// taskValues says what the work does, as whom and where.
func (w Work) taskValues() []any {
	values := []any{w.title(), dataOf(w.Task)}
	if o := w.options; o != nil {
		values = append(values, o.user)
		if o.on != nil {
			values = append(values, o.on.Name)
		}
	}
	return values
}

// dataOf leaves out what a task refers to, such as the inventory or an interpreter.
func dataOf(t tasks.Task) any {
	switch t := t.(type) {
	case Message:
		return t.Text
	case Delegated:
		return dataOf(t.Task)
	case Deferred:
		return t.Source
	case program.Flow:
		if t.Call == nil {
			return t.Vars
		}
		return t.Call.Data
	}
	return t
}

// work returns the step's work, if its host still has it.
func (s Step) work() (Work, bool) {
	i := slices.IndexFunc(s.host.Work, func(w Work) bool { return w.options == s.options })
	if i < 0 {
		return Work{}, false
	}
	return s.host.Work[i], true
}

// outline implements [program.Outline].
func (p *Play) outline(stage int) (all []stepid.Step) {
	for _, h := range p.Stages[stage].Hosts {
		steps, _ := h.outline(p.Stages[stage].Tags)
		all = append(all, steps...)
	}
	return all
}

// outline returns the host's tasks and handlers, and the options of those that have a result. It leaves
// out what only follows from their order, and what only prints.
func (h *Host) outline(stageTags []string) (steps []stepid.Step, named []*options) {
	for _, w := range unmerged(h.Work) {
		if !isTask(w) || w.debug || w.repeat {
			continue
		}
		s := stepid.Step{Host: h.Name, Stage: h.within, Title: w.title(), Line: w.caller.Short(), Content: w.content()}
		s.YAMLLine = w.inYAML.Short()
		s.StageNumber = h.stage
		s.Made = h.madeBy(w)
		s.Opaque = s.Made != nil || w.branch != nil
		s.Late = h.isLate(w)
		s.BuiltIn = w.isBuiltIn()
		s.FollowsResult = w.followsResult
		s.Rescues = w.section.rescues()
		s.FileUse = h.play.fileUseOf(w)
		if o := w.options; o != nil {
			s.Name = o.name
			s.Calls = o.calls
			s.Options = w.optionsText()
			s.EditedLate = o.editedLate.Short()
			s.Tags = fmt.Sprint(stageTags, w.tags)
			for _, cause := range o.causes {
				s.Follows = append(s.Follows, cause.options.name)
			}
			s.Used = o.used || o.followed
			s.Unmatched = o.mistaken || !o.matched && s.Used
			named = append(named, o)
		}
		if w.branch != nil {
			s.Added = func(facts map[string]map[string]string) []stepid.Step {
				return h.addedWork(w.branch, facts, stageTags)
			}
		}
		if w.branch != nil && h.frame == nil {
			s.Hidden = func() stepid.Content { return h.likelyContent(w.branch) }
		}
		if s.Hidden != nil && w.branch.previews {
			s.Likely = func() []stepid.Step { return h.stepsAdded(w.branch, h.previewed(w.branch)) }
		}
		steps = append(steps, s)
	}
	for _, hd := range h.Handlers {
		s := h.stepOf(hd)
		d := h.declarationOf(hd)
		s.YAMLLine = d.inYAML.Short()
		s.ForRescue = h.onlyRescuesNotify(hd)
		s.FileUse = h.play.fileUseAt(cmp.Or(d.inYAML, d.caller), nil)
		steps = append(steps, s)
	}
	return steps, named
}

// stepOf returns what identifies a handler in another build.
func (h *Host) stepOf(hd *Handler) stepid.Step {
	return stepid.Step{Host: h.Name, Stage: h.within, Title: hd.marker().String(), Line: h.callerOf(hd).Short(), Content: hd.content()}
}

// onlyRescuesNotify implements [stepid.Step.ForRescue].
func (h *Host) onlyRescuesNotify(hd *Handler) (found bool) {
	for _, w := range h.Work {
		if !slices.Contains(w.Notify, hd) {
			continue
		}
		if !w.section.rescues() || w.isBuiltIn() {
			return false
		}
		found = true
	}
	return found
}

// keyOf finds the same work in another build.
func (h *Host) keyOf(w Work) string {
	return stepid.Sum(h.Name, w.caller.Short(), w.content().Timeless().Sum())
}

// madeBy implements [stepid.Step.Made].
func (h *Host) madeBy(w Work) func(map[any]any) (stepid.Content, bool) {
	if w.opaque {
		return h.plannedBy(w)
	}
	d, deferred := w.Task.(Deferred)
	if !deferred {
		return nil
	}
	return func(all map[any]any) (stepid.Content, bool) {
		answers, asked := all[h.keyOf(w)].([]program.Answer)
		if !asked {
			return stepid.Content{}, false
		}
		defer func() { _ = recover() }() // the run has reported it
		t, _, err := d.resolve(answers)
		return stepid.Of(t), err == nil
	}
}

// likelyWork returns what a branch adds for the usual results, or nothing if its function would keep them.
func (h *Host) likelyWork(b *branch) (all []Work) {
	if b.effects.Collects || b.usesUp {
		return all
	}
	defer func() { _ = recover() }() // the function may need real output
	for _, r := range []Result{{Changed: true}, {}} {
		work, _, _ := h.expand(b, r, nil) // the run reports an error that is real
		all = append(all, work...)
		isNew := h.notePreview(b, work, true)
		if isNew {
			again, _, _ := h.expand(b, r, nil)
			h.notePreview(b, again, true)
		}
	}
	return all
}

// notePreview is like [program.Previews.Note].
func (h *Host) notePreview(b *branch, work []Work, madeUp bool) (isNew bool) {
	var steps []program.Caller
	for _, w := range work {
		if !w.debug {
			steps = append(steps, w.caller)
		}
	}
	return program.PreviewsOf(h.play.Context()).Note(b.caller, steps, madeUp)
}

// previewed is like likelyWork, but remembers the work that a function adds only once.
func (h *Host) previewed(b *branch) []Work {
	work := h.likelyWork(b)
	if len(work) >= len(b.likely) {
		b.likely = work
	}
	return b.likely
}

func (h *Host) likelyContent(b *branch) (all stepid.Content) {
	for _, w := range h.likelyWork(b) {
		all.Texts = append(all.Texts, w.content().Texts...)
		all.Partial = all.Partial || w.hidesContent()
	}
	return all
}

func (w Work) isDeferred() bool {
	_, is := w.Task.(Deferred)
	return is
}

// isLate implements [stepid.Step.Late]. An opaque task counts only if the play may change a local file, since
// a late step costs further builds.
func (h *Host) isLate(w Work) bool {
	if w.opaque {
		return h.play != nil && program.OutlineOf(h.play.Context()).HasLocalWork.Load()
	}
	return w.branch != nil || w.hasUserMake() || w.isDeferred() && !w.caller.InHrun()
}

// aroundUpdates implements [program.Outline.AroundUpdates].
func (p *Play) aroundUpdates(stage int) (all []stepid.Step) {
	for _, h := range p.Stages[stage].Hosts {
		for _, r := range h.distinctRollings() {
			line := h.callerOfRolling(r).Short()
			if r.Rank != "" {
				all = append(all, stepid.Step{Host: h.Name, Line: line, Title: "the rank of " + r.Name, Content: stepid.Of(r.Rank)})
			}
			for _, w := range works(r.enclosing()) {
				all = append(all, stepid.Step{
					Host: h.Name, Line: line, Title: w.title(), Content: stepid.Of(dataOf(w.Task)),
					Made: h.madeBy(w), Opaque: w.hidesContent(), Late: h.isLate(w),
				})
			}
		}
	}
	return all
}

// callerOfRolling returns the call of RollingUpdate, or that of the first handler with the update.
func (h *Host) callerOfRolling(r *Rolling) program.Caller {
	i := slices.IndexFunc(h.Handlers, func(hd *Handler) bool { return hd.Rolling == r })
	if i < 0 {
		return h.rollingAt
	}
	return h.callerOf(h.Handlers[i])
}

// isBuiltIn implements [stepid.Step.BuiltIn]. A task in YAML is the user's, although hrun adds it.
func (w Work) isBuiltIn() bool {
	_, inYAML := w.Task.(program.Flow)
	return w.placed || !inYAML && w.caller.InHrun()
}

// hides implements [program.Outline.Hides].
func (p *Play) hides() bool {
	for _, s := range p.Stages {
		for _, h := range s.Hosts {
			hasLateTask := func(r *Rolling) bool { return slices.ContainsFunc(works(r.enclosing()), h.isLate) }
			if slices.ContainsFunc(h.Work, h.isLate) || slices.ContainsFunc(h.distinctRollings(), hasLateTask) {
				return true
			}
		}
	}
	return false
}

// addedWork implements [stepid.Step.Added]. It also gives a new build the variables that the function sets
// for those of later stages.
func (h *Host) addedWork(b *branch, known Facts, stageTags []string) (all []stepid.Step) {
	name := b.of.options.name
	parsed, err := program.ParseResult(known[h.Name][name])
	if name == "" { // the zero Step
		parsed, err = program.Result{Skipped: true}, nil
	}
	mayBeUnreached := parsed.Skipped && !b.keepsNothing // so a call must have no effects
	if err != nil || mayBeUnreached || parsed.Cut || b.effects.Once {
		return nil
	}
	r, _ := resultOf(b.of, parsed)
	defer func() { _ = recover() }()        // the run may not have reached it
	work, _, _ := h.expand(b, r, stageTags) // the run has reported any error
	return h.stepsAdded(b, work)
}

// stepsAdded returns the tasks among the work of a branch.
func (h *Host) stepsAdded(b *branch, work []Work) (all []stepid.Step) {
	name := b.of.options.name
	for _, w := range unmerged(work) {
		if isTask(w) && !w.debug && !w.repeat {
			all = append(all, stepid.Step{
				Host: h.Name, Title: w.title(), Line: w.caller.Short(), Content: w.content(),
				Follows: []string{name}, Made: h.madeBy(w), FileUse: h.play.fileUseOf(w), BuiltIn: w.isBuiltIn(),
				Rescues: w.section.rescues() || w.addedBy.rescues(), YAMLLine: w.inYAML.Short(), Rereads: h.play.showsRead(w.branch),
			})
		}
	}
	return all
}
