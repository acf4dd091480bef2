package interp

import (
	"context"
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
	at    time.Time
	again func() ([]*program.Step, error)

	counted  int64 // see [walker.countLocalChanges]; as of the build
	compared int   // [walker.localChanges] as of stale
	stale    stepid.Values
}

// watchFiles takes a function that builds the steps again. That sees the variables as they are now, and
// no lookup has an effect.
func (c *call) watchFiles(steps []*program.Step, build func(Arrival) ([]*program.Step, error)) *builtSteps {
	if c.ahead != nil || c.check != nil {
		return nil
	}
	layers := c.layers(c.scope, c.locals)
	layers.Ahead = true
	layers.Record = nil
	a := c.arrival(c.scope, layers)
	again := func() ([]*program.Step, error) { return build(a) }
	return &builtSteps{steps: steps, at: time.Now(), counted: c.countLocalChanges(), compared: c.localChanges, again: again}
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
	if b.compared != c.localChanges {
		b.compared = c.localChanges
		b.compare(c.ctx)
	}
	if len(b.stale) == 0 || len(b.stale.FromLinesOf(b.values([]*program.Step{code.Step}))) == 0 {
		return nil
	}
	return errors.New("the task is out of date: a local file has changed since the role read it; make the file before the role, or read it in Host.After")
}

func (b *builtSteps) compare(ctx context.Context) {
	old := b.values(b.steps)
	difference := func() stepid.Values {
		steps, err := b.again()
		if err != nil { // the role may have removed a file
			return nil
		}
		return b.values(steps).Without(old)
	}
	b.stale = difference()
	if len(b.stale) == 0 {
		return
	}
	for range stepid.Confirmations(ctx) {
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
	v.Add(typed, b.at)
	return v
}
