//go:build lab

package service_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/service"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// twice requires two services before and after a script that stops them.
type twice struct{}

func (twice) Build(p *recipes.Play) error {
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		daemon := service.Service{Name: "daemon", State: service.Started}
		job := service.Service{Name: "job", State: service.Started}
		h.Do(
			systemd.UnitFile{Name: "daemon.service", Body: "[Service]\nRestart=always\nExecStart=/bin/sleep infinity\n"},
			systemd.UnitFile{Name: "job.service", Body: "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'echo ran >>/root/job'\n"},
		)
		h.Do(daemon, job, command.Run{Name: "stop", Script: "systemctl stop daemon job"}, daemon, job)
		return nil
	}))
}

func TestLabRepeatedStartRestoresADaemonButRunsNoJobTwice(t *testing.T) {
	boxes := containertest.Start(t, "a\n", vm.Parameters{})
	result, err := runner.New(boxes.Inventory, boxes.Options()).Apply(t.Context(), twice{})
	if err != nil {
		t.Fatal(err)
	}
	if got := boxes.Sh("a", "systemctl is-active daemon; cat /root/job"); got != "active\nran\n" {
		t.Errorf("the host has %q", got)
	}
	if len(result.Warnings) != 1 || !strings.Contains(result.Warnings[0], "service job is due at a later call of Do") {
		t.Errorf("warnings: %q", result.Warnings)
	}
}
