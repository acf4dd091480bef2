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

// drainStage changes the setting of its name, which makes a migration or a restart due.
type drainStage struct {
	name               string
	migrates, restarts bool
	rolls              bool // its restart has a drain
	afterAResult       bool
	flush              string // at its end: "", "Go" or "YAML"
	cause              string // "Go", "in After" or "YAML"
}

// drainSite is a recipe in which only some stages restart the service with a drain.
type drainSite struct {
	timed     bool // the restart goes by time
	ifChanged bool // each stage migrates with a task instead of the handler
	rescued   bool // those tasks are in a block with a rescue
	byPlan    bool // the last run applies a saved plan
	stages    []drainStage
}

func (r drainSite) recipe(l *lab, versions map[string]int) recipe {
	return func(p *recipes.Play) error {
		var gate recipes.Step
		for _, stage := range r.stages {
			if stage.afterAResult {
				_, known := p.Result(gate)
				if !known {
					return nil
				}
			}
			p.Stage(stage.name, l.host, asRole(func(h *recipes.Host) { gate = r.addStage(h, service{l: l}, stage, versions[stage.name]) }))
		}
		return nil
	}
}

// addStage returns the step that fails if "after-NAME" is broken.
func (r drainSite) addStage(h *recipes.Host, s service, stage drainStage, version int) (gate recipes.Step) {
	var handlers []*recipes.Handler
	migrate := s.step("migrate", "true")
	if stage.migrates && !r.ifChanged {
		handlers = append(handlers, h.Handler("migrate", command.Action{Script: migrate}))
	}
	if stage.restarts {
		handlers = append(handlers, r.restart(h, s, stage))
	}
	work := func(h *recipes.Host) {
		change := stage.change(h, s, version).Notify(handlers...)
		if stage.migrates && r.ifChanged {
			r.migrateAfter(h, change, command.Run{Name: "migrate " + stage.name, Script: s.step("migrate-"+stage.name, "true")})
		}
	}
	if stage.cause == "in After" {
		h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error { work(h); return nil })
	} else {
		work(h)
	}
	end := "after-" + stage.name
	gate = h.Task(command.Read{Name: end, Script: "! " + sh.Cmd("grep", "-qsx", end, s.l.path("a", "broken"))})
	switch stage.flush {
	case "Go":
		h.Flush()
	case "YAML":
		playbook.Task(h, "meta: flush_handlers")
	}
	return gate
}

func (r drainSite) migrateAfter(h *recipes.Host, change recipes.Step, migration command.Run) {
	add := func(h *recipes.Host) error {
		h.Task(migration).IfChanged(change)
		return nil
	}
	if !r.rescued {
		h.AddError(add(h))
		return
	}
	h.Try(add).Rescue(asRole(func(h *recipes.Host) { h.Do(command.Run{Name: "give up", Script: "false"}) }))
}

func (stage drainStage) change(h *recipes.Host, s service, version int) recipes.Step {
	c := cell{Path: s.l.path("a", stage.name), Want: fmt.Sprint(version)}
	if stage.cause == "YAML" {
		done := c.Path + c.Want
		return playbook.Task(h, fmt.Sprintf("{name: %s, shell: %q, args: {creates: %q}}", stage.name, s.step(stage.name, sh.Cmd("touch", done)), done))
	}
	c.Do = s.step(stage.name, c.remedy())
	return h.Task(c)
}

func (r drainSite) restart(h *recipes.Host, s service, stage drainStage) (restart *recipes.Handler) {
	if r.timed {
		restart = h.Handler("restart", timedRestart{s.l.path("a", "log"), s.l.path("a", "started")})
	} else {
		restart = s.restart(h)
	}
	if stage.rolls {
		s.withDrain(restart)
	}
	return restart
}

