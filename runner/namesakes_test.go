package runner_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/pacemaker"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// releases builds recipes that upload a version and then migrate, with a task of the same name in each.
type releases struct {
	*lab
	add func(l releases, h *recipes.Host, version string)
}

func (l releases) upload(version string) file.Content {
	return file.Content{Path: l.path("a", "release-"+version), Body: "1\n"}
}

// migrate fails while the version is locked.
func (l releases) migrate(version string) command.Run {
	unlocked := sh.Cmd("test", "!", "-e", l.path("a", "locked-"+version))
	return command.Run{Name: "migrate", Script: sh.Lines(unlocked, "echo "+sh.Word(version)+" >>"+sh.Word(l.path("a", "log")))}
}

func (l releases) recipe(version string) recipe {
	return func(p *recipes.Play) error {
		p.Stage("s", l.host[:1], asRole(func(h *recipes.Host) { l.add(l, h, version) }))
		return nil
	}
}

func (l releases) deploy(version string) runner.Result {
	l.t.Helper()
	return recipes.Must(l.client(runner.Options{}).Apply(l.t.Context(), l.recipe(version)))
}

func (l releases) failToDeploy(version string) {
	l.t.Helper()
	l.write("a", "locked-"+version, "")
	_, err := l.client(runner.Options{}).Apply(l.t.Context(), l.recipe(version))
	if err == nil {
		l.t.Fatal("the migration has not failed")
	}
	l.remove("a", "locked-"+version)
}

func (l releases) expectMigrations(want string) {
	l.t.Helper()
	l.expectText(strings.Join(strings.Fields(l.read("a", "log")), " "), want)
}

func addRelease(l releases, h *recipes.Host, version string) {
	upload := h.Task(l.upload(version))
	h.Task(l.migrate(version)).IfChanged(upload)
}

func TestPendingWorkIsNotTakenByANamesake(t *testing.T) {
	t.Parallel()
	for name, add := range map[string]func(releases, *recipes.Host, string){
		"plain": addRelease,
		"delegated cause": func(l releases, h *recipes.Host, version string) {
			upload := h.Task(l.upload(version)).On(l.host[1])
			h.Task(l.migrate(version)).IfChanged(upload)
		},
		"in a block": func(l releases, h *recipes.Host, version string) {
			h.Try(asRole(func(h *recipes.Host) { addRelease(l, h, version) })).Always(adding(command.Run{Name: "end", Script: "true"}))
		},
		"in After": func(l releases, h *recipes.Host, version string) {
			h.After(h.Task(command.Run{Name: "start", Script: "true"}), func(h *recipes.Host, _ recipes.Result) error {
				addRelease(l, h, version)
				return nil
			})
		},
		"with a common cause": func(l releases, h *recipes.Host, version string) {
			common := h.Task(l.upload("common"))
			upload := h.Task(l.upload(version))
			h.Task(l.migrate(version)).IfChanged(common, upload)
		},
		"with a long script": func(l releases, h *recipes.Host, version string) {
			upload := h.Task(l.upload(version))
			migrate := l.migrate(version)
			migrate.Script += sh.Script(strings.Repeat("\n# a comment", 2000))
			h.Task(migrate).IfChanged(upload)
		},
		"beside another": func(l releases, h *recipes.Host, version string) {
			addRelease(l, h, version)
			other := h.Task(l.upload("other"))
			h.Task(command.Run{Name: "migrate", Script: "true"}).IfChanged(other)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := releases{newLab(t, "a", "b"), add}
			l.deploy("one")
			l.failToDeploy("two")
			back := l.deploy("one")
			l.expectMigrations("one")
			if !strings.Contains(fmt.Sprint(back.Warnings), "release-two") {
				t.Errorf("the warnings are %q", back.Warnings)
			}
			l.deploy("three")
			l.failToDeploy("four")
			l.deploy("three")
			l.expectMigrations("one three")
			for range 2 {
				l.deploy("two")
				l.deploy("four")
				l.expectMigrations("one three two four")
			}
			l.expectNothingPending()
		})
	}
}

func TestPendingWorkOfAReplacedReleaseLeavesACheckInSync(t *testing.T) {
	t.Parallel()
	l := releases{newLab(t, "a"), addRelease}
	l.failToDeploy("one")
	l.viaFile(runner.Options{}, l.recipe("two"))
	l.expectMigrations("two")
	result := recipes.Must(l.client(runner.Options{}).Check(t.Context(), l.recipe("two")))
	if counts := result.Hosts["a"]; counts.Planned+counts.Waiting+counts.Unchecked > 0 || len(result.Warnings) != 1 {
		t.Errorf("the check has the counts %+v, and the warnings %q", counts, result.Warnings)
	}
}

