//go:build linux

package main

import (
	"os"
	"path/filepath"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
	"github.com/hrun-dev/hrun/cmd/internal/bench/workload"
	"github.com/hrun-dev/hrun/internal/hostrecord"
)

// hostRecord compares runs that write the host record with runs that do not. Each starts without a record.
func hostRecord(t *trial) []table.Row {
	const goal = 1.15
	file, err := workload.WriteSite(t.dir)
	must(err)
	n := t.size(1000, 2)
	var sites, files []*contender
	for _, setting := range []string{"hrun_record=true", "hrun_record=false"} {
		site := &contender{name: "`" + setting + "`"}
		site.before = func() {
			site.hosts = t.group(1, 0)
			site.command = []string{t.hrun, "apply", file, "-i", site.hosts.inventory, "-e", setting}
		}
		site.after = func(string) { site.hosts.each(workload.VerifySite) }
		sites = append(sites, site)

		c := t.hrunFiles(site.name, 1, n, workload.New)
		c.command = append(c.command, "-e", setting)
		prepare := c.before
		c.before = func() {
			c.hosts.each(func(root string) error { return os.RemoveAll(filepath.Join(root, "var/lib/hrun", hostrecord.Name)) })
			prepare()
		}
		files = append(files, c)
	}
	t.race(sites...)
	t.race(files...)
	return []table.Row{
		slower("playbook, first run, with the host record", sites[0].wall(), sites[1].wall(), goal),
		slower(table.Grouped(n)+" new files, with the host record", files[0].wall(), files[1].wall(), goal),
	}
}
