package checktest_test

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
)

func TestFileModules(t *testing.T) {
	family{generate: filePlaybook, language: playbooks(), site: scratchSite, seeds: soak.Cases(4, 1000)}.test(t)
}

// fileModules generates the tasks of a playbook about files.
type fileModules struct {
	tree
	author         *author
	root, neighbor string
	stateOnly      bool
}

func filePlaybook(d dice, root string) scenario {
	s := tree{d}.scenario()
	a := &author{dice: d, tolerant: 90}
	m := &fileModules{tree: tree{d}, author: a, root: root, stateOnly: s.stateOnly}
	s.handlers = []step{
		{name: "h01", action: call("lineinfile", "path", "{{ dir }}/app.conf", "line", "reloaded=1", "create", "true")},
		{name: "h02", action: call("copy", "dest", "{{ dir }}/db.conf", "content", m.text())},
	}
	if !s.stateOnly {
		s.handlers[1].action = call("shell", "cmd", "echo h02 >>{{ dir }}.log")
	}
	a.task, a.handlers = m.task, s.handlers
	stages := layout(d)
	for i, hosts := range stages {
		m.neighbor = neighbor(stages, i)
		s.stages = append(s.stages, stage{hosts: hosts, steps: a.steps(d.between(7, 11)/len(stages), 0)})
	}
	return s
}

func (m *fileModules) in(name string) string {
	return m.home("{{ dir }}", m.root, m.neighbor) + "/" + name
}

func (m *fileModules) path() string { return m.in(m.file()) }

func (m *fileModules) someMode() string { return octal(maybe(m.dice, 35, m.mode())) }

func (m *fileModules) task() step {
	kinds := []func() step{
		m.copy, m.copy, m.copy, m.template, m.entry, m.entry, m.entry, m.lineInFile, m.lineInFile, m.lineInFile,
		m.blockInFile, m.replace, m.iniFile, m.iniFile, m.setFact, m.controlFile,
	}
	if !m.stateOnly {
		kinds = append(kinds, m.command, m.command, m.command, m.query, m.query, m.query, m.query)
	}
	s := pick(m.dice, kinds...)()
	if s.options == nil && m.percent(8) {
		s.set("delegate_to", pick(m.dice, "localhost", "a", "b"))
	}
	return s
}

func (m *fileModules) copy() (s step) {
	dest := m.path()
	source := pick(m.dice,
		[]string{"content", m.text()},
		[]string{"content", m.text(), "force", "false"},
		[]string{"content", "port=" + m.author.word() + "\n", "follow", maybe(m.dice, 40, "true")},
		[]string{"src", m.path(), "remote_src", "true"},
	)
	if m.percent(10) {
		dest = m.in("{{ item }}")
		s.set("loop", fmt.Sprintf("[%s, %s]", m.file(), m.file()))
	}
	s.action = call("copy", append([]string{"dest", dest, "mode", m.someMode()}, source...)...)
	return s
}

// controlFile writes a file on the control node, copies it to the host, or does both.
func (m *fileModules) controlFile() step {
	source := m.root + "/control/source.conf"
	if m.percent(55) {
		return step{action: call("copy", "src", source, "dest", m.path())}
	}
	action := pick(m.dice,
		call("copy", "dest", source, "content", m.text()),
		call("lineinfile", "path", source, "line", m.line(), "create", "true"),
	)
	// One option, since hosts would race for the file if shrinking removed run_once alone.
	return step{action: action, options: []option{{"<<", "{delegate_to: localhost, run_once: true}"}}}
}

func (m *fileModules) template() step {
	return step{action: call("template", "src", "app.j2", "dest", m.path(), "mode", m.someMode())}
}

