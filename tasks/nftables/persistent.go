package nftables

import (
	"cmp"
	"path"

	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/part"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

const header = "# Written by hrun; changes are lost.\n"

// persistence returns the tasks of a Persistent table. The live rules come first, so that the file never
// holds rules that nft refuses.
func (t Table) persistence() part.Sequence {
	t.Persistent = false
	name := "nftables-hrun-" + cmp.Or(t.Family, "inet") + "-" + t.Name
	rules := "/etc/" + name + ".nft"
	unit := name + ".service"
	load := "/usr/sbin/nft -f " + rules

	// That service flushes all tables when it starts or reloads.
	dropIn := systemd.DropIn{Unit: "nftables.service", Name: name, Absent: t.Absent}
	if t.Absent {
		return part.Sequence{
			{Task: systemd.Off(unit)},
			{Task: dropIn, File: name + ".conf"},
			{Task: systemd.UnitFile{Name: unit, Absent: true}, File: unit},
			{Task: file.Absent{Path: rules}, File: path.Base(rules)},
			{Task: t},
		}
	}
	dropIn.Body = header + "[Service]\nExecStartPost=-" + load + "\nExecReload=-" + load + "\n"
	return part.Sequence{
		{Task: t},
		{Task: file.Content{Path: rules, Body: header + t.Text(), Mode: 0o644, Owner: "root:root"}, File: path.Base(rules)},
		{Task: systemd.UnitFile{Name: unit, Body: t.unit(load)}, File: unit},
		{Task: dropIn, File: name + ".conf"},
		{Task: systemd.Running(unit), Expected: part.NewUnit},
	}
}

func (t Table) unit(load string) string {
	return header + `[Unit]
Description=` + t.String() + `
DefaultDependencies=no
Wants=network-pre.target
Before=network-pre.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=` + load + `

[Install]
WantedBy=sysinit.target
`
}
