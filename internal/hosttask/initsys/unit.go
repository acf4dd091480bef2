package initsys

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/script/unitfiles"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// shown are the properties in a service's probe. They stay the same until the unit starts,
// stops or is changed. Others would make every probe differ: counters such as its memory, and
// sets such as Requires and Names, whose order changes whenever systemd loads an unused unit.
const shown = "Id,Description,LoadState,LoadError,ActiveState,SubState,UnitFileState,UnitFilePreset,NeedDaemonReload," +
	"FragmentPath,SourcePath,DropInPaths,Type,Restart,RemainAfterExit,User,Group,WorkingDirectory,PIDFile,ControlGroup," +
	"CanStart,CanStop,CanReload,LimitNOFILE,LimitNPROC,MemoryMax," +
	"Result,ConditionResult,MainPID,ExecMainPID,ExecMainCode,ExecMainStatus,ExecStart,NRestarts,InvocationID," +
	"ExecMainStartTimestamp,ExecMainStartTimestampMonotonic,ActiveEnterTimestamp,ActiveEnterTimestampMonotonic,InactiveEnterTimestamp"

// Unit returns the name with the suffix that systemctl adds.
func (s service) Unit() string {
	types := strings.Fields(".service .socket .device .mount .automount .swap .target .path .timer .slice .scope")
	if slices.Contains(types, path.Ext(s.Name)) || path.IsAbs(s.Name) {
		return s.Name
	}
	return s.Name + ".service"
}

// Systemctl returns the command for the scope.
func (s service) Systemctl(args ...string) sh.Script {
	if s.Scope == "system" {
		return sh.Cmd("systemctl", args...)
	}
	return `XDG_RUNTIME_DIR=$(if [ -w "$XDG_RUNTIME_DIR" ]; then echo "$XDG_RUNTIME_DIR"; else echo "/run/user/$(id -u)"; fi) ` +
		sh.Cmd("systemctl", append([]string{"--" + s.Scope}, args...)...)
}

// act returns a command that changes the unit.
func (s service) act(verb, unit string, flags ...string) sh.Script {
	if s.Force {
		flags = append(flags, "--force")
	}
	if s.NoBlock {
		flags = append(flags, "--no-block")
	}
	command := s.Systemctl(append(flags, verb, unit)...)
	if s.Scope != "system" { // it starts with an assignment, and runs no init scripts
		return command
	}
	return login.Start + command
}

// probeUnit prints the properties and exits, if systemd knows them.
func (s service) probeUnit() sh.Script {
	if s.Scope == "global" {
		return ""
	}
	return "if s=$(" + s.Systemctl("show", "-p", shown, s.Unit()) + ` 2>/dev/null) && [ -n "$s" ]; then
` + s.describeUnit("on_disk=") + "\nexit\nfi\n"
}

// describeUnit prints $s. The properties do not say whether an init script is enabled, or
// the units that an indirect one lists in Also=. Known sets $on_disk for [unitfiles.Correct].
func (s service) describeUnit(known sh.Script) sh.Script {
	script := sh.Script(`printf '` + Systemd + `\n%s\n' "$s"`)
	if s.Enabled != "" || s.Masked != "" {
		script = known + "\n" + unitfiles.Correct(s.Systemctl()) + "\n" + script
	}
	if s.Scope == "system" && (s.Enabled != "" || s.State != "") { // systemd loads a new script only when it reloads
		script += `
case $s in *LoadState=not-found*) [ ! -f ` + s.script() + ` ] || echo "init-script=$(` + s.Systemctl("is-enabled", s.Unit()) + ` 2>/dev/null)" ;; esac`
	}
	if s.Enabled == "" {
		return script
	}
	return script + `
case $s in
*UnitFileState=generated*) echo "is-enabled=$(` + s.Systemctl("is-enabled", s.Unit()) + ` 2>/dev/null)" ;;
*UnitFileState=indirect*)
	also=$(` + s.Systemctl("cat", s.Unit()) + ` | sed -n '/%/d; s/^Also=//p')
	[ -z "$also" ] || echo also=$(` + s.Systemctl("is-enabled", "--") + ` $also 2>/dev/null) ;;
esac`
}

func (s service) probeUnitFiles() sh.Script {
	return `command -v systemctl >/dev/null || { echo ` + nothing + `; exit; }
echo ` + sh.Word(unitFiles) + `
echo "UnitFileState=$(` + s.Systemctl("is-enabled", s.Unit()) + ` 2>/dev/null)"
if said=$(` + s.Systemctl("show", "-p", "Id", s.Unit()) + ` 2>&1); then echo ignores-commands=yes; else printf 'cannot-control=%s\n' "$said"; fi`
}

// Question lets one systemctl show all units, and another say which are enabled.
func (s service) Question() tasks.Question {
	if s.Manager == SysV || s.Scope != "system" || strings.Contains(s.Unit(), "@.") {
		return tasks.Question{}
	}
	return tasks.Question{
		Probe: s.Probe(), Query: queryUnits(), Subject: s.Unit(),
		Answer: `eval "s=\$shown$1"` + "\n" + `[ -n "$s" ] || return` + "\n" + s.describeUnit(unitfiles.Answer),
	}
}

