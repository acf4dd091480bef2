//go:build linux

package main

import (
	"errors"
	"log"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
	"github.com/hrun-dev/hrun/cmd/internal/bench/workload"
)

// A tool runs playbooks.
type tool struct {
	name    string
	command []string // without the playbook and the inventory
}

func playbook(t *trial) []table.Row {
	file, err := workload.WriteSite(t.dir)
	must(err)
	var first, again []*contender
	for _, tool := range t.tools() {
		c := &contender{name: tool.name}
		c.before = func() {
			c.hosts = t.group(1, 0)
			c.command = slices.Concat(tool.command, []string{file, "-i", c.hosts.inventory})
		}
		c.after = func(string) { c.hosts.each(workload.VerifySite) }
		first = append(first, c)
	}
	t.race(first...)
	for _, c := range first { // each tool goes on with the host that it has set up last
		again = append(again, &contender{name: c.name, command: c.command, hosts: c.hosts, after: c.after, stopped: c.stopped})
	}
	t.race(again...)
	return append(againstAnsibles("playbook, first run", first, 20), againstAnsibles("playbook, nothing to do", again, 0)...)
}

// againstAnsibles returns a row for each Ansible, given a contender for each of [trial.tools]. Goal is how many
// times as fast as plain Ansible hrun should be, or 0.
func againstAnsibles(name string, all []*contender, goal float64) (rows []table.Row) {
	if len(all) == 1 {
		return []table.Row{{Name: name, Hrun: all[0].wall().text}}
	}
	for _, other := range all[1:] {
		rows = append(rows, faster(name, all[0].wall(), other.wall(), goal))
		goal = 0
	}
	return rows
}

// tools returns hrun, and then the Ansibles.
func (t *trial) tools() []tool {
	tools := []tool{{name: "hrun", command: []string{t.hrun, "apply"}}}
	if t.alone {
		return tools
	}
	return append(tools, t.ansibles()...)
}

// ansibles returns the ansible-playbook on PATH, and the same with Mitogen if its Python
// can import that.
func (t *trial) ansibles() []tool {
	path, err := exec.LookPath("ansible-playbook")
	must(err)
	_, about, err := t.execute(t.ctx, []string{path, "--version"})
	must(err)
	m := regexp.MustCompile(`(?s)\[core (\d+\.\d+).*python version = [^\n]*\((/[^\n]*)\)\n`).FindStringSubmatch(about)
	if m == nil {
		must(errors.New(path + " is not Ansible's own, or too old"))
	}
	version, python := m[1], m[2]
	with := func(settings ...string) []string {
		return slices.Concat([]string{"env", "ANSIBLE_PIPELINING=1", "ANSIBLE_TIMEOUT=120", "ANSIBLE_HOME=" + t.path("ansible"),
			"ANSIBLE_SSH_CONTROL_PATH_DIR=" + t.dir, "ANSIBLE_SSH_ARGS=-o ControlMaster=auto -o ControlPersist=10m"}, settings, []string{path})
	}
	tools := []tool{{"ansible-core " + version, with()}}
	_, dir, err := t.execute(t.ctx, []string{python, "-c", "import ansible_mitogen as m; print(m.__path__[0])"})
	if err != nil {
		log.Print("  Mitogen is not installed")
		return tools
	}
	plugins := filepath.Join(strings.TrimSpace(dir), "plugins/strategy")
	return append(tools, tool{tools[0].name + " with Mitogen", with("ANSIBLE_STRATEGY=mitogen_linear", "ANSIBLE_STRATEGY_PLUGINS="+plugins)})
}
