package converge_test

import (
	"context"
	"slices"
	"strconv"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
)

// flow is a step that calls run with the driver of each host.
func flow(run func(program.Driver) error) *program.Step {
	return newStep("flow", program.Step{Kind: program.Stream, Flow: &program.Flow{
		Run:    func(_ context.Context, d program.Driver) error { return run(d) },
		Roster: func() ([]inventory.Host, error) { return nil, nil },
	}}, nil)
}

// playbook is a flow that treats each step as one task. As with the interpreter, the first round trip
// probes those that are known in advance.
func playbook(work ...*program.Step) *program.Step {
	s := unforeseen(work...)
	s.Flow.First = func(string) steps {
		return slices.DeleteFunc(slices.Clone(work), func(s *program.Step) bool { return !isForeseeable(s) || s.Task.Probe() == "" })
	}
	return s
}

// unforeseen is a playbook of which only the lookahead knows the steps.
func unforeseen(work ...*program.Step) *program.Step {
	return flow(func(d program.Driver) error { return interpret(d, work...) })
}

func isForeseeable(s *program.Step) bool { return s.On == nil && !taskOf(s).root && !s.Probing.Awaits }

// interpret does and reports the steps. Several hosts wait for each other before each one.
func interpret(d program.Driver, work ...*program.Step) error {
	own := make(steps, len(work))
	for i, s := range work {
		own[i] = new(*s)
		own[i].IgnoreFailure = false // that is up to the flow
		own[i].Exclusive = s.On != nil
		o := s.Ordering()
		o.Relookahead = func(speculate program.Speculate) { lookAhead(own[i:], program.Certain, speculate) }
		if len(d.Batch().Hosts) > 1 {
			o.Position = []int{i}
		}
		own[i].SetOrdering(o)
	}
	for i := range own {
		err := doFirst(d, own[i:], work[i].IgnoreFailure)
		if err != nil {
			return err
		}
	}
	return nil
}

func doFirst(d program.Driver, work steps, ignoresFailure bool) error {
	s := work[0]
	if !s.Ordering().Free {
		err := d.Wait(s.Ordering().Position)
		if err != nil {
			return err
		}
	}
	d.Login(account(d.Host(), taskOf(s).root))
	o, err := d.Do(s, func(_ bool, speculate program.Speculate) {
		lookAhead(work[1:], confidenceAfter(s, program.Outcome{}), speculate)
	})
	v := program.Verdict{ID: s.ID, Title: s.Title, Hidden: s.Hidden, Changed: o.Changed && !s.ReadOnly, Rescued: ignoresFailure, Kept: s.Name != ""}
	switch e := err.(type) {
	case nil:
	case *program.Waiting:
		v.Waits = e.Why
	case *program.Failure:
		v.Err = e.Err
	case *program.Refusal:
		v.Err = e.Cause
	default:
		return err
	}
	err = d.Report(v)
	if ignoresFailure {
		return nil
	}
	return err
}

func lookAhead(work steps, how program.Confidence, speculate program.Speculate) {
	for _, s := range work {
		if !isForeseeable(s) {
			return
		}
		if taskOf(s).uncertain {
			how = program.Likely
		}
		o, err := speculate(s, how)
		if err == program.ErrEnough {
			return
		}
		how = min(how, confidenceAfter(s, o))
	}
}

func confidenceAfter(s *program.Step, o program.Outcome) program.Confidence {
	if s.Ordering().Lockstep || s.Ordering().ReadOnlyCommand && !o.Speculated {
		return program.Likely
	}
	return program.Certain
}

func account(host string, root bool) inventory.Host {
	return inventory.Host{Name: host, Connection: inventory.Connection{Become: inventory.Become{Enabled: root}}}
}

// driven returns a run whose only work is a flow.
func driven(run func(*world, program.Driver) error) func(*world) {
	return func(w *world) {
		w.work = steps{flow(func(d program.Driver) error { return run(w, d) })}
		w.stage()
	}
}

func ordered(adjust func(*program.Ordering)) option {
	return func(s *program.Step) {
		o := s.Ordering()
		adjust(&o)
		s.SetOrdering(o)
	}
}

// edits says that the step only writes a file, and that the host can verify that.
func edits(path string, adjustments ...func(*program.Edit)) option {
	e := program.Edit{Path: path, Names: []string{path}, Was: effect.Regular, Size: -1, Status: "*"}
	for _, adjust := range adjustments {
		adjust(&e)
	}
	return func(s *program.Step) {
		s.Chains = true
		ordered(func(o *program.Ordering) { o.Edit = func(string) (program.Edit, bool) { return e, true } })(s)
	}
}

// edit is a task that has to change a file of that name.
func edit(name string, options ...option) *program.Step {
	return differs(name, append([]option{edits("/etc/" + name)}, options...)...)
}

func isDirectory(e *program.Edit)  { e.Directory = true }
func isWide(e *program.Edit)       { e.Wide = true }
func unverifiable(e *program.Edit) { e.Status = "" }

func uncertain(s *program.Step) { taskOf(s).uncertain = true }
func asRoot(s *program.Step)    { taskOf(s).root = true }
func readOnly(s *program.Step)  { s.ReadOnly = true }
func isValue(s *program.Step)   { s.Probing.Value = true }
func outbound(s *program.Step)  { s.Probing.Outbound = true }
func awaits(s *program.Step)    { s.Probing.Awaits = true }
func free(s *program.Step)      { ordered(func(o *program.Ordering) { o.Free = true })(s) }
func lockstep(s *program.Step)  { ordered(func(o *program.Ordering) { o.Lockstep = true })(s) }

func hasSource(path string) option {
	return ordered(func(o *program.Ordering) { o.Sources = []string{path} })
}

// numbered returns n steps whose titles are the prefix and a number from 1.
func numbered(prefix string, n int, step func(string, ...option) *program.Step) (all steps) {
	for i := range n {
		all = append(all, step(prefix+strconv.Itoa(i+1)))
	}
	return all
}
