package runner_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

func TestWorkAfterAFactThatARunReadsLaterIsProvisional(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, version      string
		early, provisional bool
		applied            string
	}{
		{"after a change", "0", false, true, "1"},
		{"without a change", "1", false, false, "1"},
		{"asked for at the start", "0", true, false, "0"},
	} {
		l := newLab(t, "a", "b")
		l.write("a", "version", c.version)
		version := lineOf("version", l.path("a", "version"))
		copied := file.Content{Path: l.path("b", "copy")}
		r := func(p *recipes.Play) error {
			if c.early {
				version.On(p, l.host[0])
			}
			var set recipes.Step
			p.Stage("set", l.host[:1], asRole(func(h *recipes.Host) { set = h.Task(file.Content{Path: l.path("a", "version"), Body: "1"}) }))
			if _, known := p.Result(set); !known {
				return nil
			}
			value, known := version.On(p, l.host[0])
			if known {
				p.Stage("copy", l.host[1:], asRole(func(h *recipes.Host) { h.Do(file.Content{Path: copied.Path, Body: value}) }))
			}
			return nil
		}
		rec, _ := l.succeeds(true, r)
		if e := rec.find(copied.String()); e.Result != report.Planned || e.Provisional != c.provisional {
			t.Errorf("%s: %s, provisional %t", c.name, e.Result, e.Provisional)
		}
		l.succeeds(false, r)
		if got := l.read("b", "copy"); got != c.applied {
			t.Errorf("%s: the run has written %q", c.name, got)
		}
	}
}

func TestDeferredChangeIsProvisionalIfItsSourceWillChange(t *testing.T) {
	t.Parallel()
	for present, provisional := range map[string]bool{"old": true, "new": false} {
		l := newLab(t, "a", "b")
		l.write("a", "token", present)
		rec, _ := l.succeeds(true, func(p *recipes.Play) error {
			p.Stage("set", l.host[:1], asRole(func(h *recipes.Host) { h.Do(file.Content{Path: l.path("a", "token"), Body: "new"}) }))
			p.Stage("copy", l.host[1:], asRole(func(h *recipes.Host) {
				facts.Use(h, lineOf("token", l.path("a", "token")), l.host[0], "copy", func(value string) (tasks.Task, error) {
					return file.Content{Path: l.path("b", "token"), Body: value}, nil
				})
			}))
			return nil
		})
		if e := rec.find("copy"); e.Result != report.Planned || e.Provisional != provisional {
			t.Errorf("with the %s token: %s, provisional %t", present, e.Result, e.Provisional)
		}
	}
}