func (m *fileModules) entry() step {
	link, target := m.link()
	return step{action: call("file", pick(m.dice,
		[]string{"path", m.path(), "state", "absent"},
		[]string{"path", m.path(), "mode", octal(m.mode())},
		[]string{"path", m.path(), "state", "touch", "mode", m.someMode(), "modification_time", "preserve", "access_time", "preserve"},
		[]string{"path", m.in(m.directory()), "state", "directory", "mode", octal(maybe(m.dice, 50, m.directoryMode()))},
		[]string{"path", m.in(m.directory()), "state", pick(m.dice, "directory", "absent")},
		[]string{"path", m.in("etc"), "state", "directory", "recurse", "true", "mode", "u=rwX,go=rX"},
		[]string{"path", m.in(link), "state", "link", "src", target, "force", "true", "follow", "false"},
		[]string{"path", m.in(pick(m.dice, "hard.conf", "new.conf")), "state", "hard", "src", m.in("db.conf"), "force", "true"},
	)...)}
}

func (m *fileModules) lineInFile() (s step) {
	line := m.line()
	switch n := m.IntN(100); {
	case n < 15:
		line = "{{ item }}"
		s.set("loop", fmt.Sprintf("[%s, %s]", m.line(), m.line()))
	case n < 22:
		line = "name={{ item | default('none') }}"
		s.set("loop", `"{{ names | default([]) }}"`)
	}
	s.action = call("lineinfile", append([]string{"path", m.path()}, pick(m.dice,
		[]string{"line", line},
		[]string{"line", line, "create", "true", "mode", m.someMode()},
		[]string{"line", line, "regexp", "^" + m.key()},
		[]string{"line", line, "insertbefore", "BOF"},
		[]string{"line", line, "insertafter", "^port"},
		[]string{"regexp", "^" + m.key(), "state", "absent"},
	)...)...)
	return s
}

func (m *fileModules) blockInFile() step {
	if m.percent(25) {
		return step{action: call("blockinfile", "path", m.path(), "state", "absent")}
	}
	return step{action: call("blockinfile", "path", m.path(), "block", m.line(), "create", maybe(m.dice, 50, "true"))}
}

func (m *fileModules) replace() step {
	return step{action: call("replace", "path", m.path(), "regexp", "="+m.value(), "replace", pick(m.dice, "=1", "=2", "=3"))}
}

func (m *fileModules) iniFile() step {
	state := []string{"value", m.value(), "no_extra_spaces", "true"}
	if m.percent(20) {
		state = []string{"state", "absent"}
	}
	where := []string{"path", m.path(), "section", pick(m.dice, "main", "main", "extra"), "option", m.key()}
	return step{action: call("ini_file", append(where, state...)...)}
}

func (m *fileModules) setFact() (s step) {
	if m.percent(30) {
		return step{action: fmt.Sprintf("set_fact: {names: [%q]}", m.author.word())}
	}
	s.action = call("set_fact", "names", "{{ names | default([]) + [item | default('one')] }}")
	s.set("loop", fmt.Sprintf("[%q, %q]", m.author.word(), m.author.word()))
	return s
}

// command alters only the path that it names, and a log that no task reads.
func (m *fileModules) command() (s step) {
	path := m.path()
	log := fmt.Sprintf("echo %d %s >>{{ dir }}.log", m.author.count, m.author.word())
	switch m.IntN(4) {
	case 0:
		s.action = call("shell", "cmd", fmt.Sprintf("%s; echo %s >%s", log, m.line(), path), "creates", path)
	case 1:
		s.action = call("shell", "cmd", log+"; rm "+path, "removes", path)
	case 2:
		s.action = call("shell", "cmd", log)
	default:
		s.action = call("shell", "cmd", "grep -q port=1 "+path)
		s.set("changed_when", "false")
		s.set("failed_when", "false")
	}
	return s
}

func (m *fileModules) query() step {
	return step{action: pick(m.dice,
		call("stat", "path", m.path()),
		call("stat", "path", m.path(), "follow", "true"),
		call("slurp", "src", m.path()),
		call("find", "paths", m.in(pick(m.dice, "", "etc")), "recurse", "true", "contains", maybe(m.dice, 40, "port=1")),
	)}
}
