package ship

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// The lab tests compare these answers with those of systemd.
func TestDropInMustNotOverrideTheRelease(t *testing.T) {
	const kept, own = "aaaaaaaaaaaa-1", "opt/app/releases/r/environment (ignore_errors=no)\nopt/app/releases/r/secrets (ignore_errors=no)\n"
	const overriding = own + "default (ignore_errors=yes)"
	for _, c := range []struct {
		files, unset, dropIn, unit, stale string
		early, back                       bool
		refusal, warning                  string
	}{
		{files: own + "adds (ignore_errors=no)\nnone (ignore_errors=yes)", unset: `AB A=2 "B=a KEY \" A b"`, dropIn: "ExecStartPre=/a\n#ExecStart="},
		{files: "adds (ignore_errors=no)", refusal: "an empty EnvironmentFile="},
		{files: overriding, refusal: "default, which overrides the release's KEY"},
		{files: own + "a *.env (ignore_errors=no)", refusal: "a b.env, which overrides the release's A"},
		{files: own, unset: "B KEY", refusal: "unsets the release's KEY"},
		{files: own, unset: "KEY=squid", refusal: "unsets the release's KEY"},
		{files: overriding, unset: "A", unit: "EnvironmentFile=-/default\nUnsetEnvironment=A"},
		{files: overriding, stale: "yes", early: true},
		{files: overriding, stale: "yes", refusal: "the release's KEY"},
		{files: own, dropIn: " WorkingDirectory = /srv", stale: "yes", early: true, refusal: "x.conf sets ExecStart"},
		{files: overriding, back: true, warning: "the release's KEY"},
		{files: own, dropIn: "ExecStart=", back: true, refusal: "x.conf sets ExecStart"},
	} {
		s := app(func(s *Service) { s.Unit = c.unit })
		dir := directory(t, fstest.MapFS{
			"etc/systemd/system/app.service": {Data: []byte(s.unit("r"))},
			"opt/app/releases/r/environment": {Data: []byte(s.environment())},
			"opt/app/releases/r/secrets":     {Data: []byte("KEY=\"squid\"\n")},
			"x.conf":                         {Data: []byte(c.dropIn)},
			"adds":                           {Data: []byte("AB=1\n#A=2\nB=KEY=3\n")},
			"default":                        {Data: []byte("B=1\n KEY = squid\n")},
			"a b.env":                        {Data: []byte("A=2")},
		})
		if c.back {
			s.Release, s.SecretEnvironment = kept, nil
		}
		task := tasksOf[dropIns](t, healthyOnes(kept), s)[0]
		task.Early, task.release = c.early, "opt/app/releases/r"
		const stub = `systemctl() { printenv "$4"; }` + "\n"
		probe := exec.CommandContext(t.Context(), "sh", "-c", stub+strings.ReplaceAll(string(task.Probe()), "/etc/", "etc/"))
		probe.Dir = dir
		probe.Env = append(os.Environ(), "DropInPaths=x.conf", "EnvironmentFiles="+c.files, "UnsetEnvironment="+c.unset, "NeedDaemonReload="+c.stale)
		got := string(recipes.Must(probe.CombinedOutput()))
		change, err := task.Plan(got)
		isRefusal := (err == nil) == (c.refusal == "") && strings.Contains(fmt.Sprint(err), c.refusal)
		isWarning := (change.Warning == "") == (c.warning == "") && strings.Contains(change.Warning, c.warning)
		if !isRefusal || !isWarning || strings.Contains(got, "squid") {
			t.Errorf("%+v: printed %q; warning: %q, error: %v", c, got, change.Warning, err)
		}
	}
}

// outline returns the tests of the drop-ins, the restarts and the tasks that write a unit or a drop-in.
func outline(h *recipes.Host) string {
	var words []string
	for _, w := range h.Work {
		title := w.Task.String()
		switch {
		case title == "drop-ins of app":
			words = append(words, "test"+strings.Join(slices.Insert(w.Tags(), 0, ""), ":"))
		case title == "unit file app.service":
			words = append(words, "unit")
		case strings.HasPrefix(title, "handler restart app"):
			words = append(words, "restart")
		case strings.Contains(title, "local"):
			words = append(words, "write")
		}
	}
	return strings.Join(words, " ")
}

func TestDropInsAreTestedBeforeTheRestart(t *testing.T) {
	s := app(asItIs)
	other, same := healthyOnes("0a-1"), healthyOnes(nameOn(t, "", s))+"same\n"
	for survey, want := range map[string]string{
		"":                     "test unit test restart unit",
		other:                  "test unit test unit restart unit restart",
		other + "unfinished\n": "unit test restart unit restart",
		same:                   "unit test restart",
		same + "unfinished\n":  "unit restart test", // a refusal must not leave the unchecked release running
	} {
		known := recipes.Facts{"a": {"shipped releases of app": "machine x86_64\n" + survey}}
		play := recipestest.BuildKnowing(t, known, recipestest.Inventory(t, "[web]\na\n"), recipe(func(p *recipes.Play) error { return p.On("a", s) }))
		got := outline(play.Stages[0].Hosts[0])
		if got != want {
			t.Errorf("%q: got %q, want %q", survey, got, want)
		}
	}
}

func TestDropInsAreTestedAfterLaterWork(t *testing.T) {
	s := app(asItIs)
	known := recipes.Facts{"a": {"shipped releases of app": "machine x86_64\n" + healthyOnes(nameOn(t, "", s)) + "same\n"}}
	for _, c := range []struct {
		task                  tasks.Task
		sameStage, laterStage string
	}{
		{systemd.DropIn{Unit: "app.service", Name: "local", Body: "[Service]"}, "write test:conf", "write test:conf"},
		{file.Content{Path: "/etc/systemd/system/app.service.d/local.conf"}, "write restart test:conf", "write restart test:conf"},
		{file.Secret{Path: "/etc/local.env", Body: sh.NewSecret("sea urchin")}, "write test:app", "write"},
		{systemd.DropIn{Unit: "webapp.service", Name: "local", Body: "[Service]"}, "write test:app", "write"},
	} {
		later := recipes.Tagged(recipes.RoleFunc(func(h *recipes.Host) error {
			h.DoThen(c.task, h.Handler("restart app", systemd.Restart("app.service")))
			return nil
		}), "conf")
		both := recipe(func(p *recipes.Play) error {
			return errors.Join(p.On("a", recipes.Tagged(s, "app"), later), p.On("web", later))
		})
		play := recipestest.BuildKnowing(t, known, recipestest.Inventory(t, "[web]\na\nb\n"), both)
		got := []string{outline(play.Stages[0].Hosts[0]), outline(play.Stages[1].Hosts[0]), outline(play.Stages[1].Hosts[1])}
		want := []string{"unit test:app restart " + c.sameStage, c.laterStage, "write"}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", c.task, got, want)
		}
	}
}

func TestHarmlessLaterDropInCanBeSimulated(t *testing.T) {
	limit := recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(systemd.DropIn{Unit: "app.service", Name: "limit", Body: "[Service]\nMemoryMax=1G\n"})
		return nil
	})
	run := simulated(t, named("app"), named("other"), limit).Apply()
	if strings.Contains(run, "failed") {
		t.Errorf("the run is:\n%s", run)
	}
}
