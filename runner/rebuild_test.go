package runner_test

import (
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// counter stands for a short random value that never repeats.
func counter(n int) func() string {
	return func() string {
		n++
		return fmt.Sprint(n)
	}
}

func TestValueThatDiffersInEachBuild(t *testing.T) {
	t.Parallel()
	now := func() string { return fmt.Sprint(time.Now().UnixNano()) }
	precise := func() string { return time.Now().Format(time.RFC3339Nano) }
	same := func(value string) string { return "app-" + value }
	fixed := func(string) string { return "fixed" }
	for name, c := range map[string]struct {
		value        func() string
		title, later func(value string) string
		refused      bool
	}{
		"time in one stage":   {now, fixed, fixed, false},
		"random in one stage": {rand.Text, fixed, fixed, false},
		"two times":           {now, fixed, func(string) string { return time.Now().Format(time.RFC3339Nano) }, false},
		"shared time":         {now, fixed, same, true},
		"hash of a random":    {rand.Text, fixed, func(v string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(v))) }, true},
		"bcrypt of a random": {rand.Text, fixed, func(v string) string {
			return string(recipes.Must(bcrypt.GenerateFromPassword([]byte(v), bcrypt.MinCost)))
		}, true},
		"two times of one format": {precise, fixed, func(string) string { return precise() }, false},
		"shared random":           {rand.Text, fixed, same, true},
		"two randoms":             {rand.Text, fixed, func(string) string { return rand.Text() }, false},
		"shared short value":      {counter(100), fixed, same, true},
		"short values that meet":  {counter(100), fixed, func(string) string { return "101 102 103 104" }, false},
		"time in the title":       {now, same, fixed, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t, "a")
			rec, _, err := l.recorded(false, func(p *recipes.Play) error {
				value := c.value()
				var step recipes.Step
				p.Stage("first", l.host, asRole(func(h *recipes.Host) {
					for _, item := range []string{"one", "two"} {
						step = h.Task(command.Run{Name: c.title(value), Script: sh.Lines(sh.Cmd(":", value), sh.Cmd("printf", item))})
					}
				}))
				r, known := p.Result(step)
				if known {
					p.Stage("second", l.host, asRole(func(h *recipes.Host) { h.Do(l.word("a", r.Stdout, c.later(value))) }))
				}
				return nil
			})
			if name == "two randoms" && !strings.Contains(fmt.Sprint(rec.warnings()), "cannot tell") {
				t.Errorf("warnings: %q", rec.warnings())
			}
			_, missing := os.Stat(l.path("a", "two"))
			if (err != nil) != c.refused || (missing != nil) != c.refused || err != nil && !strings.Contains(err.Error(), "rebuild_test.go:") {
				t.Errorf("error %v; the second stage: %v", err, missing)
			}
		})
	}
}

func TestPlanNamesTheLineThatUsesTheClock(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	build := everywhere(func(h *recipes.Host) { h.Do(l.word("a", "stamp", time.Now().Format(time.RFC3339))) })
	saved, result, err := recipes.Must(l.client(runner.Options{}).Prepare(t.Context(), build)).Plan(t.Context())
	if err != nil || !strings.Contains(fmt.Sprint(result.Warnings), "rebuild_test.go:") {
		t.Errorf("error %v, warnings %q", err, result.Warnings)
	}
	err = l.applyPlan(saved, build)
	if !errors.As(err, new(*plan.StaleError)) || !strings.Contains(err.Error(), "rebuild_test.go:") {
		t.Errorf("applying it: %v", err)
	}
}

func TestPanicInARoleHasItsOwnFrames(t *testing.T) {
	t.Parallel()
	_, _, err := newLab(t, "a").recorded(true, everywhere(func(h *recipes.Host) { h.Debug("%v", h.Work[1]) }))
	panicked, ok := errors.AsType[*runner.PanicError](err)
	if !ok {
		t.Fatal(err)
	}
	own := program.RecipeFrames(panicked.Stack)
	if !strings.Contains(own, "rebuild_test.go:") || 2*strings.Count(own, "_test.go:") != strings.Count(own, "\n") {
		t.Errorf("the frames are:\n%s", own)
	}
}

// The migration of bob has failed, in a release that numbered the markers.
func TestNumberedMarkerIsFoundInAnotherOrder(t *testing.T) {
	l := newLab(t, "a")
	t.Setenv("SAMPLE", l.path("a", ""))
	l.write("a", "ann", "")
	l.write("a", "bob", "")
	err := os.CopyFS(filepath.Join(l.dir, "state-a/owed"), os.DirFS("testdata/numbered/owed"))
	if err != nil {
		t.Fatal(err)
	}
	l.viaFile(runner.Options{}, func(p *recipes.Play) error { return p.On("all", migrations("true", "bob", "ann")) })
	l.expectText(l.read("a", "log"), "bob\n")
	l.expectNothingPending()
}

func TestPlanWithoutOrderAndRepeatsApplies(t *testing.T) {
	l := newLab(t, "a")
	t.Setenv("SAMPLE", l.path("a", ""))
	saved := recipes.Must(plan.Read("testdata/numbered/plan.json"))
	err := l.applyPlan(saved, func(p *recipes.Play) error { return p.On("all", migrations("true", "ann", "bob")) })
	if err != nil {
		t.Fatal(err)
	}
	l.expectText(l.read("a", "log"), "ann\nbob\n")
}

// migrations is the recipe of testdata/numbered. Its host keeps its files in $SAMPLE.
func migrations(check sh.Script, names ...string) recipes.RoleFunc {
	return func(h *recipes.Host) error {
		healthy := wait.Until{Name: "healthy", Holds: "true", Within: time.Minute}
		h.Do(healthy)
		for _, name := range names {
			file := `"${SAMPLE:?}"/` + sh.Word(name)
			made := h.Task(command.Command{Name: "create " + name, Script: "touch " + file, Unless: "test -e " + file})
			h.Task(command.Run{Name: "migrate", Script: "n=" + sh.Word(name) + "; " + check + ` && echo $n >>"${SAMPLE:?}"/log`}).IfChanged(made)
		}
		h.Do(healthy)
		return nil
	}
}

func TestRandomValueAfterADeferredTaskIsRefused(t *testing.T) {
	t.Parallel()
	for refused, draw := range map[bool]func() string{true: rand.Text, false: func() string { return "fixed" }} {
		l := newLab(t, "a")
		_, _, err := l.recorded(false, func(p *recipes.Play) error {
			write := l.word("a", "token", draw())
			resolve := func([]recipes.Answer) (recipes.Resolved, error) { return recipes.Resolved{Task: write}, nil }
			var step recipes.Step
			p.Stage("first", l.host, asRole(func(h *recipes.Host) {
				step = h.Task(recipes.Deferred{Name: "token", From: l.host, Source: "true", Make: resolve})
			}))
			if _, known := p.Result(step); known {
				p.Stage("second", l.host, asRole(func(h *recipes.Host) { h.Do(write) }))
			}
			return nil
		})
		if strings.Contains(fmt.Sprint(err), "would use the new ones") != refused || (err != nil) != refused {
			t.Errorf("error: %v", err)
		}
	}
}
