//go:build lab

package systemd_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// site has tasks, which notify the handler if there is one.
type site struct {
	work    []tasks.Task
	handler tasks.Action
}

func do(work ...tasks.Task) site { return site{work: work} }

func (s site) Build(p *recipes.Play) error { return p.On("box", s) }

func (s site) On(h *recipes.Host) error {
	if s.handler == nil {
		h.Do(s.work...)
		return nil
	}
	h.DoThen(s.work[0], h.Handler("handler", s.handler))
	return nil
}

type box struct{ *containertest.Containers }

func (b box) fails(t *testing.T, s site, want string) {
	t.Helper()
	_, err := b.Try(s)
	if err == nil || !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("%v: got %v, want %q", s, err, want)
	}
}

func (b box) passes(t *testing.T, s site) {
	t.Helper()
	_, err := b.Try(s)
	if err != nil {
		t.Errorf("%v: %v", s, err)
	}
}

func (b box) wantState(t *testing.T, unit, want string) {
	t.Helper()
	got := strings.TrimSpace(b.Sh("box", sh.Cmd("systemctl", "show", "--value", "-p", "ActiveState", unit)))
	if got != want {
		t.Errorf("%s is %s, want %s", unit, got, want)
	}
}

func TestLabUnits(t *testing.T) {
	b := box{containertest.Start(t, "box", vm.Parameters{})}
	b.Sh("box", `cd /lib/systemd/system &&
printf '[Service]\nType=oneshot\nRemainAfterExit=on\nExecStart=/bin/true\nExecReload=/bin/true\n[Install]\nWantedBy=multi-user.target\n' >db.service &&
printf '[Unit]\nPartOf=db.service\n[Service]\nExecStartPre=/bin/grep -q good /etc/db-%%i\nExecStart=/bin/sleep infinity\n' >db@.service &&
printf '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n' >web.service &&
mkdir db.service.wants && ln -s ../db@.service db.service.wants/db@main.service &&
echo good | tee /etc/db-main >/etc/db-extra && systemctl daemon-reload && systemctl start db db@extra && ! systemctl start db@old`)
	t.Run("parts", b.testParts)
	t.Run("part that ends", b.testPartThatEnds)
	t.Run("timers", b.testTimers)
	t.Run("impossible states", b.testImpossibleStates)
	t.Run("drop-in for several slices", b.testSliceDropIn)
}

func (b box) testSliceDropIn(t *testing.T) {
	limit := systemd.DropIn{Unit: "lab-.slice", Name: "tasks", Body: "[Slice]\nTasksMax=4321\n"}
	b.Sh("box", "systemctl start lab-a.slice")
	b.passes(t, do(limit))
	b.Sh("box", "systemctl show -p TasksMax lab-a.slice | grep -x TasksMax=4321")
	limit.Body, limit.Absent = "", true
	b.passes(t, do(limit))
}

// testImpossibleStates has the failures that a simulation predicts from a unit's file.
func (b box) testImpossibleStates(t *testing.T) {
	static := systemd.UnitFile{Name: "static.service", Body: "[Service]\nExecStart=/bin/sleep infinity\n"}
	b.fails(t, do(static, systemd.Running("static")), "no [Install] section")
	job := systemd.UnitFile{Name: "once.service", Body: "[Service]\nType=oneshot\nExecStart=/bin/true\n"}
	_, err := b.Try(do(job, systemd.Unit{Name: "once", State: systemd.Started}))
	drift, isDrift := errors.AsType[*runner.DriftError](err)
	if !isDrift || !strings.Contains(drift.Stderr, "add RemainAfterExit=yes") {
		t.Errorf("the oneshot service fails with %#v", err)
	}
}

