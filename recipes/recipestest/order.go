package recipestest

import (
	"cmp"
	"slices"
	"strconv"
	"unique"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/firstrun"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// order finds the tasks that come before what they need.
type order struct {
	machines  map[string]*firstrun.Machine // by host
	addresses map[string]*firstrun.Machine // the same, since several hosts may be one

	unknown bool // all hosts may have any account and path by now
}

// controlNode is its key in [order.addresses].
const controlNode = ""

func newOrder() order {
	return order{machines: map[string]*firstrun.Machine{}, addresses: map[string]*firstrun.Machine{}}
}

// addHosts takes note of the hosts of a stage, of which it may know some.
func (o *order) addHosts(stage *recipes.Stage) {
	for _, h := range stage.Creates {
		o.addHost(h).AssumeAnything() // its image or its first boot may bring anything
	}
	for _, h := range stage.Hosts {
		o.addHost(h.Host)
	}
}

func (o *order) addHost(h inventory.Host) *firstrun.Machine {
	c := h.Connection
	address := cmp.Or(c.Address, h.Name) + " " + strconv.Itoa(c.Port)
	if c.Kind == inventory.Local {
		address = controlNode
	}
	if o.addresses[address] == nil {
		o.addresses[address] = firstrun.New(c.User, c.Become.User)
	}
	o.machines[h.Name] = o.addresses[address]
	return o.addresses[address]
}

// assume notes that a task may have run on a host before the world began. Nil stands for any task.
func (o *order) assume(host string, task tasks.Task) {
	if o.machines[host] != nil {
		o.machines[host].Assume(task)
	}
}

// turn is the outcomes that a host has had in a row.
type turn struct {
	host     string
	outcomes []unique.Handle[outcome] // a large fleet has many that are equal
}

// outcome is what [order.follow] needs of a task's event.
type outcome struct {
	stage, id, title string
	result           report.Result
	created          bool
}

// withOutcome adds that of a task's event to a run.
func withOutcome(run []turn, e report.Event) []turn {
	if len(run) == 0 || run[len(run)-1].host != e.Host {
		run = append(run, turn{host: e.Host})
	}
	created := slices.ContainsFunc(e.Steps, func(step report.Step) bool { return step.Op == tasks.Create })
	last := &run[len(run)-1]
	last.outcomes = append(last.outcomes, unique.Make(outcome{e.Stage, e.ID, e.Task, e.Result, created}))
	return run
}

// follow returns an error for the first task of a run that has created something too late. It is called
// after the run, so that the two do not need their memory at the same time.
func (o *order) follow(play *recipes.Play, run []turn) error {
	steps := listedSteps(play)
	for _, t := range run {
		for _, handle := range t.outcomes {
			out := handle.Value()
			err := o.note(steps[stepKey{out.stage, t.host, out.id, out.title}], out)
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (o *order) note(s listedStep, out outcome) error {
	switch {
	case out.result == report.Skipped:
		return nil
	case s.conditional && out.result == report.OK:
		o.noteIdleRemoval(s)
		return nil
	case s.Step == nil: // the run has added it, and may have delegated it
		o.unknown = true
		return nil
	}
	m, local := o.machines[s.Host], o.addresses[controlNode]
	if o.unknown || local != nil && local.MayHaveAnything() { // a script there may have set up the others
		m.AssumeAnything()
	}
	if out.result != report.Changed {
		m.Unchanged(s.Step)
		return nil
	}
	return m.Changed(s.Step, out.created)
}

// noteIdleRemoval takes a conditional step without work. If it removes a path, it may only have missed what is there.
func (o *order) noteIdleRemoval(s listedStep) {
	removal, isRemoval := byValue(s.Task).(file.Absent)
	if isRemoval {
		o.machines[s.Host].Unchanged(&firstrun.Step{Task: removal})
	}
}

// stepKey has a step's stage, host, ID and title.
type stepKey [4]string

type listedStep struct {
	*firstrun.Step
	conditional bool // it only runs if it is pending
}

// listedSteps returns the steps of a play, except for flows, of which only the run knows what they do and where.
func listedSteps(play *recipes.Play) map[stepKey]listedStep {
	steps := map[stepKey]listedStep{}
	for _, stage := range play.Stages {
		for _, seg := range program.Unwrap(stage.Handle()) {
			for host, part := range seg.Parts {
				rescued := rescuedSteps(part)
				for s := range stepsOf(part) {
					if s.Flow != nil {
						continue
					}
					step := &firstrun.Step{
						Task: s.Task, Title: s.Title, Host: hostOf(host, s), User: s.User, Caller: s.Caller, MayFail: s.IgnoreFailure || rescued[s],
					}
					steps[stepKey{stage.Name, host, s.ID, s.Title}] = listedStep{step, s.Marker != nil || s.If != nil}
				}
			}
		}
	}
	return steps
}

// rescuedSteps returns those after whose failure a block lets the host go on.
func rescuedSteps(part *program.Part) map[*program.Step]bool {
	rescued := map[*program.Step]bool{}
	for s := range stepsOf(part) {
		if s.Block != nil && s.Block.Recovers {
			for inner := range program.Walk(s.Block.Body...) {
				rescued[inner] = true
			}
		}
	}
	return rescued
}
