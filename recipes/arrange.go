package recipes

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// What a check finds depends on the order of the work: a step may wait for an earlier one, or edit the
// same file. So each build for a saved plan is put in the order of the first; see [stepid.Order].

// arrange does that for the stages that have not run, and for their work.
func (p *Play) arrange() {
	build := program.BuildOf(p.Context())
	if build.Order == nil {
		return
	}
	// With other facts or results, a recipe may have a reason for another order.
	scope := stepid.Of(build.OrderScope, p.asked.answers).Sum()
	ids := stageIDs(p.Stages)
	count := counted(ids)
	for i, s := range p.Stages {
		if count[ids[i]] > 1 || i < p.past.Stages {
			continue
		}
		var names []string
		anyMoved := false
		for _, h := range s.Hosts {
			names = append(names, h.Name)
			moved := h.arrange(stepid.Sum(scope, ids[i], h.Name))
			anyMoved = anyMoved || moved
		}
		if anyMoved {
			s.reorderFrames()
		}
		if s.Once {
			stepid.Arrange(build.Order, scope+ids[i], names, s.Hosts)
		}
	}
	from, to := p.past.Stages, p.independentStages()
	if len(p.asked.answers) == 0 { // the first build had the same stages
		from = 0
	}
	if from < to && len(count) == len(ids) {
		stepid.Arrange(build.Order, scope, ids[from:to], p.Stages[from:to])
	}
}

// noteAnswer records a fact that the build has read.
func (p *Play) noteAnswer(host, name, printed string) {
	if program.BuildOf(p.Context()).Order == nil {
		return
	}
	if p.asked.answers == nil {
		p.asked.answers = map[string]bool{}
	}
	p.asked.answers[stepid.Sum(host, name, printed)] = true
}

// noteResult does so for a result, whose name is only a position.
func (p *Play) noteResult(s Step, fact string) {
	if w, ok := s.work(); ok && !strings.HasPrefix(fact, program.Result{Skipped: true}.Fact()) {
		p.noteAnswer(s.host.Name, w.content().Timeless().Sum(), fact)
	}
}

// independentStages returns how many stages run before the play is built again. It is 0 if the play
// has playbooks, which are in a fixed order.
func (p *Play) independentStages() int {
	if slices.ContainsFunc(p.Stages, func(s *Stage) bool { return s.late != nil }) {
		return 0
	}
	n := len(p.Stages)
	creates := slices.ContainsFunc(p.Stages, func(s *Stage) bool { return len(s.Creates) > 0 })
	for _, need := range p.Needs() {
		if creates || program.IsResult(need.Name) {
			n = min(n, need.Before)
		}
	}
	return n
}

// stageIDs returns the names of the stages, with their work where the names are the same.
func stageIDs(stages []*Stage) []string {
	ids := stageNames(stages)
	count := counted(ids)
	for i, s := range stages {
		if count[s.Name] == 1 {
			continue
		}
		var work []string
		for _, h := range s.Hosts {
			steps, _ := h.outline(s.Tags)
			for _, step := range steps {
				work = append(work, h.Name+step.Sum())
			}
		}
		ids[i] += stepid.SumOfSet(work)
	}
	return ids
}

func counted(texts []string) map[string]int {
	count := map[string]int{}
	for _, text := range texts {
		count[text]++
	}
	return count
}

// call is one thing that a role has done: it has added work, declared a handler, or flushed.
type call struct {
	Work    // of a flush, only the section
	handler *Handler
	flushed *flushCall
}

// arrange puts the host's work and handlers in their first order, and reports whether that has moved any.
func (h *Host) arrange(scope string) (moved bool) {
	if h.play == nil {
		return false
	}
	idle, others := h.calls()
	calls := slices.Concat(idle, others) // in another order, an idle flush may have work
	ids := h.callIDs(calls)
	count := counted(ids)
	canExpand := !h.expanding && program.BuildOf(h.play.Context()).OrderScope == ""
	for i, c := range calls {
		// Only their functions differ. This play will run, so made-up results must not set anything.
		if c.branch != nil && count[ids[i]] > 1 && canExpand && c.branch.keepsNothing {
			ids[i] += stepid.SumOfSet(h.likelyContent(c.branch).Texts)
		}
	}
	if ambiguous(calls, ids) {
		return false
	}
	for i, c := range calls {
		if c.branch != nil {
			c.branch.scope = scope + ids[i]
		}
	}
	built := slices.Clone(calls)
	moved = stepid.Arrange(program.BuildOf(h.play.Context()).Order, scope, ids, calls)
	if moved {
		h.redo(calls, built)
	}
	return moved
}

func (s *Stage) reorderFrames() {
	for _, h := range s.Hosts {
		if h.frame == nil {
			continue
		}
		var work []program.Framed
		for _, w := range h.Work {
			if task := w.framed(); task != nil {
				work = append(work, program.Framed{Task: task})
			} else if w.endsFlush() {
				work = append(work, program.Framed{Flush: w.flush()})
			}
		}
		h.frame.Reorder(work, h.declaredHandlers())
	}
}

