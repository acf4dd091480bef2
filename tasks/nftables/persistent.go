package nftables

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/part"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

const header = "# Written by hrun; changes are lost.\n"

func (t Table) savedName() string { return "nftables-hrun-" + cmp.Or(t.Family, "inet") + "-" + t.Name }

func (t Table) savedPath() string { return "/etc/" + t.savedName() + ".nft" }

// otherAtBoot is the probe's first line if the table was once Persistent, and had other rules then.
const otherAtBoot = "!other at boot\n"

func (t Table) probeSaved() sh.Script {
	if t.isSaved {
		return ""
	}
	saved := sh.Word(t.savedPath())
	sum := fmt.Sprintf("%x  -", sha256.Sum256([]byte(header+t.Text())))
	return "if [ -f " + saved + ` ] && [ "$(sha256sum <` + saved + `)" != ` + sh.Word(sum) + " ]; then " + sh.Cmd("echo", strings.TrimSpace(otherAtBoot)) + "; fi\n"
}

// persistence returns the tasks of a Persistent table. The live rules come first, so that the file never
// holds rules that nft refuses.
func (t Table) persistence() part.Sequence {
	t.Persistent = false
	t.isSaved = true
	name := t.savedName()
	rules := t.savedPath()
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
