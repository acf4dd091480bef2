package converge_test

import (
	"cmp"
	"errors"
	"time"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type steps = []*program.Step

// setting is the kind of resource that the tasks of the tests manage.
const setting effect.Kind = "setting"

// task gives a setting a value. Without a setting, it is a script that always runs. The setting's
// value "missing" cannot be planned from.
type task struct {
	title, setting, want string
	secret               string
	housekeeping         bool

	adjust  []func(*tasks.Change) `definition:"-"`
	effects *effect.Effects       `definition:"-"` // nil for the usual ones

	// For [playbook]:
	uncertain bool // the lookahead is not sure that the flow reaches it
	root      bool
}

func (t *task) String() string     { return t.title }
func (t *task) Probe() sh.Script   { return sh.Script(t.setting) }
func (t *task) Housekeeping() bool { return t.housekeeping }

func (t *task) Secrets() []sh.Secret {
	if t.secret == "" {
		return nil
	}
	return []sh.Secret{sh.NewSecret(t.secret)}
}

func (t *task) Plan(got string) (c tasks.Change, err error) {
	if t.setting == "" {
		c = tasks.Change{Always: true, Steps: []tasks.Step{{Field: "command", Want: t.title, Op: tasks.Run, Do: "run"}}}
	} else {
		c.Differ("value", got, t.want, "set")
	}
	for _, adjust := range t.adjust {
		adjust(&c)
	}
	switch got {
	case "missing":
		err = errors.New("something is missing")
	case "hopeless":
		err = &tasks.FinalError{Err: errors.New("it is hopeless")}
	case "panic":
		panic("a bug")
	}
	return c, err
}

func (t *task) Effects(string) effect.Effects {
	switch {
	case t.effects != nil:
		return *t.effects
	case t.setting == "":
		return effect.Effects{Alters: effect.Anything.All()}
	}
	return effect.WithModel(only(t.setting), t)
}

// only returns the effects of a task that concerns nothing but one setting.
func only(name string) effect.Effects {
	return effect.With(effect.Manages(setting.Of(name)), effect.Confined|effect.Isolated)
}

func (t *task) Predict(got string, s effect.State) (string, error) {
	value, _, err := s.Value(setting.Of(t.setting)[0])
	return cmp.Or(value, got), err
}

func (t *task) Apply(_ string, s effect.State) error {
	s.SetValue(setting.Of(t.setting)[0], t.want)
	return nil
}

type option = func(*program.Step)

func newStep(title string, s program.Step, options []option) *program.Step {
	s.ID = title
	s.Title = title
	for _, apply := range options {
		apply(&s)
	}
	return &s
}

// differs is a task that has to change the setting of that name from "old" to "new".
func differs(name string, options ...option) *program.Step {
	return newStep(name, program.Step{Task: &task{title: name, setting: name, want: "new"}}, options)
}

// inSync is a task that wants its setting to be "old".
func inSync(name string, options ...option) *program.Step {
	return newStep(name, program.Step{Task: &task{title: name, setting: name, want: "old"}}, options)
}

// script is work that always runs, and has no probe.
func script(name string, options ...option) *program.Step {
	return newStep(name, program.Step{Task: &task{title: name}, Chains: true}, options)
}

func marker(name string) program.Marker {
	return program.Marker{Name: name, Action: command.Action{Script: "restart"}}
}

func handlerOf(title string, m program.Marker, options ...option) *program.Step {
	return newStep(title, program.Step{Kind: program.Handler, Task: m, Marker: &m}, options)
}

func handler(name string, options ...option) *program.Step {
	return handlerOf(name, marker(name), options...)
}

func barrier(title string) *program.Step {
	return newStep(title, program.Step{Kind: program.Barrier}, nil)
}

func block(b program.Block) *program.Step {
	return newStep("block", program.Step{Kind: program.Try, Block: &b}, nil)
}

// branch is the work that depends on the result of a [named] step.
func branch(of string, expand func(program.Result) (program.Expansion, error)) *program.Step {
	return newStep("branch", program.Step{Kind: program.After, Branch: &program.Branch{Of: of, OfTitle: of, KeepsNothing: true, Expand: expand}}, nil)
}

// keeping makes a branch one whose function may keep its result.
func keeping(branch *program.Step) *program.Step {
	branch.Branch.KeepsNothing = false
	return branch
}

// ifChanged is a branch with one of two steps.
func ifChanged(of string, then, otherwise *program.Step) *program.Step {
	return branch(of, func(r program.Result) (program.Expansion, error) {
		if r.Changed {
			return program.Expansion{Steps: steps{then}}, nil
		}
		return program.Expansion{Steps: steps{otherwise}}, nil
	})
}

func taskOf(s *program.Step) *task { return s.Task.(*task) }

func named(s *program.Step)        { s.Name = s.Title }
func ignored(s *program.Step)      { s.IgnoreFailure = true }
func hidden(s *program.Step)       { s.Hidden = true }
func harmless(s *program.Step)     { s.Harmless = true }
func dryRun(s *program.Step)       { s.DryRun = true }
func housekeeping(s *program.Step) { taskOf(s).housekeeping = true }

// unmodeled keeps a check from predicting the task's probe and its result.
func unmodeled(s *program.Step) { declares(only(taskOf(s).setting))(s) }

func tries(n int) option               { return func(s *program.Step) { s.Attempts = n } }
func manages(name string) option       { return func(s *program.Step) { taskOf(s).setting = name } }
func wants(value string) option        { return func(s *program.Step) { taskOf(s).want = value } }
func hasSecret(text string) option     { return func(s *program.Step) { taskOf(s).secret = text } }
func declares(e effect.Effects) option { return func(s *program.Step) { taskOf(s).effects = &e } }
func delegatedTo(host string) option {
	return func(s *program.Step) { s.On = &inventory.Host{Name: host} }
}
func notifies(name string) option { return marks(marker(name)) }

func marks(m program.Marker) option {
	return func(s *program.Step) { s.Notify = append(s.Notify, m) }
}

// conditional has a task run only after the change of one that [triggers] it. Its marker is called "if".
func conditional(s *program.Step) {
	s.If = handlerOf("if", program.ConditionMarker(s.Title))
	s.If.ID = s.ID
}

func triggers(title string) option { return marks(program.ConditionMarker(title)) }

// plans adjusts each plan of a task.
func plans(adjust func(*tasks.Change)) option {
	return func(s *program.Step) { taskOf(s).adjust = append(taskOf(s).adjust, adjust) }
}

// withStep adjusts the step of each plan that has one.
func withStep(adjust func(*tasks.Step)) option {
	return plans(func(c *tasks.Change) {
		if !c.Empty() {
			adjust(&c.Steps[0])
		}
	})
}

func finds(text string) option { return plans(func(c *tasks.Change) { c.Found = text }) }

func reboots(s *program.Step)    { plans(func(c *tasks.Change) { c.Reboots = time.Minute })(s) }
func waits(s *program.Step)      { plans(func(c *tasks.Change) { c.Waits = true })(s) }
func expectsOld(s *program.Step) { plans(func(c *tasks.Change) { c.Expected = "old" })(s) }
func tentative(s *program.Step)  { plans(func(c *tasks.Change) { c.Tentative = "it is absent" })(s) }
func uploads(s *program.Step)    { withStep(func(s *tasks.Step) { s.Upload = &tasks.Upload{} })(s) }
func previewed(s *program.Step)  { withStep(func(s *tasks.Step) { s.Preview = "preview" })(s) }
func hasContent(s *program.Step) { withStep(func(s *tasks.Step) { s.Field = "content" })(s) }

// judged lets the output of a script decide whether it counts as a change; see [changesNothing].
func judged(s *program.Step) {
	withStep(func(s *tasks.Step) { s.Do = uncounted.Unless("run", "test") })(s)
}

func changesNothing(a *action) { a.Stdout = "hrun: nothing has changed\n" }

// writes makes the change one that a series can write.
func writes(path string) option {
	return func(s *program.Step) {
		plans(func(c *tasks.Change) {
			if !c.Empty() {
				c.Write = &tasks.Write{Path: path, Probe: s.Task.Probe(), Steps: c.Steps}
			}
		})(s)
	}
}
