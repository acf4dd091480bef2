package runner_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// deployment is a recipe whose migration has several causes, and whose restart also has a place before them.
// A setting's name says what its change makes due: "unit" and "conf" the restart, "schema" the migration, and "code" both.
type deployment struct {
	handler   string   // "Go", "timed" or "YAML"
	early     string   // the restart's first place: "stage", "flush" or "flush in YAML"
	uses      bool     // a task after that place may need the service
	migration string   // with IfChanged: "task", "ignored", "call" or "delegated"; or "handler" or "handler in YAML"
	cause     string   // "plain", "in After" or "after a result"
	change    string   // the tasks of the settings: "Go", "call", "delegated" or "delegated call"
	extra     string   // a further place: "flush before" or "flush after" the causes, or an "earlier script"
	byPlan    bool     // the last run applies a saved plan
	settings  []string // those that follow the first place, in their order
}

// attempt is one run of a [deployment].
type attempt struct {
	edits  string // the settings that get a new value
	broken string // the step that fails, if the run gets there
}

func restarts(setting string) bool { return !strings.HasPrefix(setting, "schema") }
func migrates(setting string) bool { return setting != "unit" && setting != "conf" }

// recipe gives each setting its version. Changes, migrations and restarts log themselves.
func (r deployment) recipe(l *lab, versions map[string]int) recipe {
	s := service{l: l}
	restart := func(h *recipes.Host) *recipes.Handler {
		if r.handler == "timed" {
			return h.Handler("restart", timedRestart{l.path("a", "log"), l.path("a", "started")})
		}
		return upgrade{service: s, handler: r.handler}.restart(h)
	}
	gate := func(h *recipes.Host, name string) recipes.Step {
		return h.Task(command.Read{Name: name, Script: "! " + sh.Cmd("grep", "-qsx", name, l.path("a", "broken"))})
	}
	set := func(h *recipes.Host, name string) recipes.Step {
		c := cell{Path: l.path("a", name), Want: fmt.Sprint(versions[name])}
		c.Do = s.step(name, c.remedy())
		done := c.Path + c.Want
		call := fmt.Sprintf("name: %s, shell: %q, args: {creates: %q}", name, s.step(name, sh.Cmd("touch", done)), done)
		switch r.change {
		case "call":
			return playbook.Task(h, "{"+call+"}")
		case "delegated call":
			return playbook.Task(h, "{"+call+", delegate_to: delegate}")
		case "delegated":
			return h.Task(c).On(l.host[1])
		}
		return h.Task(c)
	}
	change := func(h *recipes.Host, script, restart *recipes.Handler) {
		var causes []recipes.Step
		for _, name := range r.settings {
			step := set(h, name)
			if migrates(name) {
				causes = append(causes, step)
			}
			if migrates(name) && script != nil {
				step.Notify(script)
			}
			if restarts(name) {
				step.Notify(restart)
			}
		}
		gate(h, "between")
		migrate := command.Run{Name: "migrate", Script: s.step("migrate", "true")}
		switch r.migration {
		case "task":
			h.Task(migrate).IfChanged(causes...)
		case "ignored":
			migrate.Script += " || ! echo migrate >>" + sh.Word(l.path("a", "log")) // an ignored failure completes it too
			h.Task(migrate).IfChanged(causes...).IgnoreFailure()
		case "delegated":
			h.Task(migrate).On(l.host[1]).IfChanged(causes...)
		case "call":
			playbook.Task(h, fmt.Sprintf("{name: migrate, shell: %q}", migrate.Script)).IfChanged(causes...)
		}
	}
	scriptOf := func(h *recipes.Host) *recipes.Handler {
		switch r.migration {
		case "handler":
			return h.Handler("migrate", command.Action{Script: s.step("migrate", "true")})
		case "handler in YAML":
			return playbook.Handler(h, fmt.Sprintf("{name: migrate, shell: %q}", s.step("migrate", "true")))
		}
		return nil
	}
	configure := asRole(func(h *recipes.Host) {
		script := scriptOf(h)
		last := restart(h)
		if r.extra == "flush before" {
			playbook.Task(h, "meta: flush_handlers")
		}
		gate(h, "before")
		if r.cause == "in After" {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error { change(h, script, last); return nil })
		} else {
			change(h, script, last)
		}
		if r.extra == "flush after" {
			playbook.Task(h, "meta: flush_handlers")
		}
		gate(h, "after")
	})
	return func(p *recipes.Play) error {
		var version recipes.Step
		install := asRole(func(h *recipes.Host) {
			set(h, "unit").Notify(restart(h))
			version = gate(h, "install")
			switch r.early {
			case "flush":
				h.Flush()
			case "flush in YAML":
				playbook.Task(h, "meta: flush_handlers")
			}
			if r.uses {
				h.Do(command.Run{Name: "use", Script: "true"})
			}
		})
		if r.early == "flush" && r.cause != "after a result" && !strings.HasPrefix(r.migration, "handler") {
			return p.On("a", install, configure)
		}
		p.Stage("install", l.host[:1], install)
		if r.extra == "earlier script" {
			p.Stage("other", l.host[:1], asRole(func(h *recipes.Host) {
				if script := scriptOf(h); script != nil {
					set(h, "schema-0").Notify(script)
				}
			}))
		}
		if r.cause == "after a result" {
			_, known := p.Result(version)
			if !known {
				return nil
			}
		}
		p.Stage("configure", l.host[:1], configure)
		return nil
	}
}

