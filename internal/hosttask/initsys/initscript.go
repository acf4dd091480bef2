package initsys

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks/openrc"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func (s service) script() sh.Script { return sh.Word("/etc/init.d/" + s.Name) }

// probePattern prints whether a process has the pattern in its command line.
func (s service) probePattern() sh.Script {
	if s.Pattern == "" {
		return ":"
	}
	return `all=$(ps -ww -eo args 2>/dev/null || ps) || exit
case $all in *` + sh.Word(s.Pattern) + `*) echo pattern=` + Started + ` ;; *) echo pattern=` + Stopped + ` ;; esac`
}

// probeScript prints whether a System V service runs, and its runlevels. Some scripts exit
// with 0 whatever they report.
func (s service) probeScript() sh.Script {
	status := s.probePattern()
	if s.Pattern == "" {
		status = `said=$(` + s.script() + ` status 2>&1); rc=$?
`
		// 4 means that the status is unknown, and the others that the script could not run. A start
		// does no harm then, but a service that may be running must not count as stopped.
		if s.State == Stopped || s.State == Reloaded {
			status += `case $rc in 4 | 126 | 127) printf 'cannot tell whether the service is running (status %s): %s\n' "$rc" "$said" >&2; exit 1 ;; esac
`
		}
		status += `case $rc$said in 0*'not running'* | 0*'NOT running'* | 0*stopped* | [!0]*) echo status=` + Stopped + ` ;; *) echo status=` + Started + ` ;; esac`
	}
	return `[ -f ` + s.script() + ` ] || { echo ` + nothing + `; exit; }
echo ` + SysV + "\n" + status + `
printf runlevels=
for link in /etc/rc?.d/S??` + sh.Word(s.Name) + `; do
	if [ -e "$link" ]; then link=${link#/etc/rc}; printf %s "${link%%.*}"; fi
done
echo`
}

func (s service) observeScript(got string) observed {
	p := values(got)
	now := observed{state: cmp.Or(p["pattern"], p["status"]), enabled: ToggleOf(p["runlevels"] != "")}
	now.running, now.halted = now.state == Started, now.state != Started
	levels, only := strings.Join(s.Runlevels, ""), []string(nil)
	if levels != "" {
		now.enabled, only = ToggleOf(strings.ContainsAny(p["runlevels"], levels)), []string{"--level", levels}
		if s.Enabled == On {
			now.enabled = ToggleOf(strings.Trim(levels, p["runlevels"]) == "")
		}
	}
	link := func(debian, redHat string) sh.Script {
		return "if command -v update-rc.d >/dev/null; then " +
			sh.Lines(sh.Cmd("update-rc.d", s.Name, "defaults"), sh.Cmd("update-rc.d", append([]string{s.Name, debian}, s.Runlevels...)...)) +
			"\nelse " + sh.Lines(sh.Cmd("chkconfig", "--add", s.Name), sh.Cmd("chkconfig", append(only, s.Name, redHat)...)) + "\nfi"
	}
	now.enable, now.disable = link("enable", "on"), link("disable", "off")
	now.control = func(verb string) sh.Script {
		if verb == "restart" { // not every script has that
			return sh.Lines(s.detached(s.script()+" stop"), sh.Cmd("sleep", strconv.Itoa(max(s.Sleep, 0))), s.detached(s.script()+" start"))
		}
		return s.detached(s.script() + " " + sh.Word(verb))
	}
	return now
}

// detached runs an init script with the arguments, so that its daemon keeps neither the
// session nor its output.
func (s service) detached(command sh.Script) sh.Script {
	return sh.Subshell(`out=$(mktemp) && log=$(mktemp) || exit
session=$(command -v setsid)
( ` + login.Environment + login.PythonLocale + `$session /bin/sh -c ` + sh.Word(string(command)+" "+s.Arguments) + ` ) >"$out" 2>"$log"
rc=$?
if [ $rc = 0 ]; then cat "$out"; else cat "$out" >&2; fi
cat "$log" >&2
rm -f "$out" "$log"
exit $rc`)
}

func (s service) probeOpenRC() sh.Script {
	return "echo " + OpenRC + "\n" + sh.Subshell(openrc.Service{Name: s.Name}.Probe()) + " || exit\n" + s.probePattern()
}

func (s service) observeOpenRC(got string) observed {
	state, levels, _ := strings.Cut(got, "\n")
	level := cmp.Or(s.Runlevel, "default")
	now := observed{
		missing: state == "unknown", state: cmp.Or(values(got)["pattern"], state),
		enabled: ToggleOf(slices.Contains(strings.Fields(levels), level)),
		enable:  sh.Cmd("rc-update", "add", s.Name, level), disable: sh.Cmd("rc-update", "del", s.Name, level),
	}
	now.running, now.halted = now.state == Started || now.state == "inactive", now.state == Stopped
	now.control = func(verb string) sh.Script {
		if verb == "start" && state == "crashed" { // start would consider it already started
			verb = "restart"
		}
		return s.detached(sh.Cmd("rc-service", s.Name, verb))
	}
	return now
}
