package recipes_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/wait"
)

func TestDoRepeatsWhatMayHaveChanged(t *testing.T) {
	healthy := wait.Until{Name: "healthy", Holds: "true", Within: time.Second}
	script := command.Run{Name: "stop", Script: "true"}
	conf := file.Content{Path: "/srv/app/conf"}
	running := systemd.Running("app")
	for _, c := range []struct {
		task, between tasks.Task // nil is a flush
		want          int
	}{
		{healthy, nil, 2},
		{healthy, conf, 2},
		{healthy, recipes.Message{Name: "note"}, 1},
		{running, script, 2},
		{running, healthy, 1},
		{running, conf, 2},
		{conf, file.Absent{Path: "/srv/app"}, 2},
		{conf, file.Absent{Path: "/srv/link/conf"}, 2},
		{conf, file.Line{Path: "/srv/app/link", Line: "more"}, 2},
		{file.Directory{Path: "/srv/app"}, file.Absent{Path: "/link/app"}, 2},
		{file.Directory{Path: "/srv/app"}, file.Absent{Path: "/srv/app"}, 2},
		{packages.Set{Names: []string{"curl"}}, conf, 1},
		{file.Absent{Path: "/srv/app"}, conf, 2},
		{file.Directory{Path: "/srv/app"}, conf, 1},
		{file.Directory{Path: "/srv/app"}, file.Link{Path: "/srv/app/self", Target: "."}, 1},
		{file.Directory{Path: "/srv/app"}, file.Directory{Path: "/srv/app/self"}, 1},
		{file.Directory{Path: "/srv/app"}, file.Directory{Path: "/srv/app/self", Mode: 0o700}, 2},
		{file.Directory{Path: "/srv/app"}, file.Absent{Path: "/srv/app/up/app"}, 2},
		{packages.Set{Names: []string{"curl"}}, running, 1},
		{packages.Set{Names: []string{"curl"}}, packages.Set{Absent: []string{"curl"}}, 2},
		{command.Read{Name: "test", Script: "true"}, script, 2},
		{script, nil, 1},
		{script, conf, 1},
		{script, healthy, 1},
		{command.Command{Name: "init", Script: "true", Creates: "/srv/app"}, script, 2},
		{command.Command{Name: "init", Script: "true", Creates: "/srv/app"}, healthy, 1},
	} {
		s := recipes.Must(build(t, func(h *recipes.Host) {
			ring := h.Handler("ring", bell{"ding"})
			h.Do(c.task)
			if c.between == nil {
				h.Flush()
			} else {
				h.Do(c.between)
			}
			h.DoThen(c.task, ring)
		}))
		_, isRun := c.task.(command.Run)
		_, onlyWaits := c.between.(wait.Until)
		if got := strings.Join(s.Play().Warnings, ""); strings.Contains(got, "use Task instead of Do") != (isRun && !onlyWaits) {
			t.Errorf("%s around %v warns %q", c.task, c.between, got)
		}
		notifying := slices.DeleteFunc(s.Hosts[0].Work, func(w recipes.Work) bool { return len(w.Notify) == 0 })
		if len(notifying) != c.want {
			t.Errorf("%s around %v notifies in %d steps, want %d", c.task, c.between, len(notifying), c.want)
		}
	}
}

func does(ts ...tasks.Task) recipes.RoleFunc {
	return func(h *recipes.Host) error {
		h.Do(ts...)
		return nil
	}
}

func TestBlockHasItsOwnScripts(t *testing.T) {
	seed := command.Run{Name: "seed", Script: "true"}
	s := recipes.Must(build(t, func(h *recipes.Host) {
		h.Do(seed, seed)
		h.Try(does(seed, seed))
		h.Do(seed, seed)
	}))
	if got := len(s.Hosts[0].Work); got != 3 {
		t.Errorf("the script runs %d times, want 3", got)
	}
}
