package ship

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// The lab tests compare these answers with those of systemd.
func TestDropInMustNotOverrideTheRelease(t *testing.T) {
	const kept, own = "aaaaaaaaaaaa-1", "\t\tDropIn Path: x.conf\n\t\tEnvironmentFile: /release\n"
	const overriding = own + "EnvironmentFile: -default"
	for _, c := range []struct {
		dump, dropIn     string
		back             bool
		refusal, warning string
	}{
		{dump: own + "EnvironmentFile: adds\nEnvironmentFile: -none", dropIn: "ExecStartPre=/a\n#ExecStart="},
		{dump: own + "UnsetEnvironment: AB\nUnsetEnvironment: A=2\nUnsetEnvironment: B=a KEY b"},
		{dump: "DropIn Path: x.conf\nEnvironmentFile: adds", refusal: "an empty EnvironmentFile="},
		{dump: overriding, refusal: "default, which overrides the release's KEY"},
		{dump: own + "EnvironmentFile: a *.env", refusal: "a b.env, which overrides the release's A"},
		{dump: own + "UnsetEnvironment: B\nUnsetEnvironment: KEY", refusal: "unsets the release's KEY"},
		{dump: own + "UnsetEnvironment: KEY=squid", refusal: "unsets the release's KEY"},
		{dump: own, dropIn: " WorkingDirectory = /srv", refusal: "x.conf sets ExecStart"},
		{dump: overriding, back: true, warning: "the release's KEY"},
		{dropIn: "ExecStart=", back: true, refusal: "x.conf sets ExecStart"},
		{warning: "cannot tell"},
	} {
		s := app(asItIs)
		dir := directory(t, fstest.MapFS{
			"opt/app/releases/r/files/run":   {},
			"opt/app/current":                {Data: []byte("releases/r/files"), Mode: fs.ModeSymlink},
			"systemd-analyze":                {Data: []byte("#!/bin/sh\nprintenv DUMP"), Mode: 0o700},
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
		task.release = "opt/app/releases/r"
		run := func(script sh.Script) string {
			const stub = "systemctl() { echo x.conf; }\n"
			probe := exec.CommandContext(t.Context(), "sh", "-c", stub+strings.NewReplacer("/etc/", "etc/", "/opt/", "opt/").Replace(string(script)))
			probe.Dir = dir
			probe.Env = append(os.Environ(), "DUMP="+c.dump, "PATH="+dir+":"+os.Getenv("PATH"))
			return string(recipes.Must(probe.CombinedOutput()))
		}
		found := recipes.Must(s.parse(healthyOnes(kept) + run(s.findOverrides())))
		if found.overridden != (c.refusal != "" || c.back) {
			t.Errorf("%+v: the survey has found an override: %v", c, found.overridden)
		}
		got := run(task.Probe())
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
		"":                     "test test unit restart unit",
		other:                  "test test unit restart unit restart",
		other + "unfinished\n": "test unit restart unit restart",
		same:                   "test unit restart",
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
		{systemd.DropIn{Unit: "app.service", Name: "local", Body: "[Service]"}, "write test:app test:conf", "write test:conf"},
		{file.Content{Path: "/etc/systemd/system/app.service.d/local.conf"}, "write test:app test:conf", "write test:conf"},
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
		want := []string{"test:app unit restart " + c.sameStage, c.laterStage, "write"}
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

func TestLaterDropInLeavesTheOrderOfHandlers(t *testing.T) {
	later := recipes.RoleFunc(func(h *recipes.Host) error {
		restart := h.Handler("bounce", systemd.Restart("app.service"))
		restart.Rolling = &recipes.Rolling{Name: "roll"}
		h.DoThen(file.Content{Path: "/etc/systemd/system/app.service.d/limit.conf"}, restart, h.Handler("warm", command.Action{Script: "warm"}))
		return nil
	})
	both := recipe(func(p *recipes.Play) error { return errors.Join(p.On("web", named("app")), p.On("a", later)) })
	run := recipestest.Simulate(t, recipestest.Build(t, recipestest.Inventory(t, "[web]\na\n"), both)).Apply()
	before, after, _ := strings.Cut(run, "handler bounce")
	if strings.Contains(before, "handler warm") || strings.Count(after, "handler warm") != 1 {
		t.Errorf("the run is:\n%s", run)
	}
}

func TestFilteredRunTestsTheDropInsBeforeItRestarts(t *testing.T) {
	s := app(asItIs)
	writer := func(tag string) recipes.Role {
		return recipes.Tagged(recipes.RoleFunc(func(h *recipes.Host) error {
			h.DoThen(systemd.DropIn{Unit: "app.service", Name: "local-" + tag, Body: "[Service]"}, h.Handler("restart app", systemd.Restart("app.service")))
			return nil
		}), tag)
	}
	all := recipe(func(p *recipes.Play) error {
		return p.On("a", writer("early"), recipes.Tagged(s, "app"), writer("limits"), writer("env"))
	})
	for _, c := range []struct{ survey, tags, skip, want string }{
		{tags: "early", want: "write test:app:early restart"},
		{tags: "app", want: "test:app test:app:early unit restart test:app"},
		{tags: "limits", want: "restart write test:limits"},
		{tags: "env", want: "restart write test:env"},
		{skip: "early limits", want: "test:app unit restart write test:app test:env"},
		{survey: "overridden\n", tags: "env", want: "write test:env"},
	} {
		known := recipes.Facts{"a": {"shipped releases of app": "machine x86_64\n" + healthyOnes(nameOn(t, "", s)) + "same\n" + c.survey}}
		filter := recipes.Filter{Tags: strings.Fields(c.tags), SkipTags: strings.Fields(c.skip)}
		h := recipes.Must(filter.Build(t.Context(), known, recipestest.Inventory(t, "a\n"), nil, all)).Stages[0].Hosts[0]
		got := outline(h)
		if got != c.want || (len(h.Handlers) == 0) != (c.survey != "") {
			t.Errorf("%+v: got %q, and the handlers %v", c, got, h.Handlers)
		}
	}
}
