//go:build lab

package checktest_test

import "strconv"

// systemModules generates the tasks of a playbook about accounts, units, cron and packages.
type systemModules struct{ machine }

func systemPlaybook(d dice, _ string) scenario {
	m := systemModules{newMachine(d)}
	s := m.scenario()
	s.handlers = []step{
		{name: "h01", action: call("service", "name", m.unit(), "state", "restarted"), options: []option{{"ignore_errors", "true"}}},
		{name: "h02", action: call("systemd", "daemon_reload", "true")},
	}
	a := &author{dice: d, handlers: s.handlers, tolerant: 95}
	stages := layout(d)
	for i, hosts := range stages {
		other := neighbor(stages, i)
		a.task = func() step {
			s := step{action: pick(d, m.account, m.account, m.service, m.service, m.cron, m.apt, m.path, m.path)()}
			if other != "" && d.percent(30) {
				s.set("delegate_to", other)
			}
			return s
		}
		s.stages = append(s.stages, stage{hosts: hosts, steps: a.steps(d.between(7, 10)/len(stages), 0)})
	}
	return s
}

func (m systemModules) state() string { return maybe(m.dice, 25, "absent") }

func (m systemModules) account() string {
	if uid := m.uid(); uid != 0 && m.percent(40) {
		return call("user", "name", "alice", "uid", strconv.FormatInt(uid, 10))
	}
	return pick(m.dice,
		call("group", "name", m.group(), "state", m.state()),
		call("group", "name", "crew", "gid", maybe(m.dice, 50, "2001")),
		call("user", "name", m.user(), "shell", maybe(m.dice, 60, m.shell())),
		call("user", "name", m.user(), "groups", m.group(), "append", maybe(m.dice, 50, "true")),
		call("user", "name", m.user(), "group", m.group()),
		call("user", "name", m.user(), "state", "absent", "remove", maybe(m.dice, 50, "true")),
	)
}

func (m systemModules) service() string {
	module, file := pick(m.dice, "systemd", "service"), "/etc/systemd/system/toyjob.service"
	return pick(m.dice,
		call("copy", "dest", file, "content", m.unitFile()),
		pick(m.dice, call("file", "path", file, "state", "absent"), call("systemd", "daemon_reload", "true")),
		call(module, "name", m.unit(), "state", pick(m.dice, "started", "stopped")),
		call(module, "name", m.unit(), "enabled", pick(m.dice, "true", "false")),
		call("systemd", "name", m.unit(), "state", "started", "enabled", "true", "daemon_reload", maybe(m.dice, 50, "true")),
	)
}

func (m systemModules) cron() string {
	where := pick(m.dice, nil, []string{"user", m.user()}, []string{"user", "root", "cron_file", "toyjobs"})
	job := []string{"name", pick(m.dice, "toy1", "toy2"), "minute", "0", "hour", pick(m.dice, "1", "2"), "job", "true", "state", m.state()}
	return call("cron", append(job, where...)...)
}

func (m systemModules) apt() string {
	return pick(m.dice,
		call(pick(m.dice, "apt", "package"), "name", m.pkg(), "state", "present"),
		call("apt", "name", m.pkg(), "update_cache", maybe(m.dice, 50, "true")),
		call("apt", "name", m.pkg(), "state", "absent", "purge", maybe(m.dice, 50, "true")),
	)
}

func (m systemModules) path() string {
	file, owner, group := m.file("{{ dir }}"), maybe(m.dice, 60, m.user()), maybe(m.dice, 40, m.group())
	return pick(m.dice,
		call("copy", "dest", file, "content", pick(m.dice, "port=1\n", "port=2\n"), "owner", owner, "group", group),
		call("file", "path", file, "owner", m.user(), "group", group),
		call("file", "path", m.directory("{{ dir }}"), "state", "directory", "owner", owner),
		call("lineinfile", "path", file, "line", pick(m.dice, "port=1", "port=2"), "create", maybe(m.dice, 50, "true")),
		pick(m.dice, call("file", "path", file, "state", "absent"), call("stat", "path", file)),
	)
}