func TestPendingWorkSurvivesOneEdit(t *testing.T) {
	t.Parallel()
	for edit, add := range map[string]func(releases, *recipes.Host, string){
		"of the script": func(l releases, h *recipes.Host, version string) {
			upload := h.Task(l.upload("one"))
			h.Task(l.migrate(version)).IfChanged(upload)
		},
		"that removes a cause": func(l releases, h *recipes.Host, version string) {
			var causes []recipes.Step
			if version == "one" {
				causes = append(causes, h.Task(l.upload("faulty")))
			}
			causes = append(causes, h.Task(l.upload("sound")))
			h.Task(l.migrate(version)).IfChanged(causes...)
		},
		"of the cause": func(l releases, h *recipes.Host, version string) {
			upload := h.Task(l.upload(version))
			h.Task(l.migrate("two")).IfChanged(upload)
		},
	} {
		t.Run(edit, func(t *testing.T) {
			t.Parallel()
			l := releases{newLab(t, "a"), add}
			l.write("a", "locked-two", "")
			l.failToDeploy("one")
			l.remove("a", "locked-two")
			err := os.WriteFile(l.upload("two").Path, []byte(l.upload("two").Body), 0o644)
			if err != nil {
				t.Fatal(err)
			}
			l.deploy("two")
			l.expectMigrations("two")
			l.expectNothingPending()
		})
	}
}

func (l releases) migration(version string) command.Action {
	return command.Action{Script: l.migrate(version).Script}
}

func addHandler(l releases, h *recipes.Host, version string) {
	h.DoThen(l.upload(version), h.Handler("migrate", l.migration(version)))
}

func addUpdate(l releases, h *recipes.Host, version string) {
	h.RollingUpdate(&recipes.Rolling{Name: "deploy", After: []tasks.Task{l.migrate(version)}})
	h.Do(l.upload(version))
}

