package runner_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/command"
)

func TestHostsOutsideTheLimitAreOnlyQueried(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b", "c")
	l.write("a", "colour", "red\n")
	l.write("a", "token", "hunter22\n")
	var warnings []string
	d := &counting{Dialer: local.Dialer{}}
	opts := runner.Options{Dialers: via(d), Limit: "b", Reporter: report.Func(func(e report.Event) {
		if e.Kind == report.Warning {
			warnings = append(warnings, e.Warning)
		}
	})}
	_, err := l.apply(t.Context(), opts, func(p *recipes.Play) error {
		colour, _ := lineOf("colour", l.path("a", "colour")).On(p, l.host[0])
		p.Stage("paint", l.host, recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(cell{Path: l.path(h.Name, "painted"), Want: colour})
			return nil
		}))
		p.Stage("record", []inventory.Host{recipes.Scoped(p.Inventory, l.host[2])})
		return l.joining(p)
	})
	if err != nil || l.read("b", "painted") != "red\n" || l.read("b", "joined") != "hunter22\n" {
		t.Fatalf("%v\n%s", err, l.tree())
	}
	if tree := l.tree(); strings.Contains(tree, "a/painted") || d.dials.Load() != 2 {
		t.Errorf("%d dials\n%s", d.dials.Load(), tree)
	}
	if want := "the recipe needs values from hosts outside the limit, and queries them read-only: a"; !slices.Equal(warnings, []string{want, "stage record is skipped: it runs on c, which is outside the limit"}) {
		t.Errorf("warnings: %q", warnings)
	}
}

func TestAnswersSayWhoIsOutsideTheLimit(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b", "c")
	opts := runner.Options{Limit: "!a"}
	_, err := l.apply(t.Context(), opts, func(p *recipes.Play) error {
		p.Stage("ask", l.host[1:2], recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(recipes.Deferred{Name: "excluded", From: l.host, Source: ":", Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
				var excluded string
				for _, a := range answers {
					if a.Excluded {
						excluded += a.Host
					}
				}
				return recipes.Resolved{Task: cell{Path: l.path("b", "excluded"), Want: excluded}}, nil
			}})
			return nil
		}))
		return nil
	})
	if got := l.read("b", "excluded"); err != nil || got != "a\n" {
		t.Errorf("excluded: %q, want a; error: %v", got, err)
	}
}

// envOfHost overwrites one map for each host.
func envOfHost(p *recipes.Play) error {
	env := map[string]string{}
	return p.On("all", asRole(func(h *recipes.Host) {
		env["HOST"] = h.Name
		h.Do(command.Run{Name: "join", Script: "true", Environment: env})
	}))
}

func TestOverwrittenMapOnlyCountsWithinTheLimit(t *testing.T) {
	t.Parallel()
	for limit, refused := range map[string]bool{"a": true, "b": false} {
		_, err := runner.New(clientHosts(t, "a", "b"), runner.Options{Limit: limit}).Check(t.Context(), recipe(envOfHost))
		if (err != nil) != refused {
			t.Errorf("limit %s: %v", limit, err)
		}
	}
}