// queryUnits sets shownN to the paragraph about unit N, if that lists it among its names,
// and leaves those out.
func queryUnits() sh.Script {
	return `shown=$(systemctl show -p Names,` + shown + ` -- "$@") || return
` + unitfiles.Query + "\n" + hosttask.Divide("shown", `BEGIN { n = 1 }
$0 == "" { n++; next }
/^Names=/ { named[n] = index(" " substr($0, 7) " ", " " subject[n] " "); next }
{ text[n] = text[n] (text[n] == "" ? "" : "\n") $0 }
END { if (n != count) exit 1; for (; n > 0; n--) if (!named[n]) text[n] = "" }`)
}

// values returns the lines of a probe's output that have the form NAME=VALUE.
func values(got string) map[string]string {
	all := map[string]string{}
	for line := range strings.Lines(got) {
		if name, value, ok := strings.Cut(strings.TrimSuffix(line, "\n"), "="); ok {
			all[name] = value
		}
	}
	return all
}

// Properties returns the result's status. As in Ansible, it is that before the change.
func Properties(got string) map[string]any {
	status := map[string]any{}
	for name, value := range values(got) {
		if slices.Contains(strings.Split(shown, ","), name) {
			status[name] = value
		}
	}
	return status
}

func (s service) planUnit(got string) (c tasks.Change, err error) {
	p, live := values(got), strings.HasPrefix(got, Systemd+"\n")
	script, unloaded := p["init-script"]
	file, active := cmp.Or(script, p["is-enabled"], p["UnitFileState"]), p["ActiveState"]
	masked := p["LoadState"] == "masked" || strings.HasPrefix(file, "masked")
	name := cmp.Or(p["Id"], s.Unit()) // systemctl refuses to enable an alias
	now := observed{
		missing: p["LoadState"] == "not-found" && !unloaded || !live && (file == "" || file == "not-found"),
		state:   active,
		running: slices.Contains([]string{"active", "activating", "reloading", "refreshing"}, active),
		halted:  active == "inactive" || active == "failed",
		enabled: ToggleOf(file == "enabled"),
		enable:  s.act("enable", name), disable: s.act("disable", name),
		control: func(verb string) sh.Script { return s.explained(s.act(verb, name)) },
	}
	switch file {
	case "static", "generated", "transient":
		now.enabled = ""
	case "indirect", "alias":
		if also := strings.Fields(p["also"]); len(also) == 0 { // it may read the same once it is enabled
			c.Always = s.Enabled == On
		} else {
			now.enabled = ToggleOf(slices.Contains(also, "enabled"))
			if s.Enabled == On {
				now.enabled = ToggleOf(!slices.Contains(also, "disabled"))
			}
		}
	}
	// Without its bus, a user's systemctl finds no unit at all.
	if !live && s.State != "" && (!now.missing || s.Scope == "user") {
		if p["ignores-commands"] == "" {
			return c, fmt.Errorf("cannot control %s: %s", s.Name, p["cannot-control"])
		}
		c.Warning, s.State = "systemd is offline, as in a chroot: services are neither started nor stopped", ""
	}
	starts := s.State != "" && s.State != Stopped && (s.State != Started || !now.running)
	runs := starts || s.Enabled == On && now.enabled == Off
	reloads := s.Enabled != "" && s.Enabled != now.enabled // systemctl does that after it has enabled or disabled a script
	switch {
	case now.missing && (s.State != "" || s.Enabled != ""):
		return tasks.Change{}, s.notFound()
	case unloaded && starts && !reloads:
		return tasks.Change{}, fmt.Errorf("%s %s: systemd has not loaded its init script; add daemon_reload", "Unable to start service", s.Name)
	case runs && (s.Masked == On || masked && s.Masked == ""):
		return tasks.Change{}, fmt.Errorf("unit %s is masked, so it cannot be enabled or started", name)
	case now.missing && s.Masked != On:
		c.Tentative = "unit " + s.Name + " is not installed"
	case masked && s.Masked == Off:
		var runtime []string
		if file == "masked-runtime" {
			runtime = []string{"--runtime"}
		}
		c.Differ("mask", "masked", "unmasked", s.act("unmask", name, runtime...))
		now.enabled = ToggleOf(s.Enabled == Off) // the mask hides it
	}
	s.planBoot(&c, now)
	if (!masked || unitfiles.Unmasked(p["LoadState"], file)) && s.Masked == On {
		c.Differ("mask", "unmasked", "masked", s.act("mask", name))
	}
	s.planState(&c, now)
	return c, nil
}

// explained adds the unit's recent log to a failure, since systemctl only points to it.
func (s service) explained(script sh.Script) sh.Script {
	option := "--unit="
	if s.Scope == "user" {
		option = "--user-unit="
	}
	return "began=$(date +%s)\n" + script + ` || {
	rc=$?
	` + sh.Cmd("journalctl", option+s.Unit(), "-n", "20", "--no-pager", "-o", "cat") + ` --since "@$began" >&2 2>/dev/null
	exit $rc
}`
}
