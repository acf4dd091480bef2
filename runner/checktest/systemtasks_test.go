//go:build lab

package checktest_test

import (
	"path"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/cron"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/user"
)

func systemRecipe(d dice, root string) scenario {
	m := newMachine(d)
	s := m.scenario()
	s.handlers = []step{{name: "h01", action: "cron"}, {name: "h02"}}
	p := &programmer{dice: d, handlers: s.handlers, tolerant: 95}
	p.task = func(d dice, host string) tasks.Task {
		return systemTask(machine{d, m.toy, m.unmodeled}, path.Join(root, host))
	}
	stages := layout(d)
	for i, hosts := range stages {
		p.delegate = neighbor(stages, i)
		s.stages = append(s.stages, stage{hosts: hosts, steps: p.steps(d.between(7, 10)/len(stages), 0)})
	}
	return s
}

func systemTask(m machine, home string) tasks.Task {
	owner, job := m.user()+":"+pick(m.dice, "root", m.group()), pick(m.dice, "toy1", "toy2")
	account := pick[tasks.Task](m.dice,
		user.Group{Name: m.group(), Absent: m.percent(25)},
		user.Group{Name: "crew", GID: maybe[int64](m.dice, 50, 2001)},
		user.User{Name: m.user(), Shell: maybe(m.dice, 60, m.shell()), CreateHome: m.percent(50)},
		user.User{Name: m.user(), Groups: pick(m.dice, user.In(m.group()), user.OnlyIn(m.group()))},
		user.User{Name: m.user(), Group: m.group()},
		user.User{Name: "alice", UID: m.uid()},
		user.User{Name: m.user(), Absent: true, RemoveHome: m.percent(50)},
	)
	unit := pick[tasks.Task](m.dice,
		systemd.UnitFile{Name: "toyjob.service", Body: m.unitFile()},
		pick[tasks.Task](m.dice,
			systemd.UnitFile{Name: "toyjob.service", Absent: true},
			systemd.DropIn{Unit: m.unit() + ".service", Name: "site", Body: "[Service]\nNice=1\n"},
		),
		systemd.Unit{Name: m.unit(), State: pick(m.dice, systemd.Started, systemd.Stopped)},
		systemd.Unit{Name: m.unit(), Boot: pick(m.dice, systemd.Enabled, systemd.Disabled)},
		pick(m.dice, systemd.Running(m.unit()), systemd.Off(m.unit())),
	)
	schedule := pick[tasks.Task](m.dice,
		cron.Job{Name: job, Schedule: pick(m.dice, "@yearly", "0 1 1 1 *"), Command: "true", User: maybe(m.dice, 50, m.user())},
		cron.Job{Name: job, Absent: true},
		file.Absent{Path: "/etc/cron.d/" + job},
	)
	set := pick(m.dice,
		packages.Set{Names: []string{m.pkg()}},
		packages.Set{Names: []string{m.toy}},
		packages.Set{Absent: []string{m.pkg()}, Purge: m.percent(50)},
	)
	entry := pick[tasks.Task](m.dice,
		file.Content{Path: m.file(home), Body: pick(m.dice, "port=1\n", "port=2\n"), Owner: maybe(m.dice, 60, owner)},
		file.Attributes{Path: m.file(home), Owner: owner},
		file.Directory{Path: m.directory(home), Owner: maybe(m.dice, 60, owner)},
		file.Line{Path: m.file(home), Line: pick(m.dice, "port=1", "port=2"), Create: m.percent(50)},
		file.Absent{Path: m.file(home)},
	)
	return pick[tasks.Task](m.dice, account, account, unit, unit, schedule, set, entry, entry)
}
