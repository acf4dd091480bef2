package runner_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/undo"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

// In these tests, the marker of a pending migration gets another name, or is written anew or in another account.

// restartAtAFlush uses up the restart's marker if "conf" has changed.
func restartAtAFlush(s twoStageSite, h *recipes.Host) {
	s.set(h, "conf").Notify(s.restart(h))
	playbook.Task(h, "meta: flush_handlers")
}

// A second task of the same name gives the marker of the first one a key.
func TestRestartFollowsAMigrationWhoseMarkerIsRenamed(t *testing.T) {
	t.Parallel()
	hasNamesake := false
	s := newTwoStageSite(t, restartAtAFlush, func(s twoStageSite, h *recipes.Host) {
		schema := s.set(h, "schema")
		code := s.set(h, "code").Notify(s.restart(h))
		h.Task(command.Run{Name: "migrate", Script: s.step("migrate", "true")}).IfChanged(schema, code)
		if hasNamesake {
			other := s.set(h, "conf")
			h.Task(command.Run{Name: "migrate", Script: "true"}).IfChanged(other)
		}
	})
	s.expectRun("schema code", "migrate", "")
	hasNamesake = true
	s.expectRun("conf", "", "restart migrate restart")
	s.l.expectNothingPending()
}

// namesakesOf returns another recipe, with handlers that do something else.
func namesakesOf(l *lab, names ...string) recipe {
	return everywhere(func(h *recipes.Host) {
		for _, name := range names {
			h.DoThen(l.word("a", "other", "1"), h.Handler(name, command.Action{Script: "true"}))
		}
	})
}

func TestRestartFollowsAMigrationThatIsRestoredFromACopy(t *testing.T) {
	t.Parallel()
	for name, other := range map[string]func(*lab) recipe{
		"by a recipe": func(l *lab) recipe { return namesakesOf(l, "migrate") },
		"by a playbook": func(l *lab) recipe {
			l.write("a", "site.yml", "- {hosts: all, gather_facts: false, tasks: [{command: 'true', notify: migrate}], handlers: [{name: migrate, command: 'true'}]}")
			return playbook.Playbook{Files: []string{l.path("a", "site.yml")}}.Build
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newTwoStageSite(t, restartAtAFlush, func(s twoStageSite, h *recipes.Host) {
				s.set(h, "schema").Notify(s.migrate(h))
				s.set(h, "code").Notify(s.migrate(h), s.restart(h))
			})
			s.expectRun("schema code", "end", "")
			s.l.succeeds(false, other(s.l))
			s.expectRun("conf", "end", "restart")
			s.expectRun("", "", "migrate restart")
			s.l.expectNothingPending()
		})
	}
}

// The copy of the migration also stands for the restart.
func TestRollingRestartThatIsRestoredFromACopyKeepsItsDrain(t *testing.T) {
	t.Parallel()
	s := newTwoStageSite(t, restartAtAFlush, func(s twoStageSite, h *recipes.Host) {
		migrate, restart := s.migrate(h), s.rollingRestart(h)
		h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
			s.set(h, "code").Notify(migrate, restart)
			return nil
		})
	})
	s.expectRun("code", "end", "")
	s.l.succeeds(false, namesakesOf(s.l, "migrate", "restart"))
	s.expectRun("conf", "end", "restart")
	s.expectRun("", "", "migrate drain restart undrain")
	s.l.expectNothingPending()
}

