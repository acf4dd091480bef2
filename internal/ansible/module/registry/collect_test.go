package registry

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// A check collects the tasks of a call that waits. The module then gets outcomes without probe
// output, and arguments of which parts are unknown.
func TestEveryModuleCanBeCollected(t *testing.T) {
	for _, m := range Modules() {
		random := rand.New(rand.NewPCG(1, 2))
		collected := strings.HasPrefix(m.Names[0], "wait_for") // these begin with a pause, which ends them
		for round := 0; round < 600 || !collected && round < 20000; round++ {
			given := arbitrary(m, random)
			if round%2 == 1 {
				given = withWildcards(given, random)
			}
			args, err := m.Bind(given)
			if err != nil {
				continue
			}
			all, err := m.Collect(withSources{}, args)
			if err != nil {
				t.Errorf("%s with %v: %v", m.Names[0], given, err)
				break
			}
			for _, c := range all {
				collected = true
				effect.Of(c.Task, "") // it must not panic either
			}
		}
		if !collected {
			t.Errorf("the arguments never lead %s to a task", m.Names[0])
		}
	}
}

// withWildcards makes some texts wholly or partly unknown.
func withWildcards(given *jinja.Dict, random *rand.Rand) *jinja.Dict {
	sketched := &jinja.Dict{}
	for name, v := range given.All {
		if text, ok := v.(string); ok && random.IntN(4) == 0 {
			v = text[:random.IntN(len(text)+1)] + effect.Wildcard
		}
		sketched.Set(name, v)
	}
	return sketched
}

// withSources is a host whose control node has every file that a call names.
type withSources struct{ offline }

func (withSources) Find(_, _ string) (string, error) { return "collect_test.go", nil }