// try makes the attempts, of which the last has to succeed, and checks the log of all of them.
func (r drainSite) try(t *testing.T, attempts ...attempt) {
	t.Helper()
	l := newLab(t, "a")
	l.write("a", "log", "")
	for _, stage := range r.stages {
		l.write("a", stage.name, "0\n")
		l.write("a", stage.name+"0", "")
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
	log := strings.Fields(l.read("a", "log"))
	problem := r.flawOf(log)
	if err != nil || problem != "" {
		t.Fatalf("%s: %+v with %+v has the log %s; error: %v", problem, r, attempts, log, err)
	}
	l.expectNothingPending()
}

// flawOf returns "" if each change is followed by what it makes due, and the host ends in service. A restart without
// a drain needs a cause in a stage that has none.
func (r drainSite) flawOf(log []string) string {
	var drained, needsRestart, plainCause bool
	unmigrated := map[drainStage]bool{}
	notify := func(stage drainStage) {
		needsRestart = needsRestart || stage.restarts
		plainCause = plainCause || stage.restarts && !stage.rolls
	}
	for _, entry := range log {
		for _, stage := range r.stages {
			switch {
			case entry == stage.name:
				notify(stage)
				unmigrated[stage] = stage.migrates
			case unmigrated[stage] && (entry == "migrate" || entry == "migrate-"+stage.name):
				notify(stage)
				unmigrated[stage] = false
			}
		}
		switch entry {
		case "drain", "undrain":
			drained = entry == "drain"
		case "restart":
			if !drained && !plainCause {
				return "a restart has no drain"
			}
			needsRestart, plainCause = false, false
		}
	}
	switch {
	case slices.ContainsFunc(r.stages, func(s drainStage) bool { return unmigrated[s] }):
		return "a migration is lost"
	case needsRestart:
		return "a restart is lost"
	case drained:
		return "the host stays drained"
	}
	return ""
}

func randomDrainSite(random *rand.Rand) drainSite {
	r := drainSite{timed: oneOf(random, false, true), ifChanged: oneOf(random, false, true)}
	r.byPlan = oneOf(random, false, false, true)
	rolling := random.IntN(3)
	for i, name := range []string{"one", "two", "three"} {
		stage := drainStage{name: name, rolls: i == rolling, migrates: oneOf(random, false, true)}
		stage.restarts = stage.rolls || !stage.migrates || oneOf(random, false, true)
		if i > rolling && stage.migrates && !r.ifChanged { // hrun may leave the host drained for its script, and says so
			stage.restarts = false
		}
		stage.flush = oneOf(random, "", "", "Go", "YAML")
		stage.cause = oneOf(random, "Go", "Go", "in After", "YAML")
		stage.afterAResult = i > 0 && oneOf(random, false, false, false, true)
		r.stages = append(r.stages, stage)
	}
	return r
}

func (r drainSite) randomAttempts(random *rand.Rand) (attempts []attempt) {
	edits := func() string {
		return strings.Join(slices.DeleteFunc([]string{"one", "two", "three"}, func(string) bool { return random.IntN(2) == 0 }), " ")
	}
	failure := func() string {
		name := oneOf(random, r.stages...).name
		migration := map[bool]string{false: "migrate", true: "migrate-" + name}[r.ifChanged]
		return oneOf(random, "after-"+name, "after-"+name, migration, migration, "restart", "drain", "undrain")
	}
	rolling := r.stages[slices.IndexFunc(r.stages, func(s drainStage) bool { return s.rolls })].name
	attempts = append(attempts, attempt{rolling + " " + edits(), oneOf(random, "after-"+rolling, failure())})
	for range random.IntN(3) {
		attempts = append(attempts, attempt{oneOf(random, "", edits()), failure()})
	}
	return append(attempts, attempt{edits: oneOf(random, "", "", edits())})
}

// restartsAroundAResult has a first stage that removes the restart's marker while its cause is not known.
func restartsAroundAResult(flush string) drainSite {
	return drainSite{stages: []drainStage{
		{name: "one", restarts: true, flush: flush},
		{name: "two", restarts: true, afterAResult: true, flush: "Go"},
		{name: "three", migrates: true, restarts: true, rolls: true},
	}}
}

func TestRestartsAroundAResultLeaveTheNextOneToItsDrain(t *testing.T) {
	t.Parallel()
	for _, flush := range []string{"", "Go", "YAML"} {
		for ifChanged, migration := range map[bool]string{false: "migrate", true: "migrate-three"} {
			t.Run(flush+"/"+migration, func(t *testing.T) {
				t.Parallel()
				first := map[bool]string{false: "after-three", true: migration}[ifChanged]
				r := restartsAroundAResult(flush)
				r.ifChanged = ifChanged
				r.try(t, attempt{"three", first}, attempt{"one two", migration}, attempt{})
				r.byPlan = true
				r.try(t, attempt{"three", first}, attempt{edits: "one two"})
			})
		}
	}
}

// Such a migration does not notify the restart again, so only the second stage's marker leads to it.
func TestRestartsAroundAResultKeepTheMarkerForAMigrationInABlock(t *testing.T) {
	t.Parallel()
	r := restartsAroundAResult("")
	r.ifChanged, r.rescued = true, true
	r.stages = slices.Insert(r.stages, 2, drainStage{name: "pause"})
	r.try(t, attempt{"three", "migrate-three"}, attempt{"one two", "after-pause"}, attempt{})
}

func TestNoSequenceOfFailuresSkipsADrain(t *testing.T) {
	t.Parallel()
	random := soak.Random(t)
	for i := range soak.Cases(4, 300) {
		r := randomDrainSite(random)
		attempts := r.randomAttempts(random)
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			r.try(t, attempts...)
		})
	}
}
