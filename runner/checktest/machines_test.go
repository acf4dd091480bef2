package checktest_test

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

func TestMachines(t *testing.T) {
	family{generate: machinesPlaybook, language: playbooks(), site: machinesSite, seeds: soak.Cases(4, 300)}.test(t)
}

// machinesSite is a scratch site whose hosts count as machines of their own. A command on one can still
// use the other's directory, which stands for the network.
func machinesSite(t *testing.T) site { return machinesSiteOf(t, "a", "b") }

func machinesSiteOf(t *testing.T, names ...string) site {
	t.Helper()
	s := scratchSiteOf(t, names...)
	hosts := fmt.Sprintf("localhost ansible_connection=local hrun_state=%s/state/localhost\n", s.project)
	for _, name := range names {
		hosts += fmt.Sprintf("%s ansible_host=%[1]s.invalid hrun_state=%s/state/%[1]s\n", name, s.project)
	}
	var err error
	s.inventory, err = inventory.Load(write(t, s.project, "hosts", hosts))
	must(t, err)
	here := local.Prefix(func(inventory.Host) []string { return []string{"env"} })
	s.options.Dialers = transport.ByKind{inventory.SSH: here, inventory.Local: local.Dialer{}}
	return s
}

// machinesPlaybook passes files and values between the hosts, the control node and the inventory.
func machinesPlaybook(d dice, root string) scenario {
	s := tree{d}.scenario()
	s.stateOnly, s.unmodeled = false, true
	s.start = append(s.start, `cp app.conf "../control/${PWD##*/}.conf"`)
	a := &author{dice: d, tolerant: 95}
	m := &fileModules{tree: tree{d}, author: a, root: root}
	s.handlers = []step{{name: "h01", action: call("lineinfile", "path", "{{ dir }}/app.conf", "line", "reloaded=1", "create", "true")}}
	a.handlers = s.handlers
	stages := pick(d, [][]string{{"a"}, {"b"}}, [][]string{{"b"}, {"a", "b"}}, [][]string{{"a", "b"}, {"a"}})
	for i, hosts := range stages {
		other := neighbor(stages, i)
		a.task = func() step {
			kinds := []func() step{m.copy, m.lineInFile, m.fetch, m.upload, m.build, m.regroup, m.listGroups}
			if other != "" {
				kinds = append(kinds, func() step { return m.ask(other) }, func() step { return m.tell(other) })
			}
			return pick(d, kinds...)()
		}
		s.stages = append(s.stages, stage{hosts: hosts, steps: a.steps(d.between(4, 6), 0)})
	}
	return s
}

// kept is each host's file on the control node.
func (m *fileModules) kept() string { return m.root + "/control/{{ inventory_hostname }}.conf" }

func (m *fileModules) fetch() step {
	return step{action: call("fetch", "src", m.path(), "dest", m.kept(), "flat", "true")}
}

func (m *fileModules) upload() step {
	return step{action: call("copy", "src", m.root+"/control/"+pick(m.dice, "a", "b")+".conf", "dest", m.path())}
}

// covertly returns a command that writes a file without naming it.
func (m *fileModules) covertly(path string) step {
	s := step{action: call("shell", "cmd", "printenv TEXT | xargs sh -c 'echo $0 | dd status=none of=$(printenv FILE)'")}
	s.set("environment", fmt.Sprintf("{TEXT: %q, FILE: %q}", m.line(), path))
	return s
}

func (m *fileModules) build() step {
	s := m.covertly(m.kept())
	s.set("delegate_to", "localhost")
	return s
}

func (m *fileModules) tell(host string) step { return m.covertly(m.root + "/" + host + "/app.conf") }

func (m *fileModules) ask(host string) step {
	s := step{action: call("shell", "cmd", "grep -q port=1 "+m.root+"/"+host+"/"+m.file())}
	s.set("<<", "{changed_when: false, failed_when: false, check_mode: false}")
	return s
}

func (m *fileModules) regroup() step {
	return step{action: call("group_by", "key", "pool_"+m.author.word())}
}

func (m *fileModules) listGroups() step {
	groups := pick(m.dice, "group_names", "groups | select('match', 'pool_')")
	return step{action: call("copy", "dest", m.path(), "content", "pools={{ "+groups+" | sort | join(',') }}\n")}
}
