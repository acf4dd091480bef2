package interp

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// A Go role reads local files when a host reaches it, and one of its own steps may then change them. So
// its code runs again after such a step, and a later step fails if it would be built differently now.

// builtSteps is what the code of a role, or a function of Host.After, has added.
type builtSteps struct {
	steps []*program.Step
	again func() []*program.Step // returns nil if the code fails, as when the role has removed a file
	role  *builtRole

	counted  int64 // see [walker.countLocalChanges]; as of the build
	compared int   // [walker.localChanges] as of stale
	stale    stepid.Values
}

// builtRole is one use of a role on one host.
type builtRole struct {
	at      time.Time
	changes int            // [walker.localChanges] at that time
	again   func() *GoWork // may return nil
	taken   []takenBranch
}

// takenBranch is a call of a function of Host.After.
type takenBranch struct {
	step    *program.Step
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
	again := func() []*program.Step { return role.rebuild(nil) }
	return &builtSteps{steps: steps, again: again, role: role, counted: c.countLocalChanges(), compared: c.localChanges}
}

// watchBranch is like watchRole. The function may hold a file that the role has read, or read one itself.
func (c *call) watchBranch(code *goStep, r program.Result, steps []*program.Step) *builtSteps {
	if c.ahead != nil || code.of.built == nil {
		return nil
	}
	role, a := code.of.built.role, c.quietArrival()
	role.taken = append(role.taken, takenBranch{code.Step, r, a})
	taken := role.taken
	again := func() []*program.Step {
		if steps := role.rebuild(taken); steps != nil {
			return steps
		}
		e, _ := code.of.work.Expand(code.Branch, r, a) // it has no steps after an error
		return e.Steps
	}
	return &builtSteps{steps: steps, again: again, role: role, counted: c.countLocalChanges(), compared: role.changes}
}

// rebuild runs the role's code and then its branches, since one may set a variable for another. It returns
// the steps of the last, or nil if one fails or is missing.
func (r *builtRole) rebuild(taken []takenBranch) []*program.Step {
	work := r.again()
	if work == nil {
		return nil
	}
	var open []*program.Step
	steps := work.Steps
	for _, b := range taken {
		open = append(slices.Collect(program.Walk(steps...)), open...)
		step := counterpart(b.step, open)
		if step == nil {
			return nil
		}
		e, err := work.Expand(step.Branch, b.result, b.arrival)
		if err != nil {
			return nil
		}
		steps = e.Steps
	}
	return steps
}

// counterpart finds a branch among the steps of another build, or returns nil. Its position only decides between namesakes.
func counterpart(branch *program.Step, among []*program.Step) *program.Step {
	var alike []*program.Step
	for _, s := range among {
		if s.Branch == nil || s.Caller != branch.Caller || s.Title != branch.Title {
			continue
		}
		if s.ID == branch.ID {
			return s
		}
		alike = append(alike, s)
	}
	if len(alike) != 1 {
		return nil
	}
	return alike[0]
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
	old := b.values(b.steps)
	difference := func() stepid.Values { return b.values(b.again()).Without(old) }
	b.stale = difference()
	if len(b.stale) == 0 {
		return
	}
	for range stepid.Confirmations(c.ctx) {
		b.stale = b.stale.Within(difference())
		if len(b.stale) == 0 {
			return
		}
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
