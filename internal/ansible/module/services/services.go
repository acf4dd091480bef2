// Package services has the modules that manage services, reboot hosts, and wait for either:
// service, systemd, sysvinit, reboot, wait_for and wait_for_connection.
package services

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/initsys"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func anyService(c *module.Call) (module.Result, error) {
	use := strings.ToLower(c.String("use"))
	manager := map[string]string{"systemd": initsys.Systemd, "systemd_service": initsys.Systemd, "sysvinit": initsys.SysV}[use[strings.LastIndexByte(use, '.')+1:]]
	if err := inheritDefaults(c, manager); err != nil {
		return nil, err
	}
	return manage(c, manager)
}

// inheritDefaults adds the module_defaults of the module for the manager. It asks the host
// for its own only if there are any.
func inheritDefaults(c *module.Call, manager string) error {
	forSystemd, err := c.DefaultsFor(systemdModule())
	if err != nil {
		return err
	}
	forSysv, err := c.DefaultsFor(sysvinitModule())
	if err != nil || forSystemd.Empty() && forSysv.Empty() {
		return err
	}
	if manager == "" {
		o, err := c.Do(initSystem{})
		if err != nil {
			return err
		}
		manager = strings.TrimSpace(o.Before)
	}
	switch manager {
	case initsys.Systemd:
		c.Inherit(forSystemd)
	case initsys.SysV:
		c.Inherit(forSysv)
	}
	return nil
}

// initSystem is the task that prints the host's own manager.
type initSystem struct{}

func (initSystem) String() string                    { return "init system" }
func (initSystem) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }
func (initSystem) Sample() (before, after string) {
	return initsys.Systemd + "\n", initsys.Systemd + "\n"
}

func (initSystem) Probe() sh.Script {
	return `if [ -d /run/systemd/system ]; then echo ` + initsys.Systemd + `
elif command -v rc-service >/dev/null; then echo ` + initsys.OpenRC + `
else echo ` + initsys.SysV + `
fi`
}

// manage runs a service's module. An empty manager means the host's own.
func manage(c *module.Call, manager string) (module.Result, error) {
	s := initsys.Service{
		Name: c.String("name"), Manager: manager, State: c.Choice("state", "", initsys.Reloaded, initsys.Restarted, initsys.Started, initsys.Stopped),
		Enabled: readToggle(c, "enabled"), Masked: readToggle(c, "masked"),
		Scope: c.Choice("scope", "system", "user", "global"), Force: c.Bool("force", false), NoBlock: c.Bool("no_block", false),
		Arguments: c.String("arguments"), Pattern: c.String("pattern"), Runlevel: c.String("runlevel"), Runlevels: c.Strings("runlevels"),
		Sleep: c.Int("sleep", 1),
	}
	var all []tasks.Task
	for _, verb := range []string{"reload", "reexec"} {
		if c.Bool("daemon_"+verb, false) {
			all = append(all, daemon(s, verb))
		}
	}
	wanted := s.State != "" || s.Enabled != "" || s.Masked != ""
	switch {
	case wanted && s.Name == "":
		c.Invalid("missing required arguments: name")
	case !wanted && manager == "" && s.Name != "" && len(all) == 0: // Ansible reports the status if the host has systemd
		c.Unsupported("nothing to do: set state, enabled, masked, daemon_reload or daemon_reexec")
	case !wanted && !c.Has("daemon_reload") && !c.Has("daemon_reexec") && s.Name == "", !wanted && manager != initsys.Systemd && len(all) == 0:
		c.Invalid("nothing to do: set state, enabled, masked, daemon_reload or daemon_reexec")
	case strings.ContainsAny(s.Name, "*?["):
		c.Invalid("name %q is a glob pattern; name one service, or use a loop", s.Name)
	case strings.ContainsAny(s.Name, "\n\x00") || strings.HasPrefix(s.Name, "-"):
		c.Invalid("%q is not the name of a service", s.Name)
	case strings.Trim(strings.Join(s.Runlevels, ""), "0123456S") != "":
		c.Invalid("runlevels must be 0 to 6 or S")
	}
	if err := c.Err(); err != nil {
		return nil, err
	}
	result := module.Result{"changed": false, "name": c.Value("name"), "status": map[string]any{}}
	if s.Name == "" {
		if len(all) == 0 {
			return result, nil
		}
		_, err := c.Do(all...)
		return result, err
	}
	if c.Kept && len(all) > 0 { // the status is that after a reload
		if _, err := c.Do(all...); err != nil {
			return module.Result{"changed": false}, err
		}
		all = nil
	}
	full, err := fullStatus(s, c)
	if err != nil {
		return module.Result{"changed": false}, err
	}
	o, err := c.Do(append(all, s)...)
	if err != nil {
		return module.Result{"changed": false}, err // a reload of systemd does not count
	}
	result["changed"], result["status"] = o.Changed, allProperties(initsys.Properties(o.Before), full)
	if manager == initsys.SysV {
		result["status"] = scriptStatus(s, o)
	}
	if strings.Contains(o.Before, "\n"+initsys.ForecastMark) {
		result["status"] = jinja.Unknown{Cause: "the earlier change to " + s.Name}
	}
	if s.Enabled != "" {
		result["enabled"] = s.Enabled == initsys.On
	}
	switch s.State {
	case initsys.Started, initsys.Restarted, initsys.Reloaded:
		result["state"] = initsys.Started
	case initsys.Stopped:
		result["state"] = initsys.Stopped
	}
	return result, nil
}

func readToggle(c *module.Call, name string) initsys.Toggle {
	if !c.Has(name) {
		return ""
	}
	return initsys.ToggleOf(c.Bool(name, false))
}

// daemon returns the task for daemon_reload or daemon_reexec. No probe can tell whether it
// is needed, because generators may read any file.
func daemon(s initsys.Service, verb string) tasks.Task {
	return work{Name: "systemd", Verb: verb, Script: s.Systemctl("daemon-" + verb)}
}

// IsDaemonReload reports whether a task is that of daemon_reload.
func IsDaemonReload(t tasks.Task) bool {
	w, ok := t.(work)
	return ok && w.Name == "systemd" && w.Verb == "reload"
}
