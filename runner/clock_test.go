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

// twoStages simulates two scripts, of which the first takes 100 s, and the second comes from a later build.
func twoStages(t *testing.T, first func() string, second func() string) (ran, complaint string) {
	got := &complaints{TB: t}
	world := recipestest.Simulate(got, recipestest.Build(t, recipestest.Inventory(t, "[web]\na\n"), recipe(func(p *recipes.Play) error {
		var step recipes.Step
		p.AddError(p.On("web", asRole(func(h *recipes.Host) { step = h.Task(command.Run{Name: "first", Script: sh.Cmd(":", first())}) })))
		if _, known := p.Result(step); !known {
			return nil
		}
		return p.On("web", asRole(func(h *recipes.Host) { h.Do(command.Run{Name: "second", Script: sh.Cmd(":", second())}) }))
	})))
	world.Then("a", "command first", func() { time.Sleep(100 * time.Second) })
	ran = world.Apply()
	return ran, got.text
}

func TestOnlyOneReadingOfTheClockTiesTwoStages(t *testing.T) {
	const minutes = "2006-01-02 15:04"
	for _, formats := range [][2]string{{time.RFC3339, time.RFC3339}, {"20060102-150405", time.DateTime}, {"150405", "150405"}, {minutes, minutes}, {time.RFC3339, time.Kitchen}} {
		for _, shared := range []bool{false, true} {
			for _, buildTime := range []time.Duration{0, 600 * time.Millisecond, 1700 * time.Millisecond} {
				if shared && buildTime > 0 && formats[0] != formats[1] { // that may only get a warning
					continue
				}
				synctest.Test(t, func(t *testing.T) {
					var now time.Time
					ran, complaint := twoStages(t, func() string {
						time.Sleep(buildTime)
						now = time.Now()
						return now.Format(formats[0])
					}, func() string {
						if !shared {
							now = time.Now()
						}
						return now.Format(formats[1])
					})
					if strings.Contains(complaint, "would use the new ones") != shared || strings.Contains(ran, "second") == shared {
						t.Errorf("%q, shared %t, builds of %s: %s\n%s", formats, shared, buildTime, complaint, ran)
					}
				})
			}
		}
	}
}

func TestTimeOfAnotherHourIsNoReadingOfTheClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		later := start.Add(100 * time.Second)
		hour := "03"
		if later.Hour() == 3 {
			hour = "04"
		}
		_, complaint := twoStages(t, func() string { return time.Now().Format(time.RFC3339) }, func() string { return "OnCalendar=" + hour + later.Format(":04") })
		if waited := time.Since(later); complaint != "" || waited > 2*time.Second {
			t.Errorf("waited for %s: %s", waited, complaint)
		}
	})
}

func TestHarmlessDifferenceTakesFewBuilds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		builds := 0
		ran, complaint := twoStages(t, counter(100), func() string {
			builds++
			return "fixed"
		})
		if !strings.Contains(ran, "second") || builds > 10 {
			t.Errorf("%d builds: %s\n%s", builds, complaint, ran)
		}
	})
}
