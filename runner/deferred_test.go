package runner_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// token is a secret that host a makes.
func (l *lab) token() facts.Fact[sh.Secret] {
	file := sh.Word(l.path("a", "token"))
	return facts.Fact[sh.Secret]{
		Name:  "token",
		Probe: "if [ -e " + file + " ]; then cat " + file + "; else echo none; fi",
		Parse: func(printed string) (sh.Secret, error) {
			if printed == "none\n" {
				return sh.Secret{}, facts.ErrMissing
			}
			return sh.NewSecret(strings.TrimSpace(printed)), nil
		},
	}
}

// joining has host a make a token if it has none, and the others use it.
func (l *lab) joining(p *recipes.Play) error {
	hosts := p.Inventory.Hosts()
	p.Stage("first", hosts[:1], recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(made{Path: l.path("a", "token"), Word: "hunter22"})
		return nil
	}))
	p.Stage("join", hosts[1:], recipes.RoleFunc(func(h *recipes.Host) error {
		facts.Use(h, l.token(), hosts[0], "join with the token of a", func(token sh.Secret) (tasks.Task, error) {
			return cell{Path: l.path(h.Name, "joined"), Want: token.Reveal()}, nil
		})
		h.Do(cell{Path: l.path(h.Name, "last"), Want: "1"})
		return nil
	}))
	return nil
}

// made is a toy task: a file that must be there, whatever it holds.
type made struct{ Path, Word string }

func (m made) String() string { return "made" }
func (m made) Probe() sh.Script {
	return "if [ -e " + sh.Word(m.Path) + " ]; then echo there; else echo absent; fi"
}
func (m made) Plan(got string) (c tasks.Change, err error) {
	c.Differ("file", strings.TrimSpace(got), "there", "echo "+sh.Word(m.Word)+" >"+sh.Word(m.Path))
	return c, nil
}

func (l *lab) runRecipe(check bool, build recipe) (*record, map[string][2]int, error) {
	rec := &record{}
	sum, err := l.play(l.t.Context(), check, runner.Options{Reporter: rec}, build)
	changed := map[string][2]int{}
	for name, c := range sum.Hosts {
		changed[name] = [2]int{c.OK, c.Changed}
	}
	return rec, changed, err
}

// In check mode, a value that another host would produce is missing, so its user waits instead of
// failing or guessing.
func TestCheckWaitsForAValueThatIsNotThereYet(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b", "c")
	before := l.tree()
	rec, _, err := l.runRecipe(true, l.joining)
	if err != nil || l.tree() != before {
		t.Fatalf("%v, tree changed: %v", err, l.tree() != before)
	}
	e := rec.find("join with the token of a")
	if e.Result != "waiting" || !errors.Is(e.Err, facts.ErrMissing) {
		t.Errorf("%+v", e)
	}
	if got := rec.results(); strings.Count(got, "=planned") != 3 || strings.Count(got, "=waiting") != 2 {
		t.Error(got)
	}
}

func TestValueOfOneHostIsUsedOnOthers(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b", "c")
	rec, _, err := l.runRecipe(false, l.joining)
	if err != nil || l.read("b", "joined") != "hunter22\n" || l.read("c", "joined") != "hunter22\n" {
		t.Fatalf("%v %s", err, l.read("b", "joined"))
	}
	if e := rec.find("join with the token of a"); e.Result != "changed" || e.Steps[0].Want != "(secret)" {
		t.Errorf("%+v", e)
	}
	if _, got, err := l.runRecipe(false, l.joining); err != nil || got["a"] != [2]int{1, 0} || got["b"] != [2]int{2, 0} || got["c"] != [2]int{2, 0} {
		t.Errorf("second run: %v %v", err, got)
	}
	if rec, _, err := l.runRecipe(true, l.joining); err != nil || strings.Contains(rec.results(), "waiting") {
		t.Errorf("check: %v %s", err, rec.results())
	}
}

// A value that was gathered at the start would be stale by the time it is used.
func TestDeferredTaskReadsTheCurrentValue(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	if _, _, err := l.runRecipe(false, l.joining); err != nil {
		t.Fatal(err)
	}
	l.write("a", "token", "another1\n")
	rec, _, err := l.runRecipe(true, l.joining)
	if e := rec.find("join with the token of a"); err != nil || e.Result != "planned" {
		t.Errorf("%v %+v", err, e)
	}
	_, got, err := l.runRecipe(false, l.joining)
	if err != nil || got["b"] != [2]int{1, 1} || l.read("b", "joined") != "another1\n" {
		t.Errorf("%v %v %s", err, got, l.read("b", "joined"))
	}
}