// try makes the attempts, of which the last has to succeed, and checks the log of all of them.
func (r deployment) try(t *testing.T, attempts ...attempt) {
	t.Helper()
	l := newLab(t, "a", "delegate")
	l.write("a", "log", "")
	for _, name := range append([]string{"unit", "schema-0"}, r.settings...) {
		l.write("a", name, "0\n")
		l.write("a", name+"0", "")
	}
	versions := map[string]int{}
	var err error
	for i, a := range attempts {
		for name := range strings.FieldsSeq(a.edits) {
			versions[name]++
		}
		l.write("a", "broken", a.broken+"\n")
		l.write("a", "log", l.read("a", "log")+"|\n")
		if r.byPlan && i == len(attempts)-1 {
			l.viaFile(runner.Options{}, r.recipe(l, versions))
			err = nil
		} else {
			_, err = l.apply(t.Context(), runner.Options{}, r.recipe(l, versions))
		}
	}
	log := l.read("a", "log")
	problem := flawOf(strings.Fields(log))
	if err != nil || problem != "" {
		t.Fatalf("%s: %+v with %+v has the log %s; error: %v", problem, r, attempts, strings.Fields(log), err)
	}
	l.expectNothingPending()
	_, err = l.apply(t.Context(), runner.Options{}, r.recipe(l, versions))
	l.expectLog(log, err)
}

// flawOf returns "" if each change is followed by what it makes due, with the restart after the migration, and
// nothing has run that no change has made due.
func flawOf(log []string) string {
	var mayRestart, needsRestart, needsMigration, needsBoth bool
	for _, entry := range log {
		switch entry {
		case "|":
		case "restart":
			if !mayRestart {
				return "a restart has no cause"
			}
			needsRestart = false
		case "migrate":
			if !needsMigration {
				return "a migration has no cause"
			}
			needsRestart = needsRestart || needsBoth
			needsMigration, needsBoth = false, false
		default:
			mayRestart = mayRestart || restarts(entry)
			needsRestart = needsRestart || restarts(entry)
			needsMigration = needsMigration || migrates(entry)
			needsBoth = needsBoth || restarts(entry) && migrates(entry)
		}
	}
	switch {
	case needsMigration:
		return "a migration is lost"
	case needsRestart:
		return "a restart is lost"
	}
	return ""
}

func randomDeployment(random *rand.Rand) deployment {
	r := deployment{
		handler:   oneOf(random, "Go", "timed", "YAML"),
		early:     oneOf(random, "stage", "flush", "flush in YAML"),
		uses:      oneOf(random, false, true),
		migration: oneOf(random, "task", "ignored", "call", "delegated", "handler", "handler in YAML"),
		extra:     oneOf(random, "", "flush before", "flush after", "earlier script"),
		cause:     oneOf(random, "plain", "in After", "after a result"),
		change:    oneOf(random, "Go", "Go", "call", "delegated", "delegated call"),
		byPlan:    oneOf(random, false, false, true),
		settings:  []string{"schema", "code", oneOf(random, "schema-b", "code-b", "conf")},
	}
	random.Shuffle(len(r.settings), func(i, j int) { r.settings[i], r.settings[j] = r.settings[j], r.settings[i] })
	return r
}

// randomAttempts favors the failures that leave the migration pending.
func (r deployment) randomAttempts(random *rand.Rand) (attempts []attempt) {
	edits := func() string {
		return strings.Join(slices.DeleteFunc(append([]string{"unit"}, r.settings...), func(string) bool { return random.IntN(2) == 0 }), " ")
	}
	attempts = append(attempts, attempt{edits(), oneOf(random, "migrate", "between")})
	for range 1 + random.IntN(2) {
		attempts = append(attempts, attempt{oneOf(random, "", "unit", edits()), oneOf(random, "install", "before", "before", "migrate", "migrate", "after", "restart")})
	}
	return append(attempts, attempt{edits: oneOf(random, "", "", edits())})
}

// The second run uses up the restart's marker, and fails before the migration.
func TestRestartThatHasRunEarlyStillFollowsTheMigration(t *testing.T) {
	t.Parallel()
	for name, r := range map[string]deployment{
		"a task":                     {handler: "Go", early: "flush in YAML", migration: "task", cause: "plain"},
		"a script":                   {handler: "Go", migration: "handler", cause: "in After", change: "call"},
		"a call":                     {handler: "YAML", migration: "call", cause: "after a result", change: "delegated call"},
		"a task that may fail":       {handler: "Go", migration: "ignored", cause: "in After"},
		"a script in YAML":           {handler: "Go", migration: "handler in YAML", cause: "in After", extra: "flush after"},
		"a script before its causes": {handler: "timed", migration: "handler", cause: "after a result", extra: "earlier script"},
		"a script after a flush":     {handler: "Go", early: "flush in YAML", migration: "handler", cause: "plain", extra: "earlier script"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r.settings = []string{"schema", "code", "schema-b"} // neither the first nor the last notifies the restart
			r.try(t, attempt{"schema code schema-b", "between"}, attempt{"unit", "before"}, attempt{})
			r.try(t, attempt{"schema", "between"}, attempt{}) // no restart is due
		})
	}
}

// The restart runs and removes its marker while its cause is not known yet.
func TestRestartBeforeAResultStillFollowsTheMigration(t *testing.T) {
	t.Parallel()
	for _, handler := range []string{"Go", "timed"} {
		r := deployment{handler: handler, early: "flush", migration: "handler", cause: "after a result", extra: "flush before"}
		r.settings = []string{"code"}
		r.try(t, attempt{"code", "after"}, attempt{})
	}
}

func TestNoSequenceOfFailuresLosesARestart(t *testing.T) {
	t.Parallel()
	random := soak.Random(t)
	for i := range soak.Cases(8, 80) {
		r := randomDeployment(random)
		attempts := r.randomAttempts(random)
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			r.try(t, attempts...)
		})
	}
}
