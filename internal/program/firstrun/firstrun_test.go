package firstrun_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/firstrun"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/git"
	"github.com/hrun-dev/hrun/tasks/postgresql"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/user"
)

// mistakes returns pairs of tasks that fail on a new machine, by a part of their error.
func mistakes() map[string][2]tasks.Task {
	return map[string][2]tasks.Task{
		"needs the user app":             {file.Content{Path: "/etc/app.conf", Owner: "app:app"}, user.User{Name: "app"}},
		"needs /srv/app,":                {file.Content{Path: "/srv/app/conf"}, file.Directory{Path: "/srv/app"}},
		"needs the postgresql role shop": {postgresql.Database{Name: "shop", Owner: "shop"}, postgresql.Role{Name: "shop"}},
		"needs /srv/app to be empty":     {file.Directory{Path: "/srv/app/log", Parents: true}, git.Checkout{Path: "/srv/app"}},
		"has no [Install] section":       {systemd.UnitFile{Name: "app.service", Body: "[Service]\n"}, systemd.Running("app")},
	}
}

func step(task tasks.Task) *firstrun.Step {
	return &firstrun.Step{Task: task, Title: task.String(), Host: "web"}
}

func create(m *firstrun.Machine, first, second *firstrun.Step) error {
	return errors.Join(m.Changed(first, true), m.Changed(second, true))
}

func TestMistakesOnANewMachine(t *testing.T) {
	for want, pair := range mistakes() {
		err := create(firstrun.New(), step(pair[0]), step(pair[1]))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestNoMistakeIsCertainAfterUnknownWork(t *testing.T) {
	script := step(command.Run{Name: "install", Script: "./install"})
	for name, unknownWork := range map[string]func(*firstrun.Machine){
		"an image":        (*firstrun.Machine).AssumeAnything,
		"an unknown task": func(m *firstrun.Machine) { m.Assume(nil) },
		"a failed script": func(m *firstrun.Machine) { m.Unchanged(script) },
		"a script":        func(m *firstrun.Machine) { _ = m.Changed(script, false) },
	} {
		for _, pair := range mistakes() {
			m := firstrun.New()
			unknownWork(m)
			err := create(m, step(pair[0]), step(pair[1]))
			if err != nil {
				t.Errorf("after %s: %v", name, err)
			}
		}
	}
}

func TestToleratedFailuresAreNoMistake(t *testing.T) {
	for _, pair := range mistakes() {
		first, second := step(pair[0]), step(pair[1])
		first.MayFail, second.MayFail = true, true
		err := create(firstrun.New(), first, second)
		if err != nil {
			t.Error(err)
		}
	}
}