// undoneUpgrade returns a site whose migration and restart are pending from an undo.
func undoneUpgrade(t *testing.T, first func(twoStageSite, *recipes.Host)) twoStageSite {
	code := "old"
	s := newTwoStageSite(t, first, func(s twoStageSite, h *recipes.Host) {
		h.Task(file.Content{Path: s.l.path("a", "code"), Body: code}).Notify(s.migrate(h), s.restart(h))
	})
	record := func(run hostrecord.Run, r recipe) {
		ctx := program.WithBuild(t.Context(), func(b *program.Build) { b.HostRecord = &hostrecord.Options{Always: true, Run: run} })
		recipes.Must(s.l.apply(ctx, runner.Options{}, r))
	}
	s.expectRun("", "", "migrate restart")
	code = "new"
	record(hostrecord.Run{ID: "upgrade"}, s.build)
	record(hostrecord.Run{ID: "undo", Undoes: "upgrade"}, undo.Recipe{Run: "upgrade", Hosts: s.l.host}.Build)
	code = "old"
	return s
}

func TestRestartFollowsAMigrationThatAnUndoHasLeft(t *testing.T) {
	t.Parallel()
	s := undoneUpgrade(t, restartAtAFlush)
	s.expectRun("conf", "end", "restart")
	s.expectRun("", "", "migrate restart")
	s.l.expectNothingPending()
}

func TestRestartThatAnUndoHasRepeatedStillFollowsTheMigration(t *testing.T) {
	t.Parallel()
	s := undoneUpgrade(t, func(twoStageSite, *recipes.Host) {})
	s.l.remove("state-a", "owed/to-restart") // as for a unit of systemd
	s.expectRun("", "", "migrate restart")
	s.expectRun("", "", "")
}

// setInOtherAccount is like a task with become, since another state directory stands for another account.
func (s twoStageSite) setInOtherAccount(h *recipes.Host, setting string) recipes.Step {
	return playbook.Task(h, fmt.Sprintf(`{copy: {dest: %q, content: "%d\n"}, vars: {hrun_state: %q}}`,
		s.l.path("a", setting), s.versions[setting], s.l.dir+"/other"))
}

// The migration runs before its cause, so the run has not seen the markers of that account yet.
func TestRestartFollowsAMigrationWhoseCauseIsInAnotherAccount(t *testing.T) {
	t.Parallel()
	for _, edits := range []string{"code", "schema code", "code schema"} {
		t.Run(edits, func(t *testing.T) {
			t.Parallel()
			s := newTwoStageSite(t, nil, nil)
			site := recipe(func(p *recipes.Play) error {
				hosts := p.Inventory.Hosts()
				p.Stage("conf", hosts, asRole(func(h *recipes.Host) { restartAtAFlush(s, h) }))
				p.Stage("other", hosts, asRole(func(h *recipes.Host) { s.set(h, "conf").Notify(s.migrate(h)) }))
				p.Stage("code", hosts, asRole(func(h *recipes.Host) {
					for setting := range strings.FieldsSeq(edits) {
						cause := s.setInOtherAccount(h, setting).Notify(s.migrate(h))
						if setting == "code" {
							cause.Notify(s.restart(h))
						}
					}
					s.failIfBroken(h, "end")
				}))
				return nil
			})
			s.expectRunOf(site, edits, "end", "")
			s.expectRunOf(site, "conf", "", "restart migrate restart")
			s.l.expectNothingPending()
		})
	}
}

func TestStartBeforeAChangeInAnotherAccountDoesNotCountAsItsRestart(t *testing.T) {
	t.Parallel()
	s := newTwoStageSite(t,
		func(twoStageSite, *recipes.Host) {},
		func(s twoStageSite, h *recipes.Host) { s.setInOtherAccount(h, "code").Notify(s.timedRestart(h)) })
	s.expectRun("code", "end", "")
	s.startByHand()
	s.expectRun("code", "", "restart")
}

// The change in between gives the marker a time, which the start that follows it would satisfy.
func TestEachTurnOfAnotherAccountOutdatesAnEarlierStart(t *testing.T) {
	t.Parallel()
	s := newTwoStageSite(t,
		func(twoStageSite, *recipes.Host) {},
		func(s twoStageSite, h *recipes.Host) {
			restart := s.timedRestart(h)
			s.setInOtherAccount(h, "schema").Notify(restart)
			s.set(h, "conf").Notify(restart)
			h.Task(command.Run{Name: "start", Script: timedRestart{os.DevNull, s.l.path("a", "started")}.Do()})
			s.setInOtherAccount(h, "code").Notify(restart)
		})
	s.expectRun("schema conf code", "", "restart")
}

