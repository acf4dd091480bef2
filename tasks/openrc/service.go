// Package openrc manages OpenRC services, as on Alpine and Gentoo, with the
// [Service] task and the [Restart] and [Reload] actions.
//
// On a systemd host, the task fails with a [tasks.FinalError].
package openrc

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Service starts or stops a service, and adds it to or removes it from a
// runlevel. A zero State or Boot leaves that property unchanged.
//
// A service without a script in /etc/init.d counts as stopped and disabled; to
// start or enable it is a Plan error. See rc-service(8) and rc-update(8).
type Service struct {
	Name  string // name of the script in /etc/init.d
	State State
	Boot  Boot

	// Runlevel is the runlevel that Boot applies to, such as "boot". Empty
	// means "default" for Enabled, and every runlevel for Disabled.
	Runlevel string
}

// State controls whether a service is running.
type State string

// The values of State. An inactive service, which is waiting for an event,
// counts as Started, and a crashed one as Stopped.
const (
	Started State = "started"
	Stopped State = "stopped"
)

// Boot controls whether a service starts with a runlevel.
type Boot string

// The values of Boot.
const (
	Enabled  Boot = "enabled"
	Disabled Boot = "disabled"
)

// Running returns a task that starts the service and adds it to the default
// runlevel.
func Running(name string) Service { return Service{Name: name, Boot: Enabled, State: Started} }

// Off returns a task that stops the service and removes it from every runlevel.
func Off(name string) Service { return Service{Name: name, Boot: Disabled, State: Stopped} }

var (
	_ tasks.Task    = Service{}
	_ tasks.Sampler = Service{}
)

var nameForm = lazyregexp.New(`^[A-Za-z0-9_][A-Za-z0-9_.+-]*$`)

// Validate checks the fields, and that State or Boot is set.
func (s Service) Validate() error {
	switch {
	case !nameForm().MatchString(s.Name):
		return fmt.Errorf("%q is not a valid service name", s.Name)
	case s.State != "" && s.State != Started && s.State != Stopped:
		return fmt.Errorf("service %s: state is %q, want %q or %q", s.Name, s.State, Started, Stopped)
	case s.Boot != "" && s.Boot != Enabled && s.Boot != Disabled:
		return fmt.Errorf("service %s: boot is %q, want %q or %q", s.Name, s.Boot, Enabled, Disabled)
	case s.Runlevel != "" && !nameForm().MatchString(s.Runlevel):
		return fmt.Errorf("service %s: %q is not a valid runlevel name", s.Name, s.Runlevel)
	case s.Runlevel != "" && s.Boot == "":
		return fmt.Errorf("service %s: a runlevel needs Boot", s.Name)
	case s.State == "" && s.Boot == "":
		return errors.New("service " + s.Name + ": set State, Boot or both")
	}
	return nil
}

// String returns "service NAME", and the runlevel if one is given.
func (s Service) String() string {
	if s.Runlevel != "" {
		return "service " + s.Name + " in runlevel " + s.Runlevel
	}
	return "service " + s.Name
}

// Probe prints "systemd" or "none" on a host without OpenRC. Otherwise it
// prints "unknown", or the service's state and runlevels.
func (s Service) Probe() sh.Script {
	return `if [ -d /run/systemd/system ]; then echo systemd; exit; fi
command -v rc-service >/dev/null || { echo none; exit 0; }
` + sh.Cmd("rc-service", "--exists", s.Name) + ` || { echo unknown; exit 0; }
` + look(s.Name) + `
echo "$state"
for level in /etc/runlevels/*/` + sh.Word(s.Name) + `; do
	[ ! -L "$level" ] || { level=${level%/*}; echo "${level##*/}"; }
done`
}

// look returns a script that sets $state. Init scripts may define their own
// status function with LSB exit codes: 1 and 2 mean dead, but 1 can also mean
// that the script failed.
func look(name string) sh.Script {
	return sh.Cmd("rc-service", name, "status") + ` >/dev/null 2>&1
case $? in
0) state=started ;; 3) state=stopped ;; 4) state=stopping ;; 8) state=starting ;; 16) state=inactive ;; 32) state=crashed ;;
1|2) state=stopped
	if [ -e /run/openrc/started/` + sh.Word(name) + ` ]; then echo 'the init script reports the service as dead, but OpenRC reports it as started' >&2; exit 2; fi ;;
*) echo 'rc-service returned an unknown status' >&2; exit 2 ;;
esac`
}

// Plan compares the state and the runlevels.
func (s Service) Plan(got string) (c tasks.Change, err error) {
	if err := s.Validate(); err != nil {
		return c, err
	}
	words := strings.Fields(got)
	if len(words) == 0 {
		return c, fmt.Errorf("%s: the probe printed nothing", s)
	}
	state, levels := words[0], words[1:]
	switch state {
	case "systemd":
		return c, &tasks.FinalError{Err: fmt.Errorf("%s: this host runs systemd, not OpenRC: use systemd.Unit instead", s)}
	case "none":
		return c, fmt.Errorf("%s: there is no rc-service(8); install OpenRC first", s)
	case "unknown":
		if s.State == Started || s.Boot == Enabled {
			return c, fmt.Errorf("service %s is not installed: there is no /etc/init.d/%s", s.Name, s.Name)
		}
		c.Tentative = "service " + s.Name + " is not installed; installing it may start it"
		return c, nil
	case "started", "inactive", "stopped", "crashed", "starting", "stopping":
	default:
		return c, fmt.Errorf("%s: the probe printed %q", s, got)
	}
	s.planBoot(&c, levels)
	s.planState(&c, state)
	return c, nil
}

func (s Service) planBoot(c *tasks.Change, levels []string) {
	level := s.Runlevel
	if level == "" {
		level = "default"
	}
	was := strings.Join(levels, " ")
	if was == "" {
		was = "none"
	}
	switch {
	case s.Boot == Enabled && !slices.Contains(levels, level):
		c.Differ("runlevels", was, strings.Join(append(slices.Clone(levels), level), " "), sh.Cmd("rc-update", "add", s.Name, level))
	case s.Boot == Disabled && s.Runlevel == "" && len(levels) > 0:
		c.Differ("runlevels", was, "none", sh.Cmd("rc-update", append([]string{"del", s.Name}, levels...)...))
	case s.Boot == Disabled && slices.Contains(levels, s.Runlevel):
		c.Differ("runlevels", was, "not "+s.Runlevel, sh.Cmd("rc-update", "del", s.Name, s.Runlevel))
	}
}

func (s Service) planState(c *tasks.Change, state string) {
	switch {
	case s.State == Started && state == "crashed": // start would consider it already started
		c.Differ("state", state, string(Started), sh.Cmd("rc-service", s.Name, "restart"))
	case s.State == Started && state != "started" && state != "inactive":
		c.Differ("state", state, string(Started), sh.Cmd("rc-service", s.Name, "start"))
	case s.State == Stopped && state != "stopped" && state != "crashed":
		c.Differ("state", state, string(Stopped), sh.Cmd("rc-service", s.Name, "stop"))
	}
}

// Sample simulates a host where the service is not installed yet.
func (s Service) Sample() (before, after string) {
	if s.State != Started && s.Boot != Enabled {
		return "unknown\n", "unknown\n"
	}
	after = "stopped\n"
	if s.State == Started {
		after = "started\n"
	}
	switch {
	case s.Boot == Enabled && s.Runlevel != "":
		after += s.Runlevel + "\n"
	case s.Boot == Enabled:
		after += "default\n"
	}
	return "unknown\n", after
}
