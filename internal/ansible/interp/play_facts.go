package interp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// gathering returns the task that gathers a play's facts.
func gathering(tree *project.Play) *project.Task {
	args := value.Node{Kind: value.Mapping, Place: tree.Place}
	for i, n := range []*value.Node{tree.GatherSubset, tree.GatherTimeout, tree.FactPath} {
		if n != nil {
			args.Pairs = append(args.Pairs, value.Pair(n.Place, [...]string{"gather_subset", "gather_timeout", "fact_path"}[i], *n))
		}
	}
	t := &project.Task{Action: "setup", Module: "setup", Args: []value.Node{args}}
	t.Place = tree.Place
	t.Name = "Gathering Facts"
	t.RunOnce = new(vars.Written(false)) // whatever the play says
	if len(tree.Tags) == 0 {
		t.Tags = []value.Node{{Kind: value.Text, Text: "always"}}
	}
	return t
}

// gathers reports whether the host starts the play by gathering facts.
func (w *walker) gathers() bool {
	return w.gather != nil && !(w.run.options.Settings.SmartGathering && w.state.Gathered())
}

// gathersOtherwise reports whether the call gathers facts with other modules than setup, as for
// a network device. Only ansible-core knows which.
func (c *call) gathersOtherwise() bool {
	if c.task != c.gather && c.task.Module != "gather_facts" {
		return false
	}
	modules := c.run.options.Settings.FactModules
	if listed, defined, _ := c.view.Var("ansible_facts_modules"); defined {
		k := keyword.Evaluator{View: c.view}
		modules = k.Strings(new(vars.Written(listed)))
	}
	system, _, _ := c.view.Var("ansible_network_os")
	return system != nil && system != "" || slices.ContainsFunc(modules, func(name string) bool { return name != "smart" && project.ShortName(name) != "setup" })
}

// first returns the steps that gather a host's facts, if they will run as the shell's user.
func (p *Play) first(host string) []*program.Step {
	w, l, err := p.before(host)
	if err != nil {
		return nil
	}
	return w.firstSteps(p.scope(), l)
}

func (w *walker) firstSteps(sc *scope, l vars.Login) (steps []*program.Step) {
	if !w.gathers() || l.Become && l.BecomeUser != "" {
		return nil
	}
	w = w.fork(func(s *program.Step, _ program.Confidence) (program.Outcome, error) {
		steps = append(steps, s)
		return program.Outcome{}, program.ErrEnough
	})
	sc = sc.below(0).enter(&w.gather.Keywords)
	if c := (&call{walker: w, task: w.gather, scope: sc, view: w.variables(sc, nil)}); !c.gathersOtherwise() {
		_, _ = c.invoke() // the lookahead ends it at its first step
	}
	return steps
}
