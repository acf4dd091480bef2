package services

import (
	"cmp"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/initsys"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// unitStatus is the task that prints all properties of a unit. Many are counters, so they cannot be
// part of the probe that a change is planned from.
type unitStatus struct {
	Unit   string
	Script sh.Script
}

func (u unitStatus) String() string                  { return "status of " + u.Unit }
func (u unitStatus) Probe() sh.Script                { return u.Script }
func (unitStatus) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }
func (unitStatus) Sample() (before, after string)    { return "", "" }
func (unitStatus) Effects(string) effect.Effects     { return effect.Effects{} }

// fullStatus returns the output of systemctl show, if the playbook can read it and systemd answers.
// The service's own probe tells why it does not.
func fullStatus(s initsys.Service, c *module.Call) (string, error) {
	if !c.Kept || s.Manager == initsys.SysV || s.Scope == "global" {
		return "", nil
	}
	if c.Expect != nil {
		c.Expect(s)
	}
	o, err := c.Do(unitStatus{s.Unit(), s.Systemctl("show", "--", s.Unit()) + " 2>/dev/null || :"})
	return o.Before, err
}

// allProperties adds the output of systemctl show to a status. A command may span lines.
func allProperties(status map[string]any, shown string) map[string]any {
	all := map[string]any{}
	var open string
	for line := range strings.Lines(shown) {
		name, value, ok := strings.Cut(open+line, "=")
		value = strings.TrimSpace(value)
		if strings.HasPrefix(name, "Exec") && strings.HasPrefix(value, "{") && !strings.HasSuffix(value, "}") {
			open += line
			continue
		}
		open = ""
		if ok {
			all[name] = value
		}
	}
	for name, value := range status { // the plan was made from these
		if !strings.HasPrefix(name, "Exec") || all[name] == nil {
			all[name] = value
		}
	}
	return all
}

// scriptStatus returns the status of sysvinit: what was done about the runlevels, and about the state.
func scriptStatus(s initsys.Service, o module.Outcome) map[string]any {
	entry := func() map[string]any {
		return map[string]any{"changed": false, "rc": nil, "stdout": nil, "stderr": nil}
	}
	boot, state := entry(), entry()
	if len(s.Runlevels) > 0 {
		boot["runlevels"] = s.Runlevels
	}
	for _, step := range o.Change.Steps {
		done, stdout, stderr := boot, "", ""
		if step.Field == "state" {
			done, stdout, stderr = state, o.Stdout, o.Stderr
		}
		done["changed"] = true
		if !o.Planned {
			done["rc"], done["stdout"], done["stderr"] = 0, stdout, stderr
		}
	}
	return map[string]any{"enabled": boot, cmp.Or(s.State, "null"): state}
}
