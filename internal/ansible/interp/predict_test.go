package interp

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
)

// waitingDriver is the driver of a check in which every step waits.
type waitingDriver struct {
	pacer
	altered  []effects.Resource
	warnings []string
}

func (*waitingDriver) Check() bool              { return true }
func (*waitingDriver) ProvisionalCause() string { return "" }
func (s *waitingDriver) Warn(warning string)    { s.warnings = append(s.warnings, warning) }

func (*waitingDriver) Do(*program.Step, program.Lookahead) (program.Outcome, error) {
	return program.Outcome{}, &program.Waiting{Why: errors.New("it depends on an earlier change")}
}

func (s *waitingDriver) DeclareEffects(step *program.Step, _ bool) bool {
	e, _ := effects.Of(step.Task, "")
	s.altered = append(s.altered, e.Alters...)
	return false
}

func TestModuleThatPanicsInACheckMayAlterAnything(t *testing.T) {
	run := newCheckout(t, files{"site.yml": "- {hosts: a1, gather_facts: false, tasks: [ping: ]}"}).run
	first := effects.Path.Of("/first")
	run.modules["ping"] = module.Module{Names: []string{"ping"}, Run: func(c *module.Call) (module.Result, error) {
		if _, err := c.Do(program.Declaration{Alters: first}); err != nil {
			return nil, err
		}
		panic("hunter2")
	}}
	d := &waitingDriver{pacer: pacer{
		host: "a1", batch: &program.Batch{Hosts: []string{"a1"}, Size: 1}, pause: func([]int) bool { return true }, values: map[string][]byte{},
	}}
	if err := run.plays[0].Flow().Run(t.Context(), d); err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(d.altered, effects.Resource{Kind: effects.Undeclared, Name: "ping"}) {
		t.Errorf("the forecast got only %v", d.altered)
	}
	if all := strings.Join(d.warnings, "\n"); !strings.Contains(all, "bug in hrun") || strings.Contains(all, "hunter2") {
		t.Errorf("warnings: %q", d.warnings)
	}
}
