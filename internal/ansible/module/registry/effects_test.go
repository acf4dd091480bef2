package registry

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks"
)

// undeclared lists the modules whose outcome may depend on other hosts, so that they have to wait
// for a change on any.
var undeclared = []string{"uri", "wait_for"}

// withoutTasks lists the modules that have no task of their own.
var withoutTasks = []string{"template", "wait_for_connection"}

// TestEveryTaskDeclaresItsEffects calls each module with a fixed series of arbitrary arguments.
func TestEveryTaskDeclaresItsEffects(t *testing.T) {
	for _, m := range Modules() {
		if slices.Contains(undeclared, m.Names[0]) || slices.Contains(withoutTasks, m.Names[0]) {
			continue
		}
		random, complete := rand.New(rand.NewPCG(1, 2)), map[string]bool{}
		for round := 0; round < 300 || len(complete) == 0 && round < 20000; round++ {
			args, err := m.Bind(arbitrary(m, random))
			if err != nil {
				continue
			}
			_, _ = m.Run(&module.Call{Host: auditor{args: args, complete: complete}, Args: args})
		}
		for name, ok := range complete {
			if !ok {
				t.Errorf("%s uses the task %s, which declares nothing", m.Names[0], name)
			}
		}
		if len(complete) == 0 {
			t.Errorf("the arguments never lead %s to a task", m.Names[0])
		}
	}
}

// arbitrary returns arguments that are often valid.
func arbitrary(m module.Module, random *rand.Rand) *jinja.Dict {
	examples := map[string][]any{
		"repo": {"deb http://a b c"}, "use": {"apt", "dnf"}, "url": {"http://a"}, "key": {"a ssh-ed25519 AAAA"}, "control": {"required"},
	}
	given, share := &jinja.Dict{}, random.Float64()
	for _, p := range m.Params {
		values, ok := examples[p.Name]
		switch {
		case p.Choices != nil:
			values = jinja.FromGo(p.Choices).([]any)
		case p.Type == module.Boolean:
			values = []any{true, false}
		case p.Type == module.Integer:
			values = []any{"1"}
		case p.Type == module.Mapping:
			values = []any{&jinja.Dict{}}
		case !ok:
			values = []any{true, false, "1", "1", "/a", "a"}
		}
		if p.Name != module.Background && (p.Required || random.Float64() < share) {
			given.Set(p.Name, values[random.IntN(len(values))])
		}
	}
	return given
}

// auditor is a host that notes, by their types, whether all tasks declare their effects.
type auditor struct {
	offline
	args     *module.Args
	complete map[string]bool
}

func (a auditor) DoLocal(all ...tasks.Task) (module.Outcome, error) { return a.Do(all...) }

func (a auditor) Do(all ...tasks.Task) (module.Outcome, error) {
	for _, task := range all {
		if v, ok := task.(interface{ Validate() error }); a.args.Err() != nil || ok && v.Validate() != nil {
			break
		}
		outputs := []string{""}
		if s, ok := task.(tasks.Sampler); ok {
			before, after := s.Sample()
			outputs = append(outputs, before, after)
		}
		for _, got := range outputs {
			_, ok := effect.Of(task, got)
			name := fmt.Sprintf("%T", task)
			earlier, seen := a.complete[name]
			a.complete[name] = ok && (earlier || !seen)
		}
	}
	return module.Outcome{}, errOffline
}

// offline is a host on which nothing runs.
type offline struct{ module.Host }

var errOffline = errors.New("offline")

func (offline) Do(...tasks.Task) (module.Outcome, error)      { return module.Outcome{}, errOffline }
func (offline) DoLocal(...tasks.Task) (module.Outcome, error) { return module.Outcome{}, errOffline }
func (offline) Reconnect(time.Duration) error                 { return errOffline }
func (offline) Sleep(time.Duration) error                     { return errOffline }
func (offline) Find(_, name string) (string, error)           { return "/nonexistent/" + name, nil }
func (offline) Read(string) ([]byte, bool, error)             { return nil, true, nil }
func (offline) Render(string, map[string]any) (string, error) { return "", nil }
func (offline) Var(string) (any, bool, error)                 { return nil, false, nil }
func (offline) Conceal(string)                                {}
func (offline) Warn(string)                                   {}