func TestValueThatMayChangeIsNotTrustedInCheck(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	if _, _, err := l.runRecipe(false, l.joining); err != nil {
		t.Fatal(err)
	}
	more := func(p *recipes.Play) error {
		p.Stage("zero", p.Inventory.Hosts()[:1], recipes.RoleFunc(func(h *recipes.Host) error {
			h.Do(cell{Path: l.path("a", "other"), Want: "1"})
			return nil
		}))
		return l.joining(p)
	}
	rec, _, err := l.runRecipe(true, more)
	e := rec.find("join with the token of a")
	if err != nil || e.Result != "waiting" || !strings.Contains(e.Err.Error(), "output from a, which has pending changes") {
		t.Errorf("%v %+v", err, e)
	}
}

func TestMissingValueFailsInApply(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	for _, check := range []bool{false, true} {
		rec, _, err := l.runRecipe(check, func(p *recipes.Play) error {
			hosts := p.Inventory.Hosts()
			p.Stage("join", hosts[1:], recipes.RoleFunc(func(h *recipes.Host) error {
				facts.Use(h, l.token(), hosts[0], "join", func(token sh.Secret) (tasks.Task, error) {
					return cell{Path: l.path(h.Name, "joined"), Want: token.Reveal()}, nil
				})
				return nil
			}))
			return nil
		})
		var te *runner.TaskError
		if !errors.As(err, &te) || te.Task != "join" || !errors.Is(err, facts.ErrMissing) || rec.find("join").Result != "failed" {
			t.Errorf("check %v: %v", check, err)
		}
	}
}

func TestValueOfALostHost(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	rec := &record{}
	_, err := l.apply(t.Context(), runner.Options{Dialers: via(holes{"a": true}), Reporter: rec}, l.joining)
	e := rec.find("join with the token of a")
	if err == nil || e.Result != "failed" || e.Err.Error() != "asking a: it failed earlier" {
		t.Errorf("%v %+v", err, e)
	}
	limited := runner.Options{Dialers: via(holes{"a": true}), Limit: "b"}
	if _, err := l.apply(t.Context(), limited, l.joining); err == nil || !strings.Contains(err.Error(), "asking a: it is outside the limit") {
		t.Error(err)
	}
}

func TestValueOfAHostAtWork(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b", "c")
	l.write("a", "token", "hunter22\n")
	_, got, err := l.runRecipe(false, func(p *recipes.Play) error {
		hosts := p.Inventory.Hosts()
		p.Stage("all", hosts, recipes.RoleFunc(func(h *recipes.Host) error {
			for _, name := range []string{"x", "y"} {
				h.Do(cell{Path: l.path(h.Name, name), Want: "1"})
				facts.Use(h, l.token(), hosts[0], "use "+name, func(token sh.Secret) (tasks.Task, error) {
					return cell{Path: l.path(h.Name, "of "+name), Want: token.Reveal()}, nil
				})
			}
			return nil
		}))
		return nil
	})
	if err != nil || got["a"] != [2]int{0, 4} || got["b"] != [2]int{0, 4} || got["c"] != [2]int{0, 4} {
		t.Errorf("%v %v", err, got)
	}
}

func TestLateTaskIsATaskOfItsHost(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	l.write("a", "token", "hunter22\n")
	for want, task := range map[string]tasks.Task{
		"returned no task":                 nil,
		"must not return a delegated task": recipes.Delegated{Host: l.host[1], Task: cell{Path: l.path("b", "x"), Want: "1"}},
		"a deferred task":                  recipes.Deferred{Name: "later"},
	} {
		_, _, err := l.runRecipe(false, func(p *recipes.Play) error {
			p.Stage("s", p.Inventory.Hosts()[:1], recipes.RoleFunc(func(h *recipes.Host) error {
				facts.Use(h, l.token(), h.Host, "use", func(sh.Secret) (tasks.Task, error) { return task, nil })
				return nil
			}))
			return nil
		})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: %v", task, err)
		}
	}
}

func TestLateTaskOwesItsHandlers(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "token", "hunter22\n")
	build := func(p *recipes.Play) error {
		p.Stage("s", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			restart := h.Handler("restart", action{Name: "restart", Log: l.path("a", "log")})
			facts.Use(h, l.token(), h.Host, "use", func(token sh.Secret) (tasks.Task, error) {
				return cell{Path: l.path("a", "x"), Want: token.Reveal()}, nil
			}, restart)
			return nil
		}))
		return nil
	}
	if _, got, err := l.runRecipe(false, build); err != nil || got["a"] != [2]int{0, 2} || l.read("a", "log") != "restart\n" {
		t.Errorf("%v %v %s", err, got, l.read("a", "log"))
	}
}

