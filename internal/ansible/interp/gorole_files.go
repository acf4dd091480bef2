package interp

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// A Go role reads local files when a host reaches it, and one of its own steps may then change them. So
// its code runs again after such a step, and a later step fails if it would be built differently now.

// builtSteps is what the code of a role, or a function of Host.After, has added.
type builtSteps struct {
	steps   []*program.Step
	role    *builtRole
	branch  *takenBranch // nil for those of the role
	sampled bool         // it may use a value of an earlier branch, which a new build cannot repeat

	counted  int64 // see [walker.countLocalChanges]; as of the build
	compared int   // [walker.localChanges] as of stale
	stale    stepid.Values
}

// builtRole is one use of a role on one host.
type builtRole struct {
	at      time.Time
	changes int            // [walker.localChanges] at that time
	again   func() *GoWork // returns nil if the code fails, as when the role has removed a file
	taken   []*takenBranch
	own     *builtSteps
}

// takenBranch is a call of a function of Host.After.
type takenBranch struct {
	step    *goStep
	added   *builtSteps
	result  program.Result
	arrival Arrival
}

// quietArrival has the variables as they are now, and no lookup has an effect.
func (c *call) quietArrival() Arrival {
	layers := c.layers(c.scope, c.locals)
	layers.Ahead = true
	layers.Record = nil
	return c.arrival(c.scope, layers)
}

// watchRole returns nil unless the steps are applied.
func (c *call) watchRole(steps []*program.Step) *builtSteps {
	if c.ahead != nil || c.check != nil {
		return nil
	}
	sc, a := c.scope, c.quietArrival()
	role := &builtRole{at: time.Now(), changes: c.localChanges, again: func() *GoWork {
		work, err := c.build(sc, a)
		if err != nil || len(work.Needs) > 0 {
			return nil
		}
		return work
	}}
	role.own = &builtSteps{steps: steps, role: role, counted: c.countLocalChanges(), compared: c.localChanges}
	return role.own
}

// watchBranch is like watchRole. The function may hold a file that the role has read, or read one itself.
func (c *call) watchBranch(code *goStep, r program.Result, steps []*program.Step) *builtSteps {
	if c.ahead != nil || code.of.built == nil {
		return nil
	}
	role := code.of.built.role
	b := &builtSteps{steps: steps, role: role, counted: c.countLocalChanges(), compared: role.changes}
	b.branch = &takenBranch{code, b, r, c.quietArrival()}
	b.sampled = slices.ContainsFunc(role.taken, func(t *takenBranch) bool { return t.step.Branch.Source.Samples })
	role.taken = append(role.taken, b.branch)
	return b
}

// callAgain returns what the same function adds now, or nil for the steps of a role.
func (b *builtSteps) callAgain() []*program.Step {
	if b.branch == nil {
		return nil
	}
	e, _ := b.branch.step.of.work.Expand(b.branch.step.Branch, b.branch.result, b.branch.arrival) // it has no steps after an error
	return e.Steps
}

// rebuild returns the steps as a new build of the role has them, or false. That repeats the earlier
// branches, since one may set a variable for another. OtherOutput may be nil.
func (b *builtSteps) rebuild(otherOutput program.OtherOutput) ([]*program.Step, bool) {
	work := b.role.again()
	if work == nil {
		return nil, false
	}
	renewed := map[*builtSteps][]*program.Step{b.role.own: work.Steps}
	for _, t := range b.role.taken[:slices.Index(b.role.taken, b.branch)+1] {
		outer := t.step.of.built
		then, now := namesakes(t.step.Step, outer.steps), namesakes(t.step.Step, renewed[outer])
		i := slices.Index(then, t.step.Step)
		if i < 0 || len(now) != len(then) {
			continue
		}
		r := t.result
		if otherOutput != nil && t == b.branch {
			r.Stdout = otherOutput(r.Stdout)
		}
		e, err := work.Expand(now[i].Branch, r, t.arrival)
		if err != nil {
			return nil, false
		}
		renewed[t.added] = e.Steps
	}
	steps, found := renewed[b]
	return steps, found
}

