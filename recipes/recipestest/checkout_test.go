package recipestest_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/archive"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/mount"
	"github.com/hrun-dev/hrun/tasks/pip"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/user"
)

func checkout(path string) git.Checkout {
	return git.Checkout{URL: "https://example.com/a", Path: path, Version: "main"}
}

func virtualenv(path string) pip.Packages {
	return pip.Packages{Names: []string{"lib"}, Virtualenv: path}
}

func TestCloneIntoAnOccupiedDirectory(t *testing.T) {
	dir, env, clone := directory("/srv/app"), content("/srv/app/.env"), checkout("/srv/app")
	forced := clone
	forced.Force = true
	for _, list := range [][]tasks.Task{ // the last but one is in the way
		{dir, env, clone},
		{dir, env, forced},
		{dir, directory("/srv/app/log"), clone},
		{virtualenv("/srv/app/venv"), clone},
		{virtualenv("/opt/app"), checkout("/opt/app")},
		{install("git"), user.User{Name: "app", CreateHome: true}, checkout("/srv/other"), dir, env, clone},
	} {
		why := applyAlone(t, inOrder(list...))
		if !strings.Contains(why, "to be empty, but the earlier "+list[len(list)-2].String()+" (") {
			t.Errorf("%v: the test ends with %q", list, why)
		}
	}
}

func TestClonesThatMayWork(t *testing.T) {
	dir, env, clone := directory("/srv/app"), content("/srv/app/.env"), checkout("/srv/app")
	script := command.Run{Name: "prepare", Script: "./prepare"}
	for name, role := range map[string]func(*recipes.Host){
		"right order":     inOrder(dir, clone, env, virtualenv("/srv/app/venv"), clone),
		"beside it":       inOrder(dir, env, virtualenv("/srv/app/src-venv"), checkout("/srv/app/src")),
		"in a virtualenv": inOrder(virtualenv("/srv/app"), checkout("/srv/app/src")),
		"only a removal":  inOrder(dir, pip.Packages{Absent: []string{"lib"}, Virtualenv: "/srv/app/venv"}, clone),
		"file removed":    inOrder(dir, env, file.Absent{Path: env.Path}, clone),
		"all removed":     inOrder(dir, env, file.Absent{Path: dir.Path, Recursive: true}, clone),
		"purged":          inOrder(dir, env, file.Tree{Path: dir.Path, Purge: true}, clone),
		"through a link":  inOrder(dir, env, file.Link{Path: "/srv/current", Target: "app"}, file.Absent{Path: "/srv/current/.env"}, clone),
		"script before":   inOrder(script, dir, env, clone),
		"script between":  inOrder(dir, env, script, clone),
		"service":         inOrder(dir, env, systemd.Running("prepare"), clone),
		"mount":           inOrder(dir, env, mount.Mount{Path: dir.Path, Source: "/dev/sdb", Type: "ext4"}, clone),
		"archive":         inOrder(archive.Extracted{Source: "/tmp/a.tar", Into: dir.Path}, env, clone),
		"by hand":         inOrder(dir, directory("/srv/app/.git"), env, clone),
		"of a package":    inOrder(install("app"), content("/opt/app/.env"), checkout("/opt/app")),
		"standard":        inOrder(content("/etc/motd"), checkout("/etc")),
		"ignored":         func(h *recipes.Host) { h.Do(dir, env); h.Task(clone).IgnoreFailure() },
		"ignored file":    func(h *recipes.Host) { h.Task(env).IgnoreFailure(); h.Do(clone) },
		"removed if changed": func(h *recipes.Host) {
			h.Do(dir)
			written := h.Task(env)
			h.Task(file.Absent{Path: env.Path}).IfChanged(written)
			h.Do(clone)
		},
	} {
		why := applyAlone(t, role)
		if why != "" {
			t.Errorf("%s: %s", name, why)
		}
	}
}

func TestHostsMayHaveTheCheckout(t *testing.T) {
	dir, clone := directory("/srv/app"), checkout("/srv/app")
	play := alone(t, inOrder(dir, content("/srv/app/.env"), clone))
	for _, task := range []sampledTask{dir, clone} {
		world := recipestest.Simulate(t, play)
		_, after := task.Sample()
		world.Prints("a", task.String(), after)
		world.Apply()
	}
	clone.Version = "old"
	recipestest.SimulateAfter(t, alone(t, inOrder(clone)), play).Apply()
}
