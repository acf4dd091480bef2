//go:build linux

package main

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
	"github.com/hrun-dev/hrun/cmd/internal/bench/workload"
)

// compare races hrun and the Ansibles, which take the same arguments, and returns a row for each Ansible.
// Goal is how many times as fast as plain Ansible hrun should be, or 0.
func (t *trial) compare(name string, goal float64, g *group, arguments func() []string, verify func()) []table.Row {
	all := t.contenders(g, arguments, verify)
	t.race(all...)
	return againstAnsibles(name, all, goal)
}

func (t *trial) contenders(g *group, arguments func() []string, verify func()) (all []*contender) {
	for _, tool := range t.tools() {
		c := &contender{name: tool.name, after: func(string) { verify() }}
		c.before = func() {
			c.command = slices.Concat(tool.command, []string{"-i", g.inventory, "--forks", "20"}, arguments())
		}
		all = append(all, c)
	}
	return all
}

func hardening(roundTrip time.Duration) func(*trial) []table.Row {
	return func(t *trial) []table.Row {
		file, err := workload.WriteHardening(t.dir)
		must(err)
		g := t.group(1, roundTrip)
		t.setUp(t.hrun, "apply", file, "-i", g.inventory)
		return t.compare("a hardening role of 212 tasks, second run"+over(roundTrip), 40, g,
			func() []string { return []string{file} }, func() { g.each(workload.VerifyHardening) })
	}
}

// tiers deploys a new release in each run.
func tiers(t *trial) []table.Row {
	project, release := workload.Tiers{Hosts: t.size(20, 6)}, 0
	file, err := project.Write(t.dir)
	must(err)
	g := t.group(project.Hosts, farAway)
	hosts, err := os.ReadFile(g.inventory)
	must(err)
	g.inventory = t.write("*.ini", string(hosts)+project.Groups())
	var roots, logins []string
	for _, h := range g.hosts {
		roots = append(roots, h.Root())
		logins = append(logins, h.Address+","+h.Key)
	}
	next := func() []string {
		release++
		return []string{file, "-e", fmt.Sprint("release=", release)}
	}
	t.setUp(append([]string{t.hrun, "apply", "-i", g.inventory}, next()...)...)
	all := t.contenders(g, next, func() { must(project.Verify(roots, release)) })
	plain := &contender{name: "plain commands", after: all[0].after}
	plain.before = func() {
		release++
		plain.command = append([]string{t.self, "deploy", strconv.Itoa(release), g.knownHosts}, logins...)
	}
	t.race(append(all, plain)...)
	name := fmt.Sprintf("a rolling deploy on %d hosts%s", project.Hosts, over(farAway))
	return append(againstAnsibles(name, all, 20), slower(name, all[0].wall(), plain.wall(), 2))
}

// changedFiles changes 100 files in each run, half of them in a loop.
func changedFiles(t *trial) []table.Row {
	n, version := t.size(50, 2), 0
	play := "- hosts: all\n  gather_facts: false\n  tasks:\n"
	for i := range n {
		play += fmt.Sprintf("  - copy: {dest: /srv/task%d, content: '{{ version }}'}\n", i)
	}
	play += fmt.Sprintf("  - template: {src: %s, dest: '/srv/item{{ item }}'}\n    loop: '{{ range(%d) | list }}'\n", t.write("*.j2", "{{ version }}"), n)
	file, g := t.write("*.yml", play), t.group(1, farAway)
	next := func() []string {
		version++
		return []string{file, "-e", fmt.Sprint("version=v", version)}
	}
	return t.compare(fmt.Sprintf("a playbook changes %d files%s", 2*n, over(farAway)), 0, g, next, func() {
		for i := range n {
			for _, kind := range []string{"task", "item"} {
				t.expect(fmt.Sprint(g.hosts[0].Root(), "/srv/", kind, i), fmt.Sprint("v", version))
			}
		}
	})
}

// delegation has many hosts, and then one, delegate a command to a host outside the play.
func delegation(t *trial) []table.Row {
	n := t.size(20, 2)
	g := t.group(n+1, 0)
	log := g.hosts[n].Root() + "/srv/log"
	from := func(name string, hosts int) *contender {
		file := t.write("*.yml", fmt.Sprintf(
			"- hosts: all[0:%d]\n  gather_facts: false\n  tasks:\n  - shell: sleep 1; printf . >>/srv/log\n    delegate_to: host%d\n", hosts-1, n+1))
		return &contender{name: name, command: []string{t.hrun, "apply", file, "-i", g.inventory, "--forks", "20"}, after: func(string) {
			t.expect(log, string(slices.Repeat([]byte("."), hosts)))
			must(os.Remove(log))
		}}
	}
	many, one := from(fmt.Sprint(n, " hosts"), n), from("one host", 1)
	t.race(many, one)
	return []table.Row{slower(fmt.Sprintf("%d hosts delegate `sleep 1` to one", n), many.wall(), one.wall(), 3)}
}

// expect ends the trial unless a file has that content.
func (t *trial) expect(path, want string) {
	got, err := os.ReadFile(path)
	must(err)
	if string(got) != want {
		must(fmt.Errorf("%s has %q, want %q", path, got, want))
	}
}
