package interp

import (
	"context"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Invocation is one call of a module by a Go recipe, which has evaluated its arguments. It runs as a
// [Single] that has a play and a frame to itself.
type Invocation struct {
	Action string
	Args   value.Node  // a mapping
	Place  value.Place // in the recipe
	Dir    string      // stands for the playbook's

	Unevaluated value.Node // Args as the recipe has written them

	// For a module that evaluates templates itself; all may be zero.
	Vars       value.Node
	AboveExtra []string // those of Vars that are Go values, and so hide a variable of -e
	Facts      *jinja.Dict

	Become bool
	Late   bool // it is added during the run, and so is not part of the run's digest
}

// invocationResult is the variable that has the result of an [Invocation].
const invocationResult = "hrun_result"

// Tree returns the call as a play of one task.
func (s Invocation) Tree() *project.Play {
	t := &project.Task{Action: s.Action, Module: project.ShortName(s.Action), Args: []value.Node{s.Args}, Register: new(vars.Written(invocationResult))}
	tree := &project.Play{Dir: s.Dir, Tasks: []*project.Task{t}, GatherFacts: new(vars.Written(false)), Strategy: new(vars.Written("free"))}
	t.Place = s.Place
	tree.Place = s.Place
	tree.Name = s.Action
	return tree
}

// Invoke adds a call to the run, as a play that hosts take part in by [Play.Assign].
func (r *Run) Invoke(s Invocation) (*Play, error) {
	name := project.ShortName(s.Action)
	if a := r.actions[name]; a.run != nil && name != "debug" && name != "fail" || strings.HasPrefix(name, "import_") {
		return nil, s.Place.Errorf("%s only makes sense in a playbook; write it in Go, or use playbook.Task", name)
	}
	if len(r.plays) == 0 && s.Late { // the digest starts from the first play
		if _, err := r.Play(&project.Play{Dir: s.Dir}); err != nil {
			return nil, err
		}
	}
	p, err := r.newPlay(s.Tree(), !s.Late)
	if err != nil {
		return nil, err
	}
	p.single = &s
	p.params = []value.Node{s.Vars}
	return p, nil
}

// fingerprint identifies the call and its hosts.
func (p *Play) fingerprint() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.single
	return fmt.Sprintf("%s %s %s %t %s", s.Action, inputs.Fingerprint(s.Args), inputs.Fingerprint(s.Vars), s.Become, stable.Quote(p.assigned))
}

// Call runs the play of [Run.Invoke] as a step of a recipe. See [program.Call].
func (p *Play) Call(ctx context.Context, d program.Driver, host *inventory.Host, around *program.Surroundings) (r program.Result, known bool, err error) {
	t := *p.tree.Tasks[0]
	if title := around.Step.Title; !jinja.IsTemplate(title) {
		t.Name = title
	}
	s := &Single{Written: &Written{Task: &t}, frame: &Frame{play: p, host: host}}
	for _, name := range p.single.AboveExtra {
		n, _ := p.single.Vars.Get(name)
		v, err := p.run.vars.Plain(n) // which conceals the secrets
		if err != nil {
			return r, false, err
		}
		s.Vars.Locals = withLocals(s.Vars.Locals, jinja.DictOf(name, v))
	}
	if output := program.BuildOf(ctx).Simulation.Output; output != nil {
		return s.simulateCall(ctx, d, around, output(d.Host(), around.Step.Title))
	}
	var result any
	err = s.frame.walk(ctx, d, around, s.place(), func(w *walker) error {
		w.changeVars(func(s vars.State) vars.State { return s.WithSet(invocationResult, nil).WithFacts(p.single.Facts) })
		err := s.runOn(w, around.Step)
		result, _ = w.state.Set(invocationResult)
		return err
	})
	whole, ok := result.(*jinja.Dict)
	if !ok {
		return r, false, err
	}
	status, _ := whole.Lookup("rc")
	if status, ok := status.(int64); ok {
		r.Status = int(status)
	}
	skipped, _ := whole.Lookup("skipped")
	text, unknown := jinja.ToJSON(whole)
	r.Skipped = skipped == true
	r.Stdout = text
	return r, unknown == nil, err
}
