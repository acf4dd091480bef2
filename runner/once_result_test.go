package runner_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// migration runs a command once, and writes its output on all hosts: to "last" from the last
// host's step, and to "own" from each host's own.
func (l *lab) migration(title func(host string) string) recipe {
	return func(p *recipes.Play) error {
		var last recipes.Step
		own := map[string]recipes.Step{}
		p.StageOnce("migrate", l.host, asRole(func(h *recipes.Host) {
			if h.Name == "c" {
				h.Task(command.Run{Name: "prepare", Script: "printf prepared"})
			}
			last = h.Task(command.Run{Name: title(h.Name), Script: sh.Cmd("printf", "by "+h.Name)})
			own[h.Name] = last
		})).Tags = []string{"migrate"}
		p.Stage("own", l.host, asRole(func(h *recipes.Host) {
			h.After(own[h.Name], func(h *recipes.Host, r recipes.Result) error {
				h.Task(l.word(h.Name, "own", fmt.Sprint(r.Stdout, ":", r.Skipped)))
				return nil
			})
		}))
		if r, known := p.Result(last); known {
			p.Stage("last", l.host, asRole(func(h *recipes.Host) { h.Task(l.word(h.Name, "last", fmt.Sprint(r.Stdout, ":", r.Skipped))) }))
		}
		return nil
	}
}

func TestStepOfAOnceStageHasTheResultOfTheHostThatRanIt(t *testing.T) {
	t.Parallel()
	same := func(string) string { return "migrate" }
	for name, c := range map[string]struct {
		options runner.Options
		title   func(string) string
		want    string
		warns   bool
	}{
		"the first host":           {title: same, want: "by a:false"},
		"titles that differ":       {title: func(host string) string { return "migrate " + host }, want: "by a:false"},
		"the first is left out":    {options: runner.Options{Limit: "b,c"}, title: same, want: "by b:false"},
		"the last is left out":     {options: runner.Options{Limit: "a,b"}, title: same, want: "by a:false"},
		"the first is unreachable": {options: runner.Options{Dialers: via(holes{"a": true})}, title: same, want: "by b:false"},
		"the stage is left out": {
			options: runner.Options{Filter: recipes.Filter{SkipTags: []string{"migrate"}}}, title: same, want: ":true", warns: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b", "c")
			result, err := l.client(c.options).Apply(t.Context(), l.migration(c.title))
			if (err != nil) != (c.options.Dialers != nil) {
				t.Error(err)
			}
			l.expectText(l.read("b", "last"), c.want+"\n")
			l.expectText(l.read("b", "own"), c.want+"\n")
			if warns := strings.Contains(fmt.Sprint(result.Warnings), "which this run leaves out"); warns != c.warns {
				t.Errorf("warnings: %q", result.Warnings)
			}
		})
	}
}

func TestCheckWaitsForTheResultOfAOnceStage(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	build := l.migration(func(string) string { return "migrate" })
	rec, sum := l.succeeds(true, build)
	if a, b := sum.Hosts["a"], sum.Hosts["b"]; a.Planned != 1 || a.Waiting == 0 || b.Planned != 0 {
		t.Errorf("%+v: %s", sum.Hosts, rec.results())
	}
	if err := l.applyPlan(l.planned(build), build); err != nil {
		t.Errorf("saved plan: %v", err)
	}
	l.expectText(l.read("b", "last")+l.read("b", "own"), "by a:false\nby a:false\n")
}

func TestResultOutsideTheLimitIsSkippedWithAWarning(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	var got recipes.Result
	first := l.afterResult(l.appending("a", "first", ":"), func(_ *recipes.Play, r recipes.Result) { got = r })
	result, err := l.client(runner.Options{Limit: "b"}).Apply(t.Context(), everywhere(func(*recipes.Host) {}), first)
	if err != nil || !got.Skipped || !strings.Contains(fmt.Sprint(result.Warnings), "empty result for command first") {
		t.Errorf("error %v, result %+v, warnings %q", err, got, result.Warnings)
	}
}

func TestNestedAfterInAOnceStage(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	_, err := l.apply(t.Context(), runner.Options{}, func(p *recipes.Play) error {
		p.StageOnce("once", l.host, asRole(func(h *recipes.Host) {
			h.After(h.Task(l.word(h.Name, "first", "1")), func(h *recipes.Host, _ recipes.Result) error {
				read := h.Task(command.Read{Name: "read", Script: "printf %s " + sh.Word(h.Name)})
				h.After(read, func(h *recipes.Host, r recipes.Result) error {
					h.Do(l.word(h.Name, "second", r.Stdout))
					return nil
				})
				return nil
			})
		}))
		return nil
	})
	if got := l.read("a", "second"); err != nil || got != "a\n" {
		t.Errorf("%q: %v", got, err)
	}
}

func TestNestedAfterNeedsTheResultOfAnEarlierOnceStageFromBuild(t *testing.T) {
	t.Parallel()
	for _, asks := range []bool{false, true} {
		l := newLab(t, "a", "b")
		_, err := l.apply(t.Context(), runner.Options{}, func(p *recipes.Play) error {
			reads := map[string]recipes.Step{}
			p.StageOnce("once", l.host, asRole(func(h *recipes.Host) {
				reads[h.Name] = h.Task(command.Read{Name: "read", Script: "printf x"})
			}))
			if asks {
				if _, known := p.Result(reads["a"]); !known {
					return nil
				}
			}
			return p.On("all", asRole(func(h *recipes.Host) {
				h.After(h.Task(l.word(h.Name, "first", "1")), func(h *recipes.Host, _ recipes.Result) error {
					h.After(reads[h.Name], func(h *recipes.Host, r recipes.Result) error {
						h.Do(l.word(h.Name, "second", r.Stdout))
						return nil
					})
					return nil
				})
			}))
		})
		if asks && (err != nil || l.read("b", "second") != "x\n") || !asks && !strings.Contains(fmt.Sprint(err), "call Play.Result for that step in Build") {
			t.Errorf("Build asks: %t: %v", asks, err)
		}
	}
}
