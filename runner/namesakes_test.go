package runner_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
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
