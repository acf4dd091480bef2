package ship

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestConflictsOnTheHost(t *testing.T) {
	const unit, data = "etc/systemd/system/app.service", "var/lib/app/"
	for _, c := range []struct {
		want, owner, unit string
		files             fstest.MapFS
	}{
		{files: fstest.MapFS{unit: {Data: []byte(unitHeader)}}},
		{want: "not the unit of a release", files: fstest.MapFS{unit: {}}},
		{want: "belongs to root", owner: "root", files: fstest.MapFS{data + ".db": {}}},
		{owner: "app", files: fstest.MapFS{data + "db": {}}},
		{owner: "root", files: fstest.MapFS{data + "lost+found": {}}},
		{owner: "root", files: fstest.MapFS{data + "db": {}, "opt/app/healthy": {}}},
		{owner: "www", unit: "User=www", files: fstest.MapFS{data + "db": {}}},
	} {
		s := Service{Name: "app", Unit: c.unit}
		stubs := "systemctl() { :; }; stat() { echo " + c.owner + "; }\n"
		script := strings.NewReplacer("/etc/", "etc/", "/var/", "var/", "/opt/", "opt/").Replace(string(s.findConflicts()))
		probe := exec.CommandContext(t.Context(), "sh", "-c", stubs+script)
		probe.Dir = directory(t, c.files)
		got, err := probe.Output()
		if err != nil {
			t.Fatal(err)
		}
		_, err = s.parse(string(got))
		if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

type stages struct{ first, second Service }

func (s stages) Build(p *recipes.Play) error {
	return errors.Join(p.On("web1", s.first), p.On("all", s.second))
}

func TestTwoServicesOfOneName(t *testing.T) {
	for what, edit := range map[string]func(*Service){
		"environment": func(s *Service) { s.Environment["A"] = "2" },
		"secret":      func(s *Service) { s.SecretEnvironment["KEY"] = sh.NewSecret("another") },
	} {
		simulated := program.WithBuild(t.Context(), func(b *program.Build) { b.Simulation.Active = true })
		_, err := recipes.BuildContext(simulated, nil, recipestest.Inventory(t, "web1\n"), nil, stages{app(asItIs), app(edit)})
		if !strings.Contains(fmt.Sprint(err), "two different services") {
			t.Errorf("with another %s: %v", what, err)
		}
	}
}

// canary ships to one host, and then to all.
type canary struct{ Color string }

func (c canary) Build(p *recipes.Play) error {
	s := app(func(s *Service) { s.Environment["COLOR"] = c.Color })
	return stages{s, s}.Build(p)
}

func TestServiceMayRepeatAndDifferBetweenHosts(t *testing.T) {
	inv := recipestest.Inventory(t, "all: {hosts: {web1: {app: {color: red}}, web2: {app: {color: blue}}, web3: {}}}")
	run := recipestest.Simulate(t, recipestest.Build(t, inv, recipes.Bind("app", canary{}))).Apply()
	if !strings.Contains(run, `COLOR="red"`) || !strings.Contains(run, `COLOR="blue"`) {
		t.Errorf("the hosts do not get their own releases:\n%s", run)
	}
}