// copying has a host copy one of its files to another, as they are when it gets there.
func (l *lab) copying(h *recipes.Host, from, to string) {
	content := facts.Fact[string]{
		Name:  from,
		Probe: sh.Cmd("cat", l.path(h.Name, from)),
		Parse: func(printed string) (string, error) { return strings.TrimSpace(printed), nil },
	}
	facts.Use(h, content, h.Host, "copy to "+to, func(word string) (tasks.Task, error) { return l.word(h.Name, to, word), nil })
}

func TestDeferredTaskSeesTheEarlierWorkOfItsHost(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		first func(*lab, *recipes.Host)
		isNew bool // the first task creates the file
	}{
		"a deferred task":            {first: func(l *lab, h *recipes.Host) { l.copying(h, "source", "first") }},
		"a deferred task's new file": {first: func(l *lab, h *recipes.Host) { l.copying(h, "source", "first") }, isNew: true},
		"a task in a rolling update": {first: func(l *lab, h *recipes.Host) {
			h.RollingUpdate(&recipes.Rolling{Name: "web"})
			h.Do(l.word("a", "first", "new"))
		}},
		"the hook of a rolling update": {first: func(l *lab, h *recipes.Host) {
			h.RollingUpdate(&recipes.Rolling{Name: "web", Before: []tasks.Task{l.word("a", "first", "new")}})
			h.Do(l.word("a", "other", "x"))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t, "a")
			l.write("a", "source", "new\n")
			l.write("a", "second", "old\n")
			l.write("a", "third", "old\n")
			if !c.isNew {
				l.write("a", "first", "old\n")
			}
			site := func(p *recipes.Play) error {
				return p.On("a", asRole(func(h *recipes.Host) {
					c.first(l, h)
					l.copying(h, "first", "second")
					l.copying(h, "second", "third")
				}))
			}
			rec, _, err := l.runRecipe(true, site)
			if got := rec.find("copy to third").Result; err != nil || got != "waiting" {
				t.Errorf("the check has the last task as %s: %v", got, err)
			}
			_, _, err = l.runRecipe(false, site)
			if got := l.read("a", "third"); err != nil || got != "new\n" {
				t.Errorf("the last task has written %q: %v", got, err)
			}
			_, counts, err := l.runRecipe(false, site)
			if err != nil || counts["a"][1] != 0 {
				t.Errorf("second run: %v %v", counts, err)
			}
		})
	}
}

// asking returns a deferred task that notes each of its queries, and passes the answer to build.
func (l *lab) asking(name string, from inventory.Host, source sh.Script, build func(string) tasks.Task) recipes.Deferred {
	return recipes.Deferred{
		Name: name, From: []inventory.Host{from}, Source: "echo >>" + sh.Word(l.path("a", "queries")) + "; " + source,
		Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
			if answers[0].Err != nil {
				return recipes.Resolved{}, answers[0].Err
			}
			return recipes.Resolved{Task: build(answers[0].Printed)}, nil
		},
	}
}

func TestSeriesOfDeferredChangesAsksALinearNumberOfTimes(t *testing.T) {
	t.Parallel()
	const count = 12
	l := newLab(t, "a")
	l.write("a", "0", "word\n")
	_, _, err := l.runRecipe(false, func(p *recipes.Play) error {
		return p.On("a", asRole(func(h *recipes.Host) {
			for i := range count {
				source := sh.Cmd("cat", l.path("a", fmt.Sprint(i))) + " || true"
				h.Do(l.asking(fmt.Sprint("copy ", i), h.Host, source, func(text string) tasks.Task {
					return l.word("a", fmt.Sprint(i+1), strings.Fields(text)[0]) // it panics for an early answer
				}))
			}
		}))
	})
	queries := len(l.read("a", "queries"))
	if err != nil || l.read("a", fmt.Sprint(count)) != "word\n" || queries > 3*count {
		t.Errorf("%d queries: %v", queries, err)
	}
}

