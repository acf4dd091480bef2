package recipestest_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/pip"
)

func pipInstall(names ...string) pip.Packages {
	return pip.Packages{Names: names, Virtualenv: "/srv/venv"}
}

func pipRemove(names ...string) pip.Packages {
	return pip.Packages{Absent: names, Virtualenv: "/srv/venv"}
}

func TestPythonPackagesThatUndoEachOther(t *testing.T) {
	for name, pair := range map[string][2]tasks.Task{
		"two versions":        {pipInstall("lib==1.0", "other==3"), pipInstall("lib==2.0", "other")},
		"version and a range": {pipInstall("lib>=2"), pipInstall("lib==1.0")},
		"install and remove":  {pipInstall("My_Lib[extra]"), pipRemove("my-lib")},
		"remove and install":  {pipRemove("lib"), pipInstall("lib")},
	} {
		play := alone(t, inOrder(pair[0], pair[1]))
		world := recipestest.Simulate(t, play)
		world.Apply()
		for i, run := range []string{world.Apply(), world.Apply(), recipestest.SimulateAfter(t, play, play).Apply()} {
			_, rest, hasFirst := strings.Cut(run, pair[0].String()+"\n")
			if !hasFirst || !strings.Contains(rest, pair[1].String()+"\n") || strings.Contains(run, "other==3 satisfied") {
				t.Errorf("%s, run %d:\n%s", name, i, run)
			}
		}
	}
}

func TestPythonPackagesThatMayAgree(t *testing.T) {
	for name, list := range map[string][]tasks.Task{
		"any and one version": {pipInstall("lib==2.0"), pipInstall("lib", "other")},
		"one version":         {pipInstall("lib==2.0"), pipInstall("lib==2.0.0", "other")},
		"a local version":     {pipInstall("lib==2.0"), pipInstall("lib==2.0+cpu")},
		"two ranges":          {pipInstall("lib>=1,!=2"), pipInstall("lib>=2,!=1")},
		"a wildcard":          {pipInstall("lib==1.*"), pipInstall("lib>=1.5,!=1.5")},
		"other packages":      {pipInstall("lib"), pipRemove("other")},
		"two environments":    {pipInstall("lib==1.0"), pip.Packages{Names: []string{"lib==2.0"}, Virtualenv: "/srv/other"}},
		"perhaps two users":   {pip.Packages{Names: []string{"lib==1.0"}}, pip.Packages{Names: []string{"lib==2.0"}}},
	} {
		world := recipestest.Simulate(t, alone(t, inOrder(list...)))
		world.Apply()
		if left := world.Apply(); left != "" {
			t.Errorf("%s:\n%s", name, left)
		}
	}
}

func TestRemovalOfAnEarlierPythonPackage(t *testing.T) {
	lib, removal := pipInstall("lib==1.0"), pipRemove("lib")
	script := command.Command{Name: "clean", Script: "./clean", Creates: "/srv/clean"}
	elsewhere := pip.Packages{Names: []string{"lib"}, Virtualenv: "/srv/other"}
	for name, e := range map[string]edit{
		"installed":             becomes("work", lib, removal),
		"beside another":        replaces("work", restarting{lib, elsewhere}, elsewhere, removal),
		"replaced":              becomes("work", lib, pipInstall("new"), removal),
		"only elsewhere":        becomes("", elsewhere, removal),
		"removed already":       replaces("", restarting{lib, pipRemove("lib", "other")}, removal),
		"script in between":     becomes("", lib, script, removal),
		"environment goes away": becomes("", lib, file.Absent{Path: "/srv/venv", Recursive: true}, removal),
	} {
		world := recipestest.SimulateAfter(t, alone(t, inOrder(e.of("1")...)), alone(t, inOrder(e.of("2")...)))
		if run := world.Apply(); strings.Contains(run, "lib: 1.0 -> absent") != (e.want != "") {
			t.Errorf("%s: the upgrade shows %q", name, run)
		}
		if left := world.Apply(); left != "" {
			t.Errorf("%s: the next run:\n%s", name, left)
		}
	}
}