func TestPendingHandlerOutlastsANamesake(t *testing.T) {
	t.Parallel()
	for name, add := range map[string]func(releases, *recipes.Host, string){
		"plain":          addHandler,
		"rolling update": addUpdate,
		"flushed": func(l releases, h *recipes.Host, version string) {
			addHandler(l, h, version)
			h.Flush()
		},
		"rolling handler": func(l releases, h *recipes.Host, version string) {
			addHandler(l, h, version)
			h.Handlers[0].Rolling = &recipes.Rolling{Name: "deploy", After: []tasks.Task{command.Run{Name: "undrain", Script: "true"}}}
		},
		"delegated cause": func(l releases, h *recipes.Host, version string) {
			h.Task(l.upload(version)).On(l.host[1]).Notify(h.Handler("migrate", l.migration(version)))
		},
		"with a common cause": func(l releases, h *recipes.Host, version string) {
			h.DoThen(l.upload("common"), h.Handler("migrate", l.migration(version)))
			addHandler(l, h, version)
		},
		"in After": func(l releases, h *recipes.Host, version string) {
			migrate := h.Handler("migrate", l.migration(version))
			h.After(h.Task(l.upload("before "+version)), func(h *recipes.Host, _ recipes.Result) error {
				h.DoThen(l.upload(version), migrate)
				return nil
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := releases{newLab(t, "a", "b"), add}
			l.failToDeploy("one")
			l.failToDeploy("two")
			for range 2 {
				warnings := fmt.Sprint(l.deploy("three").Warnings)
				if strings.Count(warnings, "stays pending") != 2 || strings.Count(warnings, "for a change of") != 1 {
					t.Errorf("the warnings are %q", warnings)
				}
				l.expectMigrations("three")
			}
			l.expectInSync("three", true)
			l.expectInSync("one", false)
			l.failToDeploy("one")
			l.viaFile(runner.Options{}, l.recipe("two"))
			for range 2 {
				l.deploy("one")
				l.deploy("two")
				l.expectMigrations("three two one")
			}
			l.expectNothingPending()
		})
	}
}

func (l releases) expectInSync(version string, want bool) {
	l.t.Helper()
	counts := recipes.Must(l.client(runner.Options{}).Check(l.t.Context(), l.recipe(version))).Hosts["a"]
	if inSync := counts.Planned+counts.Waiting+counts.Unchecked == 0; inSync != want {
		l.t.Errorf("the check of %s has the counts %+v", version, counts)
	}
}

func TestNamesakeIsKnownByTheCausesOfAllStages(t *testing.T) {
	t.Parallel()
	l := releases{newLab(t, "a"), addHandler}
	deploy := func(version string) error {
		_, err := l.client(runner.Options{}).Apply(t.Context(), recipe(func(p *recipes.Play) error {
			p.Stage("first", l.host, asRole(func(h *recipes.Host) { h.DoThen(l.upload("common"), h.Handler("migrate", l.migration(version))) }))
			return l.recipe(version)(p)
		}))
		return err
	}
	l.write("a", "locked-two", "")
	for _, version := range []string{"one", "two", "one"} {
		err := deploy(version)
		if (err != nil) != (version == "two") {
			t.Fatalf("%s: error: %v", version, err)
		}
	}
	l.remove("a", "locked-two")
	l.expectText(fmt.Sprint(deploy("two")), "<nil>")
	l.expectMigrations("one one one two")
}

func TestHandlerOfAReplacedReleaseLeavesOtherChecksInSync(t *testing.T) {
	t.Parallel()
	l := releases{newLab(t, "a"), addHandler}
	l.failToDeploy("one")
	l.deploy("two")
	l.add = func(l releases, h *recipes.Host, version string) { h.Do(l.upload(version)) }
	l.expectInSync("two", true)
}

// The failed handler may have left the service down, so the earlier release must run its own.
func TestNamesakeRunsAndLaterHandlersFollow(t *testing.T) {
	t.Parallel()
	l := releases{newLab(t, "a"), func(l releases, h *recipes.Host, version string) {
		h.DoThen(l.upload(version), h.Handler("migrate", l.migration(version)), h.Handler("start", l.migration("start")))
	}}
	l.deploy("one")
	l.failToDeploy("two")
	l.deploy("one")
	l.deploy("two")
	l.expectMigrations("one start one start two start")
	l.expectNothingPending()
}

func TestPendingHandlerSurvivesOneEdit(t *testing.T) {
	t.Parallel()
	for edit, add := range map[string]func(releases, *recipes.Host, string){
		"of the action": func(l releases, h *recipes.Host, version string) {
			h.DoThen(l.upload("one"), h.Handler("migrate", l.migration(version)))
		},
		"of the cause": func(l releases, h *recipes.Host, version string) {
			h.DoThen(l.upload(version), h.Handler("migrate", l.migration("two")))
		},
		"of After": func(l releases, h *recipes.Host, version string) {
			h.RollingUpdate(&recipes.Rolling{Name: "deploy", After: []tasks.Task{l.migrate(version)}})
			h.Do(l.upload("one"))
		},
		"of the release in the work and the gate": func(l releases, h *recipes.Host, version string) {
			h.RollingUpdate(&recipes.Rolling{Name: "deploy", Gate: []tasks.Task{l.migrate(version)}})
			h.Do(l.upload(version))
		},
	} {
		t.Run(edit, func(t *testing.T) {
			t.Parallel()
			l := releases{newLab(t, "a"), add}
			l.write("a", "locked-two", "")
			l.failToDeploy("one")
			l.remove("a", "locked-two")
			l.expectText(fmt.Sprint(l.deploy("two").Warnings), "[]")
			l.expectMigrations("two")
			l.expectNothingPending()
		})
	}
}

func TestPendingWorkOutlastsANamesakeOfAnotherRecipe(t *testing.T) {
	t.Parallel()
	type role = func(releases, *recipes.Host, string)
	for name, c := range map[string]struct{ owner, namesake role }{
		"same causes": {addHandler, func(l releases, h *recipes.Host, version string) {
			h.DoThen(l.upload("one"), h.Handler("migrate", l.migration(version)))
		}},
		"same After": {addGate, func(l releases, h *recipes.Host, version string) {
			h.RollingUpdate(&recipes.Rolling{Name: "deploy", Gate: []tasks.Task{l.migrate(version)}})
			h.Do(l.upload(version))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := releases{newLab(t, "a"), c.owner}
			l.failToDeploy("one")
			releases{l.lab, c.namesake}.deploy("two")
			l.deploy("one")
			l.expectMigrations("two one")
			l.expectNothingPending()
		})
	}
}

func addGate(l releases, h *recipes.Host, version string) {
	h.RollingUpdate(&recipes.Rolling{Name: "deploy", Gate: []tasks.Task{l.migrate(version)}})
	h.Do(l.upload(version))
}

func TestPendingHandlerOfABuiltInOutlastsANamesake(t *testing.T) {
	t.Parallel()
	l := releases{newLab(t, "a"), func(l releases, h *recipes.Host, version string) {
		migrate := pacemaker.Restart(h)
		migrate.Name = "migrate"
		migrate.Action = l.migration(version)
		h.DoThen(l.upload(version), migrate)
	}}
	l.failToDeploy("one")
	releases{l.lab, addHandler}.deploy("two")
	l.write("a", "release-three", "1\n")
	l.deploy("three") // any built-in completes it, with its present procedure
	l.expectMigrations("two three")
	l.expectNothingPending()
}

func TestCopyOfAPendingHandlerCountsLikeTheOriginal(t *testing.T) {
	t.Parallel()
	l := releases{newLab(t, "a"), func(l releases, h *recipes.Host, version string) {
		addHandler(l, h, version)
		h.AddError(recipes.Tagged(adding(l.upload("other")), "other").On(h))
	}}
	l.failToDeploy("one")
	l.deploy("two")
	before := l.tree()
	for version, pending := range map[string]bool{"one": true, "two": false} {
		_, err := l.client(runner.Options{}).Apply(t.Context(), recipe(func(p *recipes.Play) error {
			p.Stage("s", l.host, asRole(func(h *recipes.Host) { l.add(l, h, version) })).SetReadOnly(true)
			return nil
		}))
		if (err != nil) != pending || l.tree() != before {
			t.Errorf("the read-only stage of %s: %v; tree changed: %v", version, err, l.tree() != before)
		}
	}
	partial := runner.Options{Filter: recipes.Filter{Tags: []string{"other"}}}
	counts := recipes.Must(l.client(partial).Check(t.Context(), l.recipe("one"))).Hosts["a"]
	if counts.Unchecked != 1 {
		t.Errorf("the check with tags has the counts %+v", counts)
	}
}