func (b box) testParts(t *testing.T) {
	set := func(part, body string) site {
		return site{[]tasks.Task{file.Content{Path: "/etc/db-" + part, Body: body}}, systemd.Restart("db")}
	}
	b.fails(t, set("main", "bad"), "db@main")
	b.fails(t, set("main", "bad"), "db@main")
	b.fails(t, set("main", "worse"), "db@main")
	result, err := runner.New(b.Inventory, b.Options()).Apply(t.Context(), do(systemd.Running("db")))
	if err != nil || !strings.Contains(fmt.Sprint(result.Warnings), "db@main.service has failed") {
		t.Errorf("warnings %q: %v", result.Warnings, err)
	}
	b.passes(t, set("main", "good"))
	b.wantState(t, "db@main", "active")

	// The unit does not want this part, so nothing starts it again.
	b.fails(t, set("extra", "bad"), "db@extra")
	b.fails(t, set("extra", "good"), "db@extra")
	b.Sh("box", "systemctl reset-failed db@extra")
	b.passes(t, set("extra", "good"))
	b.wantState(t, "db@extra", "inactive")
	b.wantState(t, "db@old", "failed")

	// A part that cannot start for its dependency is inactive rather than failed.
	b.Sh("box", `cd /lib/systemd/system && mkdir db@main.service.d &&
printf '[Unit]\nRequires=disk.service\nAfter=disk.service\n' >db@main.service.d/disk.conf &&
printf '[Service]\nType=oneshot\nExecStart=/bin/grep -q good /etc/db-disk\n' >disk.service && systemctl daemon-reload`)
	b.fails(t, set("disk", "bad"), "db@main")
	b.wantState(t, "db@main", "inactive")
	b.fails(t, set("disk", "bad"), "db@main")
	b.passes(t, set("disk", "good"))
	b.wantState(t, "db@main", "active")

	b.Sh("box", `printf '%s\n' AssertPathExists=!/etc/db-lost ConditionPathExists=!/etc/db-off >>/lib/systemd/system/db@main.service.d/disk.conf &&
systemctl daemon-reload`)
	b.fails(t, set("lost", ""), "db@main")
	b.passes(t, set("off", ""))
	b.wantState(t, "db@main", "inactive")
}

// As for systemd, a part that exits with 0 has not failed. Only Stable says that it must keep running.
func (b box) testPartThatEnds(t *testing.T) {
	b.Sh("box", `cd /lib/systemd/system &&
printf '[Unit]\nWants=worker.service\n[Service]\nType=oneshot\nRemainAfterExit=on\nExecStart=/bin/true\n' >queue.service &&
printf '[Unit]\nPartOf=queue.service\n[Service]\nExecStart=/bin/sh /etc/worker\n' >worker.service &&
echo 'exec sleep infinity' >/etc/worker && systemctl daemon-reload && systemctl start queue`)
	b.passes(t, site{[]tasks.Task{file.Content{Path: "/etc/worker", Body: "exit 0\n"}}, systemd.Restart("queue")})
	b.passes(t, do(systemd.Unit{Name: "queue", State: systemd.Started}))
	b.wantState(t, "worker", "inactive")
	b.fails(t, do(systemd.Unit{Name: "worker", State: systemd.Started, Stable: true}), "unit worker: script exited with status 1")
}

func (b box) testTimers(t *testing.T) {
	timer := func(name string) systemd.Timer {
		return systemd.Timer{Name: name, Command: "/bin/true", OnCalendar: []string{"daily"}}
	}
	for _, name := range []string{"web", "db", "sshd"} {
		_, err := runner.New(b.Inventory, b.Options()).Check(t.Context(), do(timer(name)))
		if !strings.Contains(fmt.Sprint(err), "is a daemon") {
			t.Errorf("check of %s: %v", name, err)
		}
		b.fails(t, do(timer(name)), "is a daemon")
	}
	b.fails(t, do(file.Content{Path: "/lib/systemd/system/new.service", Body: "[Service]\nType=notify\nExecStart=/bin/sleep 9\n"}, timer("new")), "is a daemon")
	b.Sh("box", "cd /etc/systemd/system && ! ls | grep -E '^(web|db|new).*[.](service|timer)$'")
	b.passes(t, do(timer("fstrim"), timer("apt-daily")))

	b.Sh("box", `printf '[Service]\nType=oneshot\nExecStart=/bin/true\n' >/etc/systemd/system/web.service && systemctl daemon-reload`)
	b.fails(t, do(timer("web")), "once with Absent")
	b.passes(t, do(systemd.Timer{Name: "web", Command: "/bin/true", Absent: true}, systemd.Unit{Name: "web", State: systemd.Started}))
	b.wantState(t, "web", "active")
}
