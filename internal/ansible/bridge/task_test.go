package bridge

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/plugins"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks"
)

// idleHost answers each script with the empty result of a module.
type idleHost struct{ module.Host }

func (idleHost) Do(...tasks.Task) (o module.Outcome, _ error) {
	o.Stdout = "{}\x00\n0"
	return o, nil
}

// emptyScope has no variables.
type emptyScope struct{ Scope }

func (emptyScope) Variable([]string) (any, bool, error) { return nil, false, nil }
func (emptyScope) Names([]string) ([]string, error)     { return nil, nil }
func (emptyScope) SearchPath() []string                 { return []string{"/"} }
func (emptyScope) Warn(string)                          {}

func TestOnlyAnActionPluginGetsANewWorker(t *testing.T) {
	testenv.NeedPrograms(t, "ansible-playbook")
	t.Setenv("ANSIBLE_HOME", t.TempDir())
	b := New(plugins.New(t.Context(), nil, nil), "", t.Cleanup)
	run := func(name string) error {
		task := Task{Name: name, Arguments: &jinja.Dict{}, Target: Target{Name: "a", Implicit: true}}
		_, err := b.Run(t.Context(), task, idleHost{}, emptyScope{})
		return err
	}
	err := run("ping")
	first := slices.Clone(b.idle[forModules])
	if err != nil || len(first) != 1 {
		t.Fatalf("%d workers are idle, and the error is %v", len(first), err)
	}
	// A worker that runs an action plugin, such as debug, ends with it.
	for _, name := range []string{"stat", "debug", "ansible.builtin.slurp", "missing", "debug", "stat"} {
		err := run(name)
		if (err != nil) != (name == "missing") || !slices.Equal(b.idle[forModules], first) {
			t.Fatalf("after %s, the idle workers are %v, want %v; the error is %v", name, b.idle[forModules], first, err)
		}
	}
}
