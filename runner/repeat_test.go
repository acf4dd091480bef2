package runner_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// undeclared hides from the build that its task is a script.
type undeclared struct{ tasks.Task }

func TestDoRepeatsAStateButNoScript(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	rec, _ := l.succeeds(false, everywhere(func(h *recipes.Host) {
		all := []tasks.Task{l.word("a", "service", "running"), l.appending("a", "one", "true"), undeclared{l.appending("a", "two", "true")}}
		h.Do(all...)
		h.Do(l.appending("a", "stop", sh.Cmd("rm", l.path("a", "service"))))
		h.Do(all...)
	}))
	l.expectText(l.read("a", "log")+l.read("a", "service"), "one\ntwo\nstop\nrunning\n")
	warnings := strings.Join(rec.warnings(), "")
	if !strings.Contains(warnings, "command two is due at a later call") {
		t.Errorf("warnings: %q", warnings)
	}
}

// starting returns a script that starts the service of host a, unless that is running.
func (l *lab) starting() command.Command {
	service := l.path("a", "service")
	return command.Command{Name: "start", Script: l.appending("a", "start", sh.Cmd("touch", service)).Script, Unless: sh.Cmd("test", "-e", service)}
}

func TestDoRunsAGuardedScriptAtMostOnce(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		running, stops, delegated bool
		calls                     int
		log                       string
		warns                     bool
	}{
		"never due":              {running: true, calls: 2, log: "work"},
		"due at first":           {calls: 2, log: "start work"},
		"due later":              {running: true, stops: true, calls: 2, log: "work start"},
		"due twice":              {stops: true, calls: 2, log: "start work", warns: true},
		"due later, and again":   {running: true, stops: true, calls: 3, log: "work start work", warns: true},
		"delegated, due later":   {running: true, stops: true, delegated: true, calls: 2, log: "work", warns: true},
		"delegated, due at once": {delegated: true, calls: 2, log: "start work"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t, "a", "b")
			if c.running {
				l.write("a", "service", "")
			}
			var start tasks.Task = l.starting()
			if c.delegated {
				start = recipes.Delegated{Host: l.host[1], Task: start}
			}
			work := l.appending("a", "work", "true")
			if c.stops {
				work = l.appending("a", "work", sh.Cmd("rm", l.path("a", "service")))
			}
			r := func(p *recipes.Play) error {
				return p.On("a", asRole(func(h *recipes.Host) {
					h.Do(start)
					for range c.calls - 1 {
						h.Task(work)
						h.Do(start)
					}
				}))
			}
			checked, _ := l.succeeds(true, r)
			l.expectText(strings.Join(checked.warnings(), ""), "")

			applied, _ := l.succeeds(false, r)
			l.expectText(strings.Join(strings.Fields(l.read("a", "log")), " "), c.log)
			warnings := strings.Join(applied.warnings(), "")
			if strings.Contains(warnings, "does not run there") != c.warns {
				t.Errorf("warnings: %q", warnings)
			}
		})
	}
}

func TestPlanWithARepeatedScriptApplies(t *testing.T) {
	t.Parallel()
	for running, want := range map[bool]string{true: "stop\nstart\n", false: "start\nstop\n"} {
		l := newLab(t, "a")
		if running {
			l.write("a", "service", "")
		}
		l.viaFile(runner.Options{}, everywhere(func(h *recipes.Host) {
			h.Do(l.starting(), l.appending("a", "stop", sh.Cmd("rm", l.path("a", "service"))), l.starting())
		}))
		l.expectText(l.read("a", "log"), want)
	}
}

func TestRepeatedScriptDoesNotFollowOneFromAfter(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "service", "")
	stop := l.appending("a", "stop", sh.Cmd("rm", l.path("a", "service")))
	l.succeeds(false, everywhere(func(h *recipes.Host) {
		h.Do(l.starting())
		h.After(h.Task(stop), func(h *recipes.Host, _ recipes.Result) error {
			h.Do(l.starting(), stop)
			return nil
		})
		h.Do(l.starting())
	}))
	l.expectText(l.read("a", "log"), "stop\nstart\nstop\n")
}

func TestRepeatedGuardThatFailsOnlyWarns(t *testing.T) {
	t.Parallel()
	for _, removed := range []string{"build", "status"} {
		l := newLab(t, "a")
		l.write("a", "status", "")
		start := l.starting()
		start.Directory = l.path("a", "build")
		start.Unless = sh.Cmd("test", "-e", l.path("a", "status")) + " || exit 2\n" + start.Unless
		rec, _ := l.succeeds(false, everywhere(func(h *recipes.Host) {
			h.Do(file.Directory{Path: start.Directory}, start)
			h.Do(l.appending("a", "clean", sh.Cmd("rm", "-r", l.path("a", removed))))
			h.Do(start, l.appending("a", "last", "true"))
		}))
		l.expectText(l.read("a", "log"), "start\nclean\nlast\n")
		warnings := strings.Join(rec.warnings(), "")
		if !strings.Contains(warnings, "command start cannot be tested again") {
			t.Errorf("without %s: warnings: %q", removed, warnings)
		}
	}
}

