// Package services has the modules that manage services, reboot hosts, and wait for either:
// service, systemd, sysvinit, reboot, wait_for and wait_for_connection.
package services

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func anyService(c *module.Call) (module.Result, error) {
	use := strings.ToLower(c.String("use"))
	manager := map[string]string{"systemd": systemd, "systemd_service": systemd, "sysvinit": sysv}[use[strings.LastIndexByte(use, '.')+1:]]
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
	case systemd:
		c.Inherit(forSystemd)
	case sysv:
		c.Inherit(forSysv)
	}
	return nil
}

// initSystem is the task that prints the host's own manager.
type initSystem struct{}

func (initSystem) String() string                    { return "init system" }
func (initSystem) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }
func (initSystem) Sample() (before, after string)    { return systemd + "\n", systemd + "\n" }

func (initSystem) Probe() sh.Script {
	return `if [ -d /run/systemd/system ]; then echo ` + systemd + `
elif command -v rc-service >/dev/null; then echo ` + openRC + `
else echo ` + sysv + `
fi`
}

// manage runs a service's module. An empty manager means the host's own.
func manage(c *module.Call, manager string) (module.Result, error) {
	s := service{
		Name: c.String("name"), Manager: manager, State: c.Choice("state", "", reloaded, restarted, started, stopped),
		Enabled: readToggle(c, "enabled"), Masked: readToggle(c, "masked"),
		Scope: c.Choice("scope", "system", "user", "global"), Force: c.Bool("force", false), NoBlock: c.Bool("no_block", false),
		Arguments: c.String("arguments"), Pattern: c.String("pattern"), Runlevel: c.String("runlevel"), Runlevels: c.Strings("runlevels"),
		Sleep: c.Int("sleep", 1),
	}
	var all []tasks.Task
	for _, verb := range []string{"reload", "reexec"} {
		if c.Bool("daemon_"+verb, false) {
			all = append(all, s.daemon(verb))
		}
	}
	wanted := s.State != "" || s.Enabled != "" || s.Masked != ""
	switch {
	case wanted && s.Name == "":
		c.Invalid("missing required arguments: name")
	case !wanted && manager == "" && s.Name != "" && len(all) == 0: // Ansible reports the status if the host has systemd
		c.Unsupported("nothing to do: set state, enabled, masked, daemon_reload or daemon_reexec")
	case !wanted && !c.Has("daemon_reload") && !c.Has("daemon_reexec") && s.Name == "", !wanted && manager != systemd && len(all) == 0:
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
	full, err := s.fullStatus(c)
	if err != nil {
		return module.Result{"changed": false}, err
	}
	o, err := c.Do(append(all, s)...)
	if err != nil {
		return module.Result{"changed": false}, err // a reload of systemd does not count
	}
	result["changed"], result["status"] = o.Changed, allProperties(properties(o.Before), full)
	if manager == sysv {
		result["status"] = s.scriptStatus(o)
	}
	if strings.Contains(o.Before, "\n"+forecastMark) {
		result["status"] = jinja.Unknown{Cause: "the earlier change to " + s.Name}
	}
	if s.Enabled != "" {
		result["enabled"] = s.Enabled == on
	}
	switch s.State {
	case started, restarted, reloaded:
		result["state"] = started
	case stopped:
		result["state"] = stopped
	}
	return result, nil
}

// A toggle is on, off, or empty for a property that is left alone.
type toggle string

const (
	on  toggle = "yes"
	off toggle = "no"
)

func toggleOf(b bool) toggle {
	if b {
		return on
	}
	return off
}

func readToggle(c *module.Call, name string) toggle {
	if !c.Has(name) {
		return ""
	}
	return toggleOf(c.Bool(name, false))
}
