package interp

import (
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// With ansible_check_mode, a playbook can do one thing in a check and another in a run:
//
//	- command: ./deploy
//	  when: not ansible_check_mode
//
// A check follows the playbook, as Ansible does, but must not call the host in sync for that. So it also
// evaluates each task as a run would, with a [modeComparison]. If the two differ, the task is not checked,
// or waiting if the check is for a plan. What it defines is then unknown to that second evaluation, so
// the difference carries over to the tasks that read it.

// awaitConditions returns why a plan cannot go by the call's conditions, or nil. A plan need not have a task
// that only reads or defines variables. It has one that names ansible_check_mode, as earlier plans do.
func (c *call) awaitConditions(holds bool) error {
	why := compareModes(c).whenDiffers(holds)
	if why == nil || c.check == nil {
		return why
	}
	needsNoApproval := c.run.actions[c.task.Module].run != nil && !c.controlsFlow() || c.run.modules[c.task.Module].Reports
	if !needsNoApproval || !c.isHarmless() || readMode(c.quietView().InUnknownMode(true), c.scope.keywords.When) {
		return why
	}
	c.check.markUnknownInRun(c, c.withIncluded())
	return nil
}

const argumentsDepend = "its arguments depend on " + vars.CheckMode

// comparesModes reports whether the walker is in a check in which some template has read ansible_check_mode.
func (w *walker) comparesModes() bool { return w.check != nil && w.run.readsMode.Load() }

// awaitRun returns why a plan cannot have the call, or nil.
func (c *call) awaitRun() error {
	if c.check == nil || !c.run.options.ForPlan || !compareModes(c).argumentsDiffer() || c.isHarmless() {
		return nil
	}
	return &program.Waiting{Why: errors.New(argumentsDepend)}
}

// compareWithRun follows a call whose module has run in a check. Before has the variables that it started with.
func (c *call) compareWithRun(before vars.State) {
	if !c.comparesModes() {
		return
	}
	w := *c.walker
	start := *c
	w.state = before
	start.walker = &w
	atStart := compareModes(&start)
	condition := atStart.whenDiffers(true)
	if condition == nil && start.setInRun() {
		return
	}
	switch {
	case atStart.argumentsDiffer(), c.commandSkipped && atStart.valuesDiffer(extendBy(nil, c.scope.keywords.CheckMode)...):
		c.runDifference = argumentsDepend
	case condition != nil:
		c.runDifference = condition.Error()
	}
	if c.runDifference == "" {
		return
	}
	affected := c.withIncluded()
	if c.task.Module == "meta" && strings.HasPrefix(metaAction(c.task), "end_") {
		c.runDifference = "the rest of the play depends on " + vars.CheckMode
		affected = c.restOfPlay()
	}
	c.check.markUnknownInRun(&start, affected)
	if c.controlsFlow() || c.commandSkipped { // it has no result of its own
		harmless := c.run.areHarmless(affected) && !c.scope.rescuable && c.runDifference != argumentsDepend
		c.reportUnchecked(c.runDifference, harmless)
	}
}

// setInRun notes which values a set_fact has in a run. It reports false if the call is not that simple.
func (c *call) setInRun() bool {
	if c.task.Module != "set_fact" || c.task.Loop != nil || c.task.Register != nil || len(c.task.Args) != 1 {
		return false
	}
	args := c.task.Args[0]
	if args.Kind != value.Mapping || slices.ContainsFunc(args.Pairs, func(e value.Entry) bool { return jinja.IsTemplate(e.Key) }) {
		return false
	}
	for _, e := range args.Pairs {
		if !compareModes(c).valuesDiffer(e.Value) {
			continue
		}
		v, err := c.quietView().InRun().Value(e.Value)
		if err != nil {
			v = vars.UnknownMode()
		}
		v = c.factValue(e.Key, v)
		c.check.inRunChanges = append(c.check.inRunChanges, inRun(func(s vars.State) vars.State { return s.WithSet(e.Key, v) }))
	}
	return true
}

// restOfPlay returns the tasks after the call's, without handlers. If that is not clear, it has an opaque one.
func (c *call) restOfPlay() (rest []foundTask) {
	reached := false
	c.forEachTask(c.run.quietLoader(nil), func(found foundTask) {
		if reached && !found.scope.handler {
			rest = append(rest, found)
		}
		reached = reached || found.task.Place == c.task.Place
	})
	if !reached || c.scope.handler || c.scope.locals != nil { // a loop around it may come back to earlier tasks
		rest = append(rest, foundTask{task: c.task, scope: c.scope, opaque: true})
	}
	return rest
}

// compareRendering follows the rendering of a template file. It returns why a plan cannot have the result, or nil.
func (c *call) compareRendering(path string, options map[string]any) error {
	render := func(v *vars.View) (any, error) { return v.Render(path, options) }
	if !c.comparesModes() || !compareModes(c).differs("", render) {
		return nil
	}
	c.runDifference = "its template depends on " + vars.CheckMode
	if c.run.options.ForPlan {
		return &program.Waiting{Why: errors.New(c.runDifference)}
	}
	return nil
}

// performAndCompare is [walker.perform]. A check also compares the task's loop with that of a run.
func (w *walker) performAndCompare(t *project.Task, outer, sc *scope, invalid error) *outcome {
	if w.check == nil {
		return w.perform(t, outer, sc, invalid)
	}
	start := &call{walker: new(*w), task: t, outer: outer, scope: sc, id: sc.id()}
	if invalid == nil && w.run.options.ForPlan && compareModes(start).loopDiffers() && !start.isHarmless() {
		invalid = vars.UnknownMode()
	}
	o := w.perform(t, outer, sc, invalid)
	if invalid == nil && o.fatal == nil && w.comparesModes() && compareModes(start).loopDiffers() {
		start.view = start.quietView()
		w.check.markUnknownInRun(start, start.withIncluded())
		start.reportUnchecked("its loop depends on "+vars.CheckMode, start.isHarmless())
	}
	o.inRun = w.check.inRunChanges
	w.check.inRunChanges = nil
	return o
}

// compareTags follows a task that the tags of a check leave out.
func (w *walker) compareTags(t *project.Task, outer, sc *scope) {
	if !w.comparesModes() {
		return
	}
	c := &call{walker: w, task: t, outer: outer, scope: sc, id: sc.id(), view: w.quietVariables(sc, nil)}
	if compareModes(c).valuesDiffer(sc.keywords.Tags...) {
		c.reportUnchecked("its tags depend on "+vars.CheckMode, c.isHarmless())
	}
}

// compareVarsFiles follows the reading of the play's vars_files.
func (w *walker) compareVarsFiles(sc *scope) {
	play := modeComparison{walker: w, scope: sc}
	if w.comparesModes() && play.valuesDiffer(w.tree.VarsFiles...) {
		w.changeVars(inRun(func(s vars.State) vars.State { return s.WithUnknownFile(vars.CheckMode) }))
	}
}

// markUnknownInRun notes that a run may get other variables from some tasks than the check does. That takes
// effect when the task of the call has ended, and has set its own.
func (ck *check) markUnknownInRun(c *call, tasks []foundTask) {
	for _, found := range tasks {
		t := found.task
		other := *c
		if t != c.task {
			other = call{walker: c.walker, task: t, outer: found.scope, scope: found.scope, view: c.quietVariables(found.scope, nil)}
		}
		regathers := t.Module == "setup" && c.state.Gathered()
		if makeUnknown := other.unknownDefinitions(vars.UnknownMode()); makeUnknown != nil && !regathers {
			ck.inRunChanges = append(ck.inRunChanges, inRun(makeUnknown))
		}
		if t.Register != nil {
			ck.inRunChanges = append(ck.inRunChanges, inRun(unknownRegistered(*t.Register)))
		}
	}
}

func unknownRegistered(register value.Node) varChange {
	return func(s vars.State) vars.State {
		if register.Kind != value.Mapping {
			return s.WithSet(register.Text, vars.UnknownMode())
		}
		for _, e := range register.Pairs {
			s = s.WithSet(e.Key, vars.UnknownMode())
		}
		return s
	}
}

// inRun returns a change that only the second evaluation sees, the one as a run.
func inRun(e varChange) varChange {
	return func(s vars.State) vars.State { return s.WithInRun(e) }
}

// modeComparison evaluates the parts of a task both as a check and as a run would.
type modeComparison struct {
	walker *walker       // has the variables to evaluate with
	task   *project.Task // nil for the keywords of a play
	scope  *scope
	locals *jinja.Dict // may be nil
}

func compareModes(c *call) modeComparison {
	return modeComparison{walker: c.walker, task: c.task, scope: c.scope, locals: c.locals}
}

// view returns a new view for each evaluation, since a view remembers the variables that it has evaluated.
func (m modeComparison) view() *vars.View { return m.walker.quietVariables(m.scope, m.locals) }

// differs reports whether ansible_check_mode may give an evaluation another result in a run. Text is its source.
func (m modeComparison) differs(text string, evaluate func(*vars.View) (any, error)) bool {
	_, err := evaluate(m.view().InUnknownMode(false))
	if !dependsOnMode(err, text) {
		return false
	}
	inCheck, checkErr := evaluate(m.view())
	inRun, runErr := evaluate(m.view().InRun())
	return checkErr != nil || runErr != nil || !jinja.Equal(inCheck, inRun)
}

// dependsOnMode reports whether the error of an evaluation with [vars.UnknownMode] may be due to that. A lookup
// with effects may end the evaluation before it gets to the variable, so its text counts too.
func dependsOnMode(err error, text string) bool {
	unknown, stopped := errors.AsType[jinja.Unknown](err)
	return stopped && (unknown.Cause == vars.CheckMode || strings.Contains(text, vars.CheckMode))
}

// valuesDiffer is [modeComparison.differs] for nodes, or any part of them.
func (m modeComparison) valuesDiffer(nodes ...value.Node) bool {
	return slices.ContainsFunc(nodes, func(n value.Node) bool {
		if n.IsTemplate() {
			return m.differs(n.Text, func(v *vars.View) (any, error) { return v.Value(n) })
		}
		return m.valuesDiffer(n.Items...) || slices.ContainsFunc(n.Pairs, func(e value.Entry) bool { return m.valuesDiffer(e.Value) })
	})
}

// conditionsDiffer is [modeComparison.differs] for conditions. Holds is their result in the check.
func (m modeComparison) conditionsDiffer(conditions []value.Node, holds bool) bool {
	if len(conditions) == 0 || !readMode(m.view().InUnknownMode(false), conditions) {
		return false
	}
	inRun, known := holdIn(m.view().InRun(), conditions)
	return !known || inRun != holds
}

// readMode reports whether conditions get to a [vars.UnknownMode] before one of them is false.
func readMode(view *vars.View, conditions []value.Node) bool {
	for _, n := range conditions {
		met, err := view.Condition(n)
		if dependsOnMode(err, n.Text) {
			return true
		}
		if err == nil && !met {
			break
		}
	}
	return false
}

// holdIn evaluates conditions, of which a false one decides even after one that has no result.
func holdIn(view *vars.View, conditions []value.Node) (holds, known bool) {
	known = true
	for _, n := range conditions {
		met, err := view.Condition(n)
		if err == nil && !met {
			return false, true
		}
		known = known && err == nil
	}
	return known, known
}

// whenDiffers returns why a check cannot go by the task's conditions, or nil. Holds is their result in the check.
func (m modeComparison) whenDiffers(holds bool) error {
	if !m.walker.driver.Check() || !m.conditionsDiffer(m.scope.keywords.When, holds) {
		return nil
	}
	return &program.Waiting{Why: errors.New("its condition depends on " + vars.CheckMode)}
}

// argumentsDiffer reports whether the call would do other work in a run, or do it elsewhere.
func (m modeComparison) argumentsDiffer() bool {
	k := &m.scope.keywords
	nodes := slices.Concat(m.task.Args, k.ModuleDefaults, k.Environment, []value.Node{{Place: m.task.Place, Kind: value.Text, Text: m.task.Action}})
	return m.valuesDiffer(extendBy(extendBy(extendBy(nodes, k.DelegateTo), k.Become), k.BecomeUser)...)
}

// verdictDiffers returns why a run may judge the task's result otherwise, or "".
func (m modeComparison) verdictDiffers(failed bool) string {
	if !m.walker.comparesModes() {
		return ""
	}
	if changed, known := holdIn(m.view(), m.task.ChangedWhen); known && m.conditionsDiffer(m.task.ChangedWhen, changed) {
		return "changed_when depends on " + vars.CheckMode
	}
	if failed && m.valuesDiffer(extendBy(nil, m.scope.keywords.IgnoreErrors)...) {
		return "ignore_errors depends on " + vars.CheckMode
	}
	return ""
}

// loopDiffers reports whether a run may call the task for other items.
func (m modeComparison) loopDiffers() bool {
	if m.task.Loop == nil || !m.valuesDiffer(m.task.Loop.Items) && !m.mayBreakOtherwise() {
		return false
	}
	holds, known := holdIn(m.view().InRun(), m.scope.keywords.When)
	return holds || !known
}

func (m modeComparison) mayBreakOtherwise() bool {
	read := map[string]bool{}
	for _, n := range m.task.Loop.BreakWhen {
		m.view().Mention(read, n, true)
	}
	return read[vars.CheckMode]
}
