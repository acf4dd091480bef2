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

// modeComparison evaluates the parts of a task both as a check and as a run would. See check_mode.go.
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