// namesakes returns the branches with the line and the title of one.
func namesakes(branch *program.Step, among []*program.Step) []*program.Step {
	return slices.DeleteFunc(slices.Collect(program.Walk(among...)), func(s *program.Step) bool {
		return s.Branch == nil || s.Caller != branch.Caller || s.Title != branch.Title
	})
}

// difference returns the values that are new. If a line is gone for any output, the role's first choice stands.
func (b *builtSteps) difference() stepid.Values {
	steps, ok := b.rebuild(nil)
	if !ok {
		steps = b.callAgain()
	}
	old, now := b.values(b.steps), b.values(steps)
	gone := old.OutsideLinesOf(now)
	if b.branch != nil && len(gone) > 0 {
		now = now.FromLinesOf(old)
		for _, output := range program.OtherOutputs() {
			other, _ := b.rebuild(output)
			now = now.With(b.values(other).FromLinesOf(gone))
		}
	}
	return now.Without(old)
}

// countLocalChanges returns how many steps of the run have changed the control node.
func (w *walker) countLocalChanges() int64 {
	if watcher, ok := w.driver.(program.LocalWatcher); ok {
		return watcher.LocalChanges()
	}
	return 0
}

// mayChangeLocalFiles reports whether the step of a task is delegated, is in YAML, or is a script. Unless it
// copies files from a host, the run must have changed the control node: anything else is the user's own edit.
func (w *walker) mayChangeLocalFiles(t *project.Task, sc *scope) bool {
	s := sc.steps[len(sc.steps)-1]
	copies := strings.HasSuffix(t.Module, "fetch") || strings.HasSuffix(t.Module, "synchronize")
	if !copies && s.of != nil && s.of.built != nil && s.of.built.counted == w.countLocalChanges() {
		return false
	}
	if sc.keywords.DelegateTo != nil || s.Kind != program.Task {
		return true
	}
	e, _ := effect.Of(s.Task, "")
	return slices.ContainsFunc(e.Alters, func(r effect.Resource) bool { return r.Kind == effect.Anything })
}

// checkLocalFiles returns an error if the call's typed step is out of date.
func checkLocalFiles(c *call) error {
	code := c.task.Code.(*goStep)
	if code.of == nil || code.of.built == nil || c.ahead != nil {
		return nil
	}
	b := code.of.built
	b.update(c)
	if len(b.stale) == 0 || len(b.stale.FromLinesOf(b.values([]*program.Step{code.Step}))) == 0 {
		return nil
	}
	return errStaleFile
}

var errStaleFile = errors.New("the task is out of date: a local file has changed since the role read it; make the file before the role, or read it in Host.After")

// checkBranch returns an error if a branch that has just been taken would have other work in a new build
// of its role. B may be nil.
func (b *builtSteps) checkBranch(c *call) error {
	if b == nil {
		return nil
	}
	b.update(c)
	if len(b.stale) > 0 {
		return errStaleFile
	}
	return nil
}

// update compares the steps with a new build, once after each change.
func (b *builtSteps) update(c *call) {
	if b.compared == c.localChanges {
		return
	}
	b.compared = c.localChanges
	b.stale = b.difference()
	if len(b.stale) == 0 {
		return
	}
	steady := b.values(b.callAgain()).Within(b.values(b.callAgain()))
	for range stepid.Confirmations(c.ctx) {
		b.stale = b.stale.Within(b.difference())
		if len(b.stale) == 0 {
			return
		}
	}
	after := b.values(b.callAgain())
	aged := b.stale.FromLinesOf(steady.Without(after)).Without(after) // such as the time since the build
	b.stale = b.stale.Without(aged)
	if b.sampled && len(b.stale.Without(after)) > 0 {
		c.notice(warning.LocalFile.Labelf("%s: this function of After uses a local file as it was before the role changed it", b.branch.step.Caller.Short()))
		b.stale = b.stale.Within(after)
	}
}

func (b *builtSteps) values(steps []*program.Step) stepid.Values {
	var typed []stepid.Step
	for s := range program.Walk(steps...) {
		if s.Kind == program.Task {
			typed = append(typed, stepid.Step{Line: s.Caller.Short(), Content: stepid.Of(s.Task)})
		}
	}
	v := stepid.Values{}
	v.Add(typed, b.role.at)
	return v
}
