package interp

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// Single is one call of a module by a Go recipe, which has evaluated its arguments.
type Single struct {
	Action string
	Args   value.Node  // a mapping
	Place  value.Place // in the recipe
	Dir    string      // stands for the playbook's

	// For a module that evaluates templates itself; both may be zero.
	Vars  value.Node
	Facts *jinja.Dict

	Become bool
	Late   bool // it is added during the run, and so is no part of the run's digest
}

// singleResult is the variable that has the result of a [Single].
const singleResult = "hrun_result"

// Tree returns the call as a play of one task.
func (s Single) Tree() *project.Play {
	t := &project.Task{Action: s.Action, Module: project.ShortName(s.Action), Args: []value.Node{s.Args}, Register: new(vars.Written(singleResult))}
	tree := &project.Play{Dir: s.Dir, Tasks: []*project.Task{t}, GatherFacts: new(vars.Written(false)), Strategy: new(vars.Written("free"))}
	t.Place, tree.Place, tree.Name = s.Place, s.Place, s.Action
	return tree
}

// Single adds a call to the run, as a play that hosts take part in by [Play.Assign].
func (r *Run) Single(s Single) (*Play, error) {
	name := project.ShortName(s.Action)
	if a := r.actions[name]; a.run != nil && name != "debug" && name != "fail" || strings.HasPrefix(name, "import_") {
		return nil, s.Place.Errorf("%s only makes sense in a playbook; write it in Go", name)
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
	p.single, p.params = &s, []value.Node{s.Vars}
	return p, nil
}

// fingerprint identifies the call and its hosts.
func (p *Play) fingerprint() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.single
	return fmt.Sprintf("%s %s %s %t %q", s.Action, fingerprint(s.Args), fingerprint(s.Vars), s.Become, p.assigned)
}

// Call runs the play of [Run.Single] as a step of a recipe. See [program.Call].
func (p *Play) Call(ctx context.Context, d program.Driver, s *program.Step) (r program.Result, known bool, err error) {
	t, sc := p.withOptions(s)
	var result any
	err = p.walk(ctx, d, func(w *walker) error {
		w.startShell(p.scope())
		w.affect(func(s vars.State) vars.State { return s.WithSet(singleResult, nil).WithFacts(p.single.Facts) })
		err := w.task(t, sc)
		result, _ = w.state.Set(singleResult)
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
	r.Skipped, r.Stdout = skipped == true, text
	return r, unknown == nil, err
}

// withOptions returns the task with the keywords that stand for a step's options, and its scope.
func (p *Play) withOptions(s *program.Step) (*project.Task, *scope) {
	t, sc := *p.tree.Tasks[0], p.scope()
	sc.position = nil
	for part := range strings.SplitSeq(s.ID, ".") {
		n, _ := strconv.Atoi(part)
		sc.position = append(sc.position, n)
	}
	if !jinja.IsTemplate(s.Title) {
		t.Name = s.Title
	}
	if s.Timeout > 0 {
		t.Timeout = new(vars.Written(int64(math.Ceil(s.Timeout.Seconds()))))
	}
	if s.Attempts > 1 {
		t.Retries, t.Delay = new(vars.Written(s.Attempts-1)), new(vars.Written(1))
		if s.Delay > 0 {
			t.Delay = new(vars.Written(s.Delay.Seconds()))
		}
	}
	if s.On != nil {
		t.DelegateTo = new(vars.Written(s.On.Name))
	} else if p.single.Become {
		t.Become = new(vars.Written(true))
	}
	if s.User != "" { // a keyword would lose against the inventory
		sc.params = append(slices.Clip(sc.params), vars.Written(jinja.DictOf("ansible_become", true, "ansible_become_user", s.User)))
	}
	return &t, sc
}
