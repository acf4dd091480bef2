package runner_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// complaints keeps what would fail a test.
type complaints struct {
	testing.TB
	text string
}

func (c *complaints) Fatal(args ...any)                 { c.text += fmt.Sprint(args...) }
func (c *complaints) Fatalf(format string, args ...any) { c.text += fmt.Sprintf(format, args...) }

func TestOnlyOneReadingOfTheClockTiesTwoStages(t *testing.T) {
	const minutes = "2006-01-02 15:04"
	for _, formats := range [][2]string{{time.RFC3339, time.RFC3339}, {"20060102-150405", time.DateTime}, {"150405", "150405"}, {minutes, minutes}, {time.RFC3339, time.Kitchen}} {
		for _, shared := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				got := &complaints{TB: t}
				world := recipestest.Simulate(got, recipestest.Build(t, recipestest.Inventory(t, "[web]\na\n"), recipe(func(p *recipes.Play) error {
					now := time.Now()
					var step recipes.Step
					p.AddError(p.On("web", asRole(func(h *recipes.Host) {
						step = h.Task(command.Run{Name: "first", Script: sh.Cmd(":", now.Format(formats[0]))})
					})))
					if _, known := p.Result(step); !known {
						return nil
					}
					if !shared {
						now = time.Now()
					}
					return p.On("web", asRole(func(h *recipes.Host) { h.Do(command.Run{Name: "second", Script: sh.Cmd(":", now.Format(formats[1]))}) }))
				})))
				world.Then("a", "command first", func() { time.Sleep(100 * time.Second) })
				ran := world.Apply()
				if strings.Contains(got.text, "would use the new ones") != shared || strings.Contains(ran, "second") == shared {
					t.Errorf("%q, shared %t: %s\n%s", formats, shared, got.text, ran)
				}
			})
		}
	}
}