// calls lists each handler before the first flush that covers it. Idle has the flushes that came too early to add work.
func (h *Host) calls() (idle, all []call) {
	listed := 0
	declare := func(n int) {
		for ; listed < n; listed++ {
			all = append(all, call{handler: h.Handlers[listed]})
		}
	}
	var flushes []*flushCall
	addFlush := func(in section) {
		f := &flushCall{section: in}
		flushes = append(flushes, f)
		all = append(all, call{Work: Work{section: in}, flushed: f})
	}
	work := unmerged(h.Work)
	for i, w := range work {
		t, isHandler := w.Task.(handlerTask)
		switch {
		case w.endsFlush():
			addFlush(w.section)
		case !isHandler:
			all = append(all, call{Work: w})
		default:
			declare(slices.Index(h.Handlers, t.Handler) + 1)
			if w.flush() == nil && !continuesFlush(work[i+1:], t.Flush) {
				addFlush(w.section)
			}
		}
	}
	declare(len(h.Handlers))

	firstWithWork := len(h.flushes) - len(flushes)
	for i, f := range h.flushes {
		if i < firstWithWork {
			idle = append(idle, call{Work: Work{section: f.section}, flushed: &f})
		} else {
			flushes[i-firstWithWork].caller = f.caller
		}
	}
	return idle, all
}

// continuesFlush reports whether the work starts with a handler of the flush that has this number.
func continuesFlush(work []Work, number int) bool {
	if len(work) == 0 {
		return false
	}
	t, isHandler := work[0].Task.(handlerTask)
	return isHandler && t.Flush == number
}

// redo replaces the host's work with that of the calls. Messages and conditions are numbered as they were built.
func (h *Host) redo(calls, built []call) {
	renumberConditions(calls, built)
	messages := slices.DeleteFunc(built, func(c call) bool { return !c.debug })
	frame := h.frame
	h.Work, h.Handlers, h.flushes = nil, nil, nil
	h.frame = h.outerFrame
	for _, c := range calls {
		switch {
		case c.handler != nil:
			h.adoptFrame(c.handler.Action)
			h.Handlers = append(h.Handlers, c.handler)
		case c.flushed != nil:
			h.addFlush(*c.flushed)
		case c.debug:
			c.Task = Message{Name: messages[0].Task.String(), Text: c.Task.(Message).Text}
			messages = messages[1:]
			h.Work = append(h.Work, c.Work)
		default:
			if c.framed() != nil {
				h.frame = frame
			}
			h.Work = append(h.Work, c.Work)
		}
	}
	h.frame = frame
	h.dropRolling()
	h.merge()
}

// renumberConditions hands out the titles from [Host.newCondition] in the new order.
func renumberConditions(calls, built []call) {
	hasCondition := func(c call) bool { return c.options != nil && c.options.condition != "" }
	titles := map[string][]string{} // by the task's
	for _, c := range built {
		if hasCondition(c) {
			titles[c.title()] = append(titles[c.title()], c.options.condition)
		}
	}
	for _, c := range calls {
		if hasCondition(c) {
			c.options.condition = titles[c.title()][0]
			titles[c.title()] = titles[c.title()][1:]
		}
	}
}

// callIDs identifies each call by its title and its block and, among namesakes, by its content and by the
// steps that it refers to.
func (h *Host) callIDs(calls []call) []string {
	ids := make([]string, len(calls))
	for i, c := range calls {
		switch {
		case c.handler != nil:
			ids[i] = "handler " + c.handler.Name
		case c.flushed != nil && h.frame != nil: // hosts meet at the flush of one line
			ids[i] = "flush " + c.flushed.caller.Short()
		case c.flushed != nil:
			ids[i] = "flush"
		default:
			ids[i] = "task " + c.title()
		}
	}
	count := counted(ids)
	of := map[*options]string{}
	blocks := map[*block][]string{}
	for i, c := range calls {
		if c.Task != nil && count[ids[i]] > 1 {
			ids[i] = c.namesakeID(of)
		}
		of[c.options] = ids[i]
		for s := c.section; s.block != nil; s = s.block.outer {
			blocks[s.block] = append(blocks[s.block], ids[i])
		}
	}
	sums := map[*block]string{}
	for b, members := range blocks {
		sums[b] = stepid.SumOfSet(members)
	}
	for i, c := range calls {
		for s := c.section; s.block != nil; s = s.block.outer {
			ids[i] = stepid.Of(ids[i], sums[s.block], s.part).Sum()
		}
	}
	return ids
}

// namesakeID takes the IDs of the earlier steps.
func (w Work) namesakeID(of map[*options]string) string {
	var related []string
	for _, s := range w.sources() {
		related = append(related, of[s.options])
	}
	if w.branch != nil {
		related = append(related, w.branch.source.content().Sum(), w.caller.Short())
	}
	if !w.shared() { // otherwise it also has the handlers of the calls that were merged into it
		for _, hd := range w.Notify {
			related = append(related, hd.Name)
		}
	}
	content := w.content()
	if w.debug {
		content = content.Timeless()
	}
	return content.Sum() + stepid.SumOfSet(related)
}

// sources returns the steps whose results the work follows.
func (w Work) sources() []Step {
	switch {
	case w.branch != nil:
		return []Step{w.branch.of}
	case w.options != nil:
		return w.options.causes
	}
	return nil
}

// ambiguous reports whether equal calls cannot take each other's place, because code or other steps
// depend on which is which.
func ambiguous(calls []call, ids []string) bool {
	count := counted(ids)
	hasTwin := map[*options]bool{}
	for i, c := range calls {
		hasTwin[c.options] = count[ids[i]] > 1
		if c.branch != nil && count[ids[i]] > 1 || slices.ContainsFunc(c.sources(), func(s Step) bool { return hasTwin[s.options] }) {
			return true
		}
	}
	return false
}