func TestDeferredTaskThatAsksWhatItsDrainStops(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "up", "v1\n")
	up := l.path("a", "up")
	site := recipe(func(p *recipes.Play) error {
		return p.On("a", asRole(func(h *recipes.Host) {
			h.RollingUpdate(&recipes.Rolling{
				Name: "web", Before: []tasks.Task{file.Absent{Path: up}}, After: []tasks.Task{l.word("a", "up", "v2")},
			})
			h.Do(l.asking("note the version", h.Host, sh.Cmd("cat", up), func(text string) tasks.Task {
				return l.word("a", "version", strings.TrimSpace(text))
			}))
		}))
	})
	result, err := l.client(runner.Options{}).Apply(t.Context(), site)
	got := l.read("a", "version") + l.read("a", "up")
	if err != nil || got != "v1\nv2\n" || !strings.Contains(fmt.Sprint(result.Warnings), "uses the answers from before") {
		t.Errorf("%q with the warnings %q: %v", got, result.Warnings, err)
	}
}

func TestDeferredTaskMayRefuseWhatItFindsAfterItsDrain(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "members", "3\n")
	l.write("a", "version", "1\n")
	_, _, err := l.runRecipe(false, func(p *recipes.Play) error {
		return p.On("a", asRole(func(h *recipes.Host) {
			h.RollingUpdate(&recipes.Rolling{
				Name: "db", Before: []tasks.Task{l.word("a", "members", "1")}, After: []tasks.Task{l.word("a", "members", "3")},
			})
			h.Do(recipes.Deferred{
				Name: "upgrade", From: []inventory.Host{h.Host}, Source: sh.Cmd("cat", l.path("a", "members")),
				Make: func(answers []recipes.Answer) (recipes.Resolved, error) {
					if answers[0].Printed != "3\n" {
						return recipes.Resolved{}, errors.New("no quorum")
					}
					return recipes.Resolved{Task: l.word("a", "version", "2")}, nil
				},
			})
		}))
	})
	if version := l.read("a", "version"); err == nil || !strings.Contains(err.Error(), "no quorum") || version != "1\n" {
		t.Errorf("version %q: %v", version, err)
	}
}

func TestDeferredTaskSeesWhatAnEarlierScriptDoesToAnotherMachine(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	l.write("b", "members", "b\n")
	members := sh.Word(l.path("b", "members"))
	server := l.host[1]
	server.Connection.Kind = inventory.SSH // only to count as another machine; the run connects as its inventory says
	_, _, err := l.runRecipe(false, func(p *recipes.Play) error {
		return p.On("a", asRole(func(h *recipes.Host) {
			h.Do(l.asking("join", server, "true", func(string) tasks.Task {
				return command.Run{Name: "join", Script: "echo a >" + members}
			}))
			h.Do(l.asking("list", server, "cat "+members, func(text string) tasks.Task {
				return l.word("a", "members", strings.TrimSpace(text))
			}))
		}))
	})
	if got := l.read("a", "members"); err != nil || got != "a\n" {
		t.Errorf("%q: %v", got, err)
	}
}

// Host b is in sync when the update begins, and only has the gate of an earlier run pending.
func TestResumedHostIsDrainedForAnAnswerThatHasChanged(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a", "b")
	l.write("a", "version", "1\n")
	site := func(p *recipes.Play) error {
		return p.On("all", asRole(func(h *recipes.Host) {
			gate := sh.Cmd("test", "-e", l.path("a", "healthy"))
			if h.Name == "a" {
				gate += " && echo 2 >" + sh.Word(l.path("a", "version"))
				h.Do(l.word("a", "conf", "x"))
			} else {
				h.Do(l.asking("copy", l.host[0], sh.Cmd("cat", l.path("a", "version")), func(text string) tasks.Task {
					return l.word("b", "version", strings.TrimSpace(text))
				}))
			}
			h.RollingUpdate(&recipes.Rolling{
				Name:   "web",
				Before: []tasks.Task{l.appending(h.Name, "drain", "true")},
				Gate:   []tasks.Task{command.Run{Name: "gate", Script: gate}},
			})
		}))
	}
	for _, host := range []string{"b", "a"} {
		_, err := l.apply(t.Context(), runner.Options{Limit: host}, site)
		if err == nil {
			t.Fatalf("the gate of %s has passed", host)
		}
	}
	l.write("a", "healthy", "")
	_, err := l.apply(t.Context(), runner.Options{}, site)
	drains := strings.Count(l.read("b", "log"), "drain")
	if got := l.read("b", "version"); err != nil || got != "2\n" || drains != 2 {
		t.Errorf("version %q after %d drains: %v", got, drains, err)
	}
}