func TestChangesInAnotherAccountShareOneCopyOfTheirMarker(t *testing.T) {
	t.Parallel()
	trips := func(timed bool) int {
		l := newLab(t, "a")
		summary := recipes.Must(l.apply(t.Context(), runner.Options{}, everywhere(func(h *recipes.Host) {
			var action tasks.Action = command.Action{Script: "true"}
			if timed {
				action = timedRestart{l.path("a", "log"), l.path("a", "started")}
			}
			restart := h.Handler("restart", action)
			for i := range 10 {
				playbook.Task(h, fmt.Sprintf(`{copy: {dest: "%s%d", content: x}, vars: {hrun_state: %q}}`, l.path("a", "f"), i, l.dir+"/other")).Notify(restart)
			}
		})))
		return summary.Hosts["a"].Trips
	}
	if plain, timed := trips(false), trips(true); timed > plain+1 {
		t.Errorf("%d round trips with a restart that goes by time, and %d with a script", timed, plain)
	}
}

func TestStartBeforeANotificationInAnotherAccountDoesNotCountAsItsRestart(t *testing.T) {
	t.Parallel()
	s := newTwoStageSite(t,
		func(twoStageSite, *recipes.Host) {},
		func(s twoStageSite, h *recipes.Host) {
			s.set(h, "conf").Notify(s.timedRestart(h))
			playbook.Task(h, fmt.Sprintf(`{copy: {dest: %q, content: "%d\n"}, vars: {hrun_state: %q}, notify: restart}`,
				s.l.path("a", "code"), s.versions["code"], s.l.dir+"/other"))
		})
	s.expectRun("conf", "end", "")
	s.startByHand()
	s.expectRun("code", "", "restart")
}

// The first stage has a place of the migration, but cannot remove its marker in the account of the others.
func TestRestartFollowsAMigrationOfAStageInAnotherAccount(t *testing.T) {
	t.Parallel()
	for edits, want := range map[string]string{"conf": "restart migrate restart", "schema conf": "migrate restart migrate restart"} {
		s := newTwoStageSite(t, nil, nil)
		site := recipe(func(p *recipes.Play) error {
			hosts := p.Inventory.Hosts()
			become := asRole(func(h *recipes.Host) { h.Connection.State = s.l.dir + "/state-other" })
			p.Stage("schema", hosts, asRole(func(h *recipes.Host) {
				playbook.Task(h, "debug: {msg: hello}") // only then does a stage get its own state directory
				s.set(h, "schema").Notify(s.migrate(h))
			}))
			p.Stage("conf", hosts, become, asRole(func(h *recipes.Host) { restartAtAFlush(s, h) }))
			p.Stage("code", hosts, become, asRole(func(h *recipes.Host) {
				s.set(h, "code").Notify(s.migrate(h), s.restart(h))
				s.failIfBroken(h, "end")
			}))
			return nil
		})
		s.expectRunOf(site, "code", "end", "")
		s.expectRunOf(site, edits, "", want)
		s.l.expectNothingPending()
	}
}

// The stage in between has a place of the migration, but in an account that does not have its marker.
func TestRestartFollowsAMigrationAcrossAStageInAnotherAccount(t *testing.T) {
	t.Parallel()
	s := newTwoStageSite(t, nil, nil)
	site := recipe(func(p *recipes.Play) error {
		hosts := p.Inventory.Hosts()
		become := asRole(func(h *recipes.Host) { h.Connection.State = s.l.dir + "/state-other" })
		p.Stage("hello", hosts, asRole(func(h *recipes.Host) {
			playbook.Task(h, "debug: {msg: hello}") // only then does a stage get its own state directory
		}))
		p.Stage("schema", hosts, become, asRole(func(h *recipes.Host) { s.set(h, "schema").Notify(s.migrate(h), s.restart(h)) }))
		p.Stage("conf", hosts, asRole(func(h *recipes.Host) { restartAtAFlush(s, h) }))
		p.Stage("code", hosts, asRole(func(h *recipes.Host) {
			s.set(h, "code").Notify(s.migrate(h), s.restart(h))
			s.failIfBroken(h, "end")
		}))
		return nil
	})
	s.expectRunOf(site, "code", "end", "")
	s.expectRunOf(site, "conf", "", "restart migrate restart")
	s.expectRunOf(site, "", "", "")
	s.l.expectNothingPending()
}

