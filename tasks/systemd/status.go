package systemd

import (
	"fmt"
	"strings"
)

// properties are the ones that a probe asks for. None of them is a time or a
// process id, so the same state prints the same bytes.
var properties = []string{"Id", "Names", "LoadState", "ActiveState", "SubState", "UnitFileState", "NeedDaemonReload"}

// status is a unit's state as reported by systemd.
type status struct {
	id    string   // full canonical name; empty if unknown
	names []string // id and aliases

	load   string // LoadState
	active string // ActiveState
	sub    string // SubState
	file   string // UnitFileState; empty for a unit without a file
	stale  bool   // files on disk are newer than what systemd has read
	ended  bool   // the task has just started it, and it ended at once

	others    []string // units of the same type, if there is no such unit
	resources []string // lines of the cluster's configuration
	triggers  []string // units that run and may start this one

	failedParts []string // failed units that are PartOf= this one, and that it wants

	// Directories such as multi-user.target.wants that lack a link to the unit
	// although [Install] asks for one.
	unlinked []string
}

// parse parses the probe output. Each line is "NAME=VALUE", a unit name with
// optional columns, or XML. If a property is repeated, the last value wins.
func parse(got string) (now status, err error) {
	if err := judgeInit(got); err != nil {
		return now, err
	}
	values := make(map[string]string)
	for line := range strings.Lines(got) {
		line = strings.TrimSpace(line)
		name, value, property := strings.Cut(line, "=")
		switch {
		case strings.HasPrefix(line, "<"):
			now.resources = append(now.resources, line)
		case name == "Trigger" && property:
			now.triggers = append(now.triggers, value)
		case name == "FailedPart" && property:
			now.failedParts = append(now.failedParts, value)
		case name == "Unlinked" && property:
			now.unlinked = append(now.unlinked, value)
		case property:
			values[name] = value
		case line != "":
			now.others = append(now.others, strings.Fields(line)[0])
		}
	}
	for _, p := range properties[2:] { // the names may be missing
		if _, ok := values[p]; !ok {
			return status{}, fmt.Errorf("systemctl printed no %s", p)
		}
	}
	now.id, now.names = values["Id"], strings.Fields(values["Names"])
	now.load, now.active, now.sub, now.file = values["LoadState"], values["ActiveState"], values["SubState"], values["UnitFileState"]
	now.stale, now.ended = values["NeedDaemonReload"] == "yes", values["Ended"] == "yes"
	return now, nil
}

// running reports whether the unit is active or reloading. A unit that is
// starting, perhaps in a restart loop, is not running yet.
func (s status) running() bool {
	return s.active == "active" || s.active == "reloading" || s.active == "refreshing"
}

func (s status) stopped() bool { return s.active == "inactive" || s.active == "failed" }

// state returns the active state, with the substate if that adds information.
func (s status) state() string {
	if s.sub == "" || s.sub == s.active || s.active == "inactive" {
		return s.active
	}
	return s.active + " (" + s.sub + ")"
}

// mask is a Mask, or "masked-runtime": a mask that does not outlive the boot.
func (s status) mask() string {
	if s.load == "masked" || strings.HasPrefix(s.file, "masked") {
		if s.file == "masked-runtime" {
			return s.file
		}
		return string(Masked)
	}
	return string(Unmasked)
}
