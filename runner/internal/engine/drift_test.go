package engine_test

import (
	"crypto/rand"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/recipes"
)

func TestValueOfADeferredTaskInALaterBuild(t *testing.T) {
	const shared = "would use the new ones"
	now := func() string { return time.Now().Format(time.RFC3339) }
	same := func(value string) string { return value }
	own := func(string) string { return now() }
	for name, c := range map[string]struct {
		draw          func() string
		inMake, later func(string) string
		inAfter       bool
		refusal       string
	}{
		"seconds":            {now, same, same, false, shared},
		"seconds, in After":  {now, same, same, true, shared},
		"random":             {rand.Text, same, same, false, shared},
		"constant":           {func() string { return "1.2" }, same, same, false, ""},
		"two readings":       {now, same, own, false, ""},
		"a reading in Make":  {now, own, same, false, ""},
		"only in the former": {now, same, func(string) string { return "" }, false, ""},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := newLab(t, func(p *recipes.Play) {
					value := c.draw()
					deferred := recipes.Deferred{Name: "release", From: p.Inventory.Hosts(), Source: "true"}
					deferred.Make = func(answers []recipes.Answer) (recipes.Resolved, error) {
						return recipes.Resolved{Task: script(answers[0].Host, c.inMake(value))}, nil
					}
					var slow recipes.Step
					stage(p, "first", func(h *recipes.Host) {
						slow = h.Task(script("slow", ""))
						if c.inAfter {
							h.After(slow, func(h *recipes.Host, _ recipes.Result) error { h.Do(deferred); return nil })
						} else {
							h.Do(deferred)
						}
					})
					if _, known := p.Result(slow); known {
						stage(p, "second", func(h *recipes.Host) { h.Do(script("use", c.later(value))) })
					}
				})
				l.world.Then("a", "command slow", func() { time.Sleep(100 * time.Second) })
				l.expect(c.refusal)
			})
		})
	}
}
