//go:build linux

package main

import (
	"fmt"
	"strconv"

	"github.com/hrun-dev/hrun/cmd/internal/bench/sandbox"
	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
	"github.com/hrun-dev/hrun/cmd/internal/bench/workload"
)

const filesDir = "/srv/files"

// onFiles returns a contender without a command. Each run starts with that many files in
// that state on each of its hosts, and must leave them in sync.
func (t *trial) onFiles(name string, hosts, count int, before workload.State) *contender {
	g, files := t.group(hosts, 0), workload.Files{Dir: filesDir, Count: count}
	c := &contender{name: name, hosts: g, after: func(string) { g.each(files.Verify) }}
	prepare := func() { g.each(func(root string) error { return files.Prepare(root, before) }) }
	if before == workload.InSync {
		prepare()
	} else {
		c.before = prepare
	}
	return c
}

// hrunFiles is onFiles with hrun as the command.
func (t *trial) hrunFiles(name string, hosts, count int, before workload.State) *contender {
	c := t.onFiles(name, hosts, count, before)
	c.command = []string{t.self, "apply", "files", "-i", c.hosts.inventory, "-e", "files.dir=" + filesDir, "-e", "files.count=" + strconv.Itoa(count)}
	return c
}

// rsyncFiles is onFiles for one host, with rsync as the command.
func (t *trial) rsyncFiles(flag string, count int, before workload.State) *contender {
	c := t.onFiles("`rsync -a "+flag+"`", 1, count, before)
	must(workload.Files{Dir: "source", Count: count}.Write(t.dir))
	c.command = []string{"rsync", "-a", flag, "-e", "ssh -F " + c.hosts.sshConfig, "source/", "host1:" + filesDir}
	return c
}

// processes counts what changed files add to a run in which they are in sync.
func processes(t *trial) []table.Row {
	count := func(files int, before workload.State) (sandbox.Processes, *contender) {
		c := t.hrunFiles(fmt.Sprint(files, " ", before), 1, files, before)
		p, err := c.hosts.hosts[0].Count(func() error { t.runOnce(c); return nil })
		if c.stopped == 0 {
			must(err)
		}
		return p, c
	}
	each := func(name string, files int, goal float64) table.Row {
		base, first := count(files, workload.InSync)
		all, second := count(files, workload.Changed)
		forks, execs := float64(all.Forks()-base.Forks())/float64(files), float64(all.Execs()-base.Execs())/float64(files)
		r := table.Row{Name: name, Hrun: fmt.Sprintf("%.3g forks, %.3g execs", forks, execs)}
		stopped := first.stopped+second.stopped > 0
		if stopped {
			r.Hrun = "stopped"
		}
		r.Goal = table.Verdict(fmt.Sprintf("at most %g forks", goal), !stopped && forks <= goal)
		return r
	}
	series := t.size(100, 5)
	return []table.Row{
		each(fmt.Sprintf("processes for each of %d changed files", series), series, 2),
		each("processes for a single changed file", 1, 12),
	}
}

func newFiles(t *trial) []table.Row { return growth(t, "new files", workload.New, "--fsync", 3) }

func filesInSync(t *trial) []table.Row {
	return growth(t, "files in sync", workload.InSync, "--checksum", 0)
}

// growth compares hrun with rsync, and with itself on ten times as many files.
func growth(t *trial, what string, before workload.State, rsyncFlag string, goal float64) []table.Row {
	n := t.size(1000, 2)
	few := t.hrunFiles(table.Grouped(n)+" files", 1, n, before)
	many := t.hrunFiles(table.Grouped(10*n)+" files", 1, 10*n, before)
	rsync := t.rsyncFiles(rsyncFlag, n, before)
	t.race(few, rsync, many)
	return []table.Row{
		slower(table.Grouped(n)+" "+what, few.wall(), rsync.wall(), goal),
		slower(table.Grouped(10*n)+" "+what, many.wall(), few.wall(), 12),
	}
}

// tree compares one task for all files with rsync, and with itself on ten times as many.
func tree(t *trial) []table.Row {
	asTree := func(count int, before workload.State) *contender {
		c := t.hrunFiles(fmt.Sprint(table.Grouped(count), " ", before, " files"), 1, count, before)
		c.command = append(c.command, "-e", "files.tree=true")
		return c
	}
	n := t.size(1000, 2)
	few, many, changed := asTree(n, workload.New), asTree(10*n, workload.New), asTree(n, workload.Changed)
	rsync := t.rsyncFiles("--fsync", n, workload.New)
	t.race(few, rsync, many, changed)
	return []table.Row{
		slower("a tree of "+few.name, few.wall(), rsync.wall(), 3),
		slower("a tree of "+many.name, many.wall(), few.wall(), 12),
		slower("a tree of "+changed.name, changed.wall(), few.wall(), 0),
	}
}

func fleet(t *trial) []table.Row {
	const files = 11
	n := t.size(20, 2)
	changed := t.hrunFiles("changed", n, files, workload.Changed)
	inSync := t.hrunFiles("nothing to do", n, files, workload.InSync)
	ssh := t.onFiles("parallel `ssh` with `stat` and `sha256sum`", n, files, workload.InSync)
	ssh.command = []string{"sh", "-c", fmt.Sprintf(`seq %d | xargs -P 0 -I N ssh -F "$0" hostN "stat $1/* && sha256sum $1/*"`, n), ssh.hosts.sshConfig, filesDir}
	t.race(inSync, ssh, changed)
	return []table.Row{
		slower(fmt.Sprintf("%d hosts with %d files in sync", n, files), inSync.wall(), ssh.wall(), 0),
		slower(fmt.Sprintf("%d hosts with %d changed files", n, files), changed.wall(), inSync.wall(), 2.5),
	}
}
