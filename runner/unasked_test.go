package runner_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/runner"
)

func TestFactThatARoleStoresForAHostThatIsLeftOut(t *testing.T) {
	t.Parallel()
	name := facts.Fact[string]{Name: "name", Probe: "printf x", Parse: func(got string) (string, error) { return got, nil }}
	for title, c := range map[string]struct {
		options       runner.Options
		stores, warns bool
	}{
		"a whole run":         {stores: true},
		"a limit":             {options: runner.Options{Limit: "a"}, stores: true, warns: true},
		"a stage":             {options: runner.Options{Filter: recipes.Filter{Stages: []string{"use"}}}, stores: true, warns: true},
		"all stages":          {options: runner.Options{Filter: recipes.Filter{Stages: []string{"collect", "use"}}}, stores: true},
		"a fact for own work": {options: runner.Options{Limit: "a"}},
	} {
		t.Run(title, func(t *testing.T) {
			l := newLab(t, "a", "b")
			result, err := l.client(c.options).Apply(t.Context(), recipe(func(p *recipes.Play) error {
				peers := "peers:"
				collects := func(h *recipes.Host) {
					own, _ := name.Of(h)
					peers += own
				}
				uses := func(h *recipes.Host) {
					if own, known := name.Of(h); known {
						h.Do(l.word(h.Name, "own", own))
					}
				}
				p.Stage("collect", l.host, asRole(map[bool]func(*recipes.Host){true: collects, false: uses}[c.stores]))
				p.Stage("use", l.host[:1], asRole(func(h *recipes.Host) { h.Do(l.word("a", "peers", peers)) }))
				return nil
			}))
			warned := len(result.Warnings) == 1 && strings.Contains(result.Warnings[0], "such as b; if other hosts need it, use Fact.On")
			if err != nil || warned != c.warns || !warned && len(result.Warnings) > 0 {
				t.Errorf("warnings: %q, error: %v", result.Warnings, err)
			}
		})
	}
}
