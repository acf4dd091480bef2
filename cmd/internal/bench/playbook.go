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
	goal    float64  // how many times as fast hrun's first run should be, or 0
}

func playbook(t *trial) []table.Row {
	file, err := workload.WriteSite(t.dir)
	must(err)
	tools := append([]tool{{name: "hrun", command: []string{t.hrun, "apply"}}}, t.ansibles()...)
	var first, again []*contender
	for _, tool := range tools {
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

	var firstRows, againRows []table.Row
	for i := 1; i < len(tools); i++ {
		firstRows = append(firstRows, faster("playbook, first run", first[0].wall(), first[i].wall(), tools[i].goal))
		againRows = append(againRows, faster("playbook, nothing to do", again[0].wall(), again[i].wall(), 0))
	}
	return append(firstRows, againRows...)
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
	tools := []tool{{"ansible-core " + version, with(), 30}}
	_, dir, err := t.execute(t.ctx, []string{python, "-c", "import ansible_mitogen as m; print(m.__path__[0])"})
	if err != nil {
		log.Print("  Mitogen is not installed")
		return tools
	}
	plugins := filepath.Join(strings.TrimSpace(dir), "plugins/strategy")
	return append(tools, tool{tools[0].name + " with Mitogen", with("ANSIBLE_STRATEGY=mitogen_linear", "ANSIBLE_STRATEGY_PLUGINS="+plugins), 0})
}
