package ship

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

type recipe func(*recipes.Play) error

func (r recipe) Build(p *recipes.Play) error { return r(p) }

func named(name string) Service { return app(func(s *Service) { s.Name = name }) }

// configured changes a file that notifies a restart of the unit.
func configured(unit string) recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		h.DoThen(file.Content{Path: "/etc/" + unit, Body: "new"}, h.Handler("restart "+unit, systemd.Restart(unit+".service")))
		return nil
	})
}

func simulated(t *testing.T, roles ...recipes.Role) *recipestest.World {
	t.Helper()
	play := recipestest.Build(t, recipestest.Inventory(t, "[web]\na\n"), recipe(func(p *recipes.Play) error { return p.On("web", roles...) }))
	return recipestest.Simulate(t, play)
}

func TestEachServiceRestartsOnceItHasItsUnit(t *testing.T) {
	want := []string{"handler restart db", "unit file front.service", "handler restart front", "unit file back.service", "handler restart back"}
	for _, declared := range [][]string{{"db", "front", "back"}, {"back", "front", "db"}} {
		var roles []recipes.Role
		for _, unit := range declared {
			roles = append(roles, configured(unit))
		}
		run := simulated(t, append(roles, named("front"), named("back"))...).Apply()
		var got []string
		for line := range strings.Lines(run) {
			i := slices.IndexFunc(want, func(title string) bool { return strings.Contains(line, title) })
			if i >= 0 {
				got = append(got, want[i])
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("with the handlers of %q, the order is %q:\n%s", declared, got, run)
		}
	}
}

func TestAnotherHandlerFailsBeforeTheSwitch(t *testing.T) {
	world := simulated(t, configured("db"), named("app"))
	world.Fail("a", "handler restart db (flushed early)")
	if run := world.Apply(); !strings.Contains(run, "handler restart db") || strings.Contains(run, "unit file app.service") {
		t.Errorf("the service was touched:\n%s", run)
	}
}

func TestScriptThatNamesTheServiceWaitsForItsUnit(t *testing.T) {
	for script, waits := range map[sh.Script]bool{
		"systemctl try-restart app.service": true,
		"/opt/app/current/app reindex":      true,
		"systemctl restart app-db":          false,
	} {
		custom := recipes.RoleFunc(func(h *recipes.Host) error {
			h.DoThen(file.Content{Path: "/etc/conf", Body: "new"}, h.Handler("custom", command.Action{Script: script}))
			return nil
		})
		run := simulated(t, custom, named("app")).Apply()
		before, _, _ := strings.Cut(run, "handler custom")
		if strings.Contains(before, "unit file app.service") != waits {
			t.Errorf("%s:\n%s", script, run)
		}
	}
}

func TestReleaseSaysWhichLocalFilesItSends(t *testing.T) {
	dir := t.TempDir()
	data := filepath.Join(dir, "data")
	h := recipes.Must(hostWith("", app(func(s *Service) { s.Directory = dir })))
	since := time.Now().Add(-time.Minute)
	written := func() bool {
		return slices.ContainsFunc(h.Work, func(w recipes.Work) bool { return localuse.WrittenSince(w.Task, since) })
	}
	before := written()
	err := os.WriteFile(data, nil, 0o644)
	if err != nil || before || !written() {
		t.Errorf("written before: %v, and after: %v; error: %v", before, written(), err)
	}
}

func TestServiceWithASecretFileCanBeSimulated(t *testing.T) {
	key := recipes.RoleFunc(func(h *recipes.Host) error {
		h.DoThen(file.Secret{Path: "/etc/key", Body: sh.NewSecret("sea urchin")}, h.Handler("restart app", systemd.Restart("app.service")))
		return nil
	})
	run := simulated(t, key, named("app")).Apply()
	if strings.Contains(run, "failed") || !strings.Contains(run, "app is healthy") {
		t.Errorf("the run is:\n%s", run)
	}
}

func TestMissingDirectoryHasItsPath(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "dist")
	_, err := hostWith("", app(func(s *Service) { s.Directory = dir }))
	missing, ok := errors.AsType[*fs.PathError](err)
	if !ok || missing.Path != dir {
		t.Errorf("error: %v", err)
	}
}