func TestScriptThatAnEarlierTaskMakesNeedlessRunsAtItsRepeat(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	service := l.path("a", "service")
	l.succeeds(false, everywhere(func(h *recipes.Host) {
		h.Do(file.Content{Path: service}, l.starting(), l.appending("a", "stop", sh.Cmd("rm", service)), l.starting())
	}))
	l.expectText(l.read("a", "log"), "stop\nstart\n")
}

func TestDoRunsAGuardedProgramAtMostOnce(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		running, removes bool
		log, checked     string
		warns            bool
	}{
		"due at first": {log: "start", checked: "planned ok waiting"},
		"due later":    {running: true, removes: true, log: "start", checked: "ok planned waiting"},
		"due twice":    {removes: true, log: "start", checked: "planned waiting waiting", warns: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t, "a")
			if c.running {
				l.write("a", "service", "")
			}
			start := command.Exec{Shell: "/bin/sh", Line: string(l.starting().Script), Creates: l.path("a", "service")}
			between := file.Absent{Path: l.path("a", "other")}
			if c.removes {
				between.Path = start.Creates
			}
			r := everywhere(func(h *recipes.Host) { h.Do(start, between, start) })
			checked, _ := l.succeeds(true, r)
			l.expectText(outcomes(checked), c.checked)

			applied, _ := l.succeeds(false, r)
			l.expectText(strings.TrimSpace(l.read("a", "log")), c.log)
			warnings := strings.Join(applied.warnings(), "")
			if strings.Contains(warnings, "does not run there") != c.warns {
				t.Errorf("warnings: %q", warnings)
			}
		})
	}
}

// outcomes returns the results of a run without the names of its tasks.
func outcomes(rec *record) string {
	return strings.Join(regexp.MustCompile(`\b(ok|planned|waiting|changed)\b`).FindAllString(rec.results(), -1), " ")
}

func TestDoMakesAnEditThatNeverSettlesAtMostOnce(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		first, checked, applied string
		warns                   bool
	}{
		{first: "ab", checked: "planned planned ok", applied: "changed changed ok", warns: true},
		{first: "b", checked: "ok planned planned", applied: "ok changed changed"},
	} {
		l := newLab(t, "a")
		l.write("a", "text", c.first+"\n")
		double := file.EditText{Path: l.path("a", "text"), Match: "a", With: "aa"}
		r := everywhere(func(h *recipes.Host) {
			h.Do(double, file.Content{Path: double.Path, Body: "a\n"}, double)
		})
		checked, _ := l.succeeds(true, r)
		l.expectText(outcomes(checked), c.checked)

		applied, _ := l.succeeds(false, r)
		l.expectText(outcomes(applied), c.applied)
		warnings := strings.Join(applied.warnings(), "")
		if strings.Contains(warnings, "does not run there") != c.warns {
			t.Errorf("from %s: warnings: %q", c.first, warnings)
		}
	}
}

// unverified is a state whose change is not verified, like that of service.Service.
type unverified struct{ Path string }

func (u unverified) String() string        { return "unverified" }
func (u unverified) Probe() sh.Script      { return sh.Cmd("test", "-e", u.Path) + " || echo absent" }
func (u unverified) Sample() (_, _ string) { return "absent\n", "" }
func (u unverified) Effects(string) tasks.Effects {
	return tasks.Effects{Reads: tasks.Path.Of(u.Path), Alters: tasks.Path.Of(u.Path)}
}

func (u unverified) Plan(got string) (tasks.Change, error) {
	if got == "" {
		return tasks.Change{}, nil
	}
	return tasks.Change{Always: true, Steps: []tasks.Step{{Op: tasks.Run, Field: "state", Want: "present", Do: sh.Cmd("touch", u.Path)}}}, nil
}

// Its probe cannot tell a state that was undone from one that never lasts, as that of a one-shot service.
func TestDoMakesAChangeThatIsNotVerifiedAtMostOnce(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		present       bool
		removed, want string
		warns         bool
	}{
		{false, "other", "changed changed ok", false},
		{false, "state", "changed changed ok", true},
		{true, "state", "ok changed changed", false},
	} {
		l := newLab(t, "a")
		l.write("a", "other", "")
		if c.present {
			l.write("a", "state", "")
		}
		state := unverified{l.path("a", "state")}
		applied, _ := l.succeeds(false, everywhere(func(h *recipes.Host) { h.Do(state, file.Absent{Path: l.path("a", c.removed)}, state) }))
		l.expectText(outcomes(applied), c.want)
		if warnings := strings.Join(applied.warnings(), ""); strings.Contains(warnings, "does not run there") != c.warns {
			t.Errorf("%+v: warnings: %q", c, warnings)
		}
	}
}