// A marker that stayed there would make a later run in that account repeat the work.
func TestCompletedWorkLeavesNoMarkerInTheAccountOfItsCause(t *testing.T) {
	t.Parallel()
	for want, follow := range map[string]func(twoStageSite, *recipes.Host, recipes.Step){
		"restart":               func(s twoStageSite, h *recipes.Host, cause recipes.Step) { cause.Notify(s.restart(h)) },
		"drain restart undrain": func(s twoStageSite, h *recipes.Host, cause recipes.Step) { cause.Notify(s.rollingRestart(h)) },
		"migrate": func(s twoStageSite, h *recipes.Host, cause recipes.Step) {
			h.Task(command.Run{Name: "migrate", Script: s.step("migrate", "true")}).IfChanged(cause)
		},
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			s := newTwoStageSite(t, nil, nil)
			site := everywhere(func(h *recipes.Host) {
				cause := s.setInOtherAccount(h, "code")
				s.failIfBroken(h, "end")
				follow(s, h, cause)
			})
			expectNoCopy := func() {
				t.Helper()
				if left := recipes.Must(filepath.Glob(s.l.dir + "/other/owed/to-*")); len(left) > 0 {
					t.Errorf("the other account has %q", left)
				}
			}
			s.expectRunOf(site, "code", "", want)
			expectNoCopy()
			s.expectRunOf(site, "code", "end", "")
			s.expectRunOf(site, "", "", want)
			expectNoCopy()
			s.l.expectNothingPending()
		})
	}
}

func TestTaskThatOnlyEntersAnAccountLeavesItsMarkers(t *testing.T) {
	t.Parallel()
	s := newTwoStageSite(t, nil, nil)
	site := recipe(func(p *recipes.Play) error {
		hosts := p.Inventory.Hosts()
		become := asRole(func(h *recipes.Host) { h.Connection.State = s.l.dir + "/other" })
		p.Stage("conf", hosts, asRole(func(h *recipes.Host) { s.set(h, "conf").Notify(s.restart(h)) }))
		p.Stage("code", hosts, asRole(func(h *recipes.Host) { s.setInOtherAccount(h, "code") }))
		p.Stage("schema", hosts, become, asRole(func(h *recipes.Host) {
			s.set(h, "schema").Notify(s.restart(h))
			s.failIfBroken(h, "end")
		}))
		return nil
	})
	s.expectRunOf(site, "schema", "end", "")
	s.expectRunOf(site, "conf", "", "restart restart")
}

func TestTaskInYAMLWithAnotherLoginNotifiesTheRecipe(t *testing.T) {
	t.Parallel()
	s := newTwoStageSite(t, nil, nil)
	site := everywhere(func(h *recipes.Host) {
		cause := playbook.Task(h, fmt.Sprintf(`{copy: {dest: %q, content: "%d\n"}, vars: {ansible_user: bob, hrun_state: %q}}`,
			s.l.path("a", "code"), s.versions["code"], s.l.dir+"/other"))
		h.Task(command.Run{Name: "migrate", Script: s.step("migrate", "true")}).IfChanged(cause)
		cause.Notify(s.restart(h))
	})
	s.expectRunOf(site, "code", "", "migrate restart")
	s.expectRunOf(site, "", "", "")
}
