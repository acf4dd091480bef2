package runner_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// A play's warning is masked and reported once, before any work, however often the play is built.
func TestPlayWarns(t *testing.T) {
	t.Parallel()
	for _, check := range []bool{false, true} {
		l := newLab(t, "a", "b")
		l.write("a", "colour", "red\n")
		l.write("b", "colour", "blue\n")
		rec, _, err := l.runRecipe(check, func(p *recipes.Play) error {
			p.Conceal(sh.NewSecret("hunter22"))
			p.Warn("the password is %s", "hunter22")
			p.Warn("the password is %s", "hunter22")
			p.Stage("s", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
				colour, known := lineOf("colour", l.path(h.Name, "colour")).Of(h)
				if !known {
					return nil
				}
				p.Warn("%s is %s", h.Name, colour)
				h.Do(cell{Path: l.path(h.Name, "x"), Want: "1"})
				return nil
			}))
			return nil
		})
		var told []string
		for _, e := range rec.events {
			if e.Kind == report.Warning {
				told = append(told, e.Warning)
			} else {
				told = append(told, string(e.Kind))
			}
		}
		if got := strings.Join(told, "; "); err != nil || got != "the password is (secret); a is red; b is blue; task; task; summary" {
			t.Errorf("check %v: %v: %s", check, err, got)
		}
	}
}

// wary is in sync and sees a danger.
type wary struct{ cell }

func (w wary) Plan(got string) (tasks.Change, error) {
	c, err := w.cell.Plan(got)
	c.Warning = "it is about to rain"
	return c, err
}

// A task's warning is reported once for all hosts, whether or not it changes anything.
func TestTaskWarns(t *testing.T) {
	t.Parallel()
	for _, check := range []bool{false, true} {
		l := newLab(t, "a", "b")
		l.write("a", "x", "1\n")
		rec, _, err := l.runRecipe(check, func(p *recipes.Play) error {
			p.Stage("s", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
				h.Do(wary{cell{Path: l.path(h.Name, "x"), Want: "1"}})
				return nil
			}))
			return nil
		})
		var told []string
		for _, e := range rec.events {
			if e.Kind == report.Warning {
				told = append(told, e.Warning)
			}
		}
		if got := strings.Join(told, "; "); err != nil || got != "it is about to rain" {
			t.Errorf("check %v: %v: %q", check, err, got)
		}
	}
}
