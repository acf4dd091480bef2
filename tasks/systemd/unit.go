package systemd

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/script/unitfiles"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/writable"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Unit ensures that a unit is started or stopped, enabled or disabled, and
// masked or unmasked. The zero value of each field leaves that property
// unchanged. It is the task to use on hosts with systemd; a role that must also
// run on other init systems can use service.Service.
//
// A unit that is not installed counts as stopped, disabled and unmasked; to
// start or enable it is an [UnknownError]. It can be masked, which stops a
// later package installation from starting it. Template instances, such as
// getty@tty1, work like any other unit.
//
// Name may be an alias, even of a disabled unit; changes apply to the real
// unit. A service with only an init script is enabled and disabled through that
// script, as with systemctl(1).
//
// Sockets, timers and paths are separate units. The task warns if an active one
// could start a Stopped unit.
//
// If pacemaker manages the service, Plan returns a [ManagedError] for Started
// or Enabled, even if the unit is already in that state; see Agent. This is not
// detected on nodes that only run pacemaker_remote.
//
// Started means that the unit is active when "systemctl start" returns. A
// service that does not report when it is ready (Type=simple, exec or idle) is
// then watched for a second: if it fails, so does the task; see also Stable. A
// Type=oneshot service without RemainAfterExit can never be Started. The task
// also fails if systemd skips the unit because of an unmet condition, as with a time
// service in a container. Check mode predicts this, unless the condition is a
// path that may exist by then. See systemctl(1) and
// org.freedesktop.systemd1(5).
//
// With Started, the task warns if a unit has failed that is PartOf= this one and that
// it wants, as postgresql wants postgresql@15-main. To start that, name it in a task.
type Unit struct {
	Name  string // as passed to systemctl; ".service" is optional
	Mask  Mask
	Boot  Boot
	State State

	// Stable also fails the task if the service exits cleanly or is restarted by
	// systemd within a second of its start. Otherwise the result only says so,
	// since a service such as the kubelet restarts until it is configured.
	Stable bool

	// Agent is an optional pacemaker resource agent that runs the same service,
	// such as "ocf:heartbeat:haproxy". "systemd:NAME" and "lsb:NAME" are
	// recognized automatically.
	Agent string

	pacemaker string // where pacemaker keeps its state; empty means /var/lib/pacemaker
}

// Mask controls whether a unit is linked to /dev/null, so that nothing can
// start it.
type Mask string

// The values of Mask.
const (
	Masked   Mask = "masked"
	Unmasked Mask = "unmasked"
)

// Boot controls whether a unit starts at boot.
type Boot string

// The values of Boot. A unit without an [Install] section counts as Disabled,
// although another unit may still pull it in. If [Install] only lists units in
// Also=, their state counts. An Enabled unit has a link for each WantedBy= and
// RequiredBy=; if one is missing, as after a change of [Install], the unit is
// enabled again. It keeps its other links.
const (
	Enabled  Boot = "enabled"
	Disabled Boot = "disabled"
)

// State controls whether a unit is running.
type State string

// The values of State. A failed unit counts as Stopped.
const (
	Started State = "started"
	Stopped State = "stopped"
)

// Running returns a task that starts and enables the unit.
func Running(name string) Unit { return Unit{Name: name, Boot: Enabled, State: Started} }

// Off returns a task that stops and disables the unit.
func Off(name string) Unit { return Unit{Name: name, Boot: Disabled, State: Stopped} }

var (
	_ tasks.Task    = Unit{}
	_ tasks.Sampler = Unit{}
)

// agentForm is the name of a resource agent, as crm(8) writes it.
var agentForm = lazyregexp.New(`^[A-Za-z0-9_-]+(:[A-Za-z0-9_.-]+){1,2}$`)

// String returns "unit NAME".
func (u Unit) String() string { return "unit " + u.Name }

// Validate rejects invalid and conflicting fields.
func (u Unit) Validate() error {
	if u.Name == "" || u.Name[0] == '-' || strings.ContainsAny(u.Name, " \t\n\"/*?[") {
		return fmt.Errorf("%q is not a valid unit name", u.Name)
	}
	if strings.Contains(u.Name, "@.") || strings.HasSuffix(u.Name, "@") {
		return fmt.Errorf("unit %s is a template: name an instance of it", u.Name)
	}
	if u.Agent != "" && !agentForm().MatchString(u.Agent) {
		return fmt.Errorf("unit %s: agent %q is not of the form class:type or class:provider:type", u.Name, u.Agent)
	}
	if u.Mask != "" && u.Mask != Masked && u.Mask != Unmasked {
		return fmt.Errorf("unit %s: mask is %q, want %q or %q", u.Name, u.Mask, Masked, Unmasked)
	}
	if u.Boot != "" && u.Boot != Enabled && u.Boot != Disabled {
		return fmt.Errorf("unit %s: boot is %q, want %q or %q", u.Name, u.Boot, Enabled, Disabled)
	}
	if u.State != "" && u.State != Started && u.State != Stopped {
		return fmt.Errorf("unit %s: state is %q, want %q or %q", u.Name, u.State, Started, Stopped)
	}
	if u.Mask == Masked && (u.Boot != "" || u.State == Started) {
		return fmt.Errorf("unit %s: a masked unit cannot be started, enabled or disabled", u.Name)
	}
	if u.Mask == "" && u.Boot == "" && u.State == "" {
		return errors.New("unit " + u.Name + ": set at least one of State, Boot and Mask")
	}
	return nil
}

// runs reports whether the unit should run, now or at boot.
func (u Unit) runs() bool { return u.Boot == Enabled || u.State == Started }

// Plan compares the unit's current and desired state.
func (u Unit) Plan(got string) (tasks.Change, error) {
	var c tasks.Change
	now, err := parse(got)
	if err != nil {
		return c, fmt.Errorf("unit %s: %w", u.Name, err)
	}
	if err := u.judgeManaged(now); err != nil {
		return c, err
	}
	if now.load == "not-found" && u.runs() {
		return c, &UnknownError{Unit: u.Name, Nearest: nearest(full(u.Name), now.others)}
	}
	if err := u.judge(now); err != nil {
		return c, fmt.Errorf("unit %s %w", u.Name, err)
	}
	if now.stale && now.load != string(Masked) { // unmasking reloads them anyway
		c.Differ("unit files", "changed since systemd read them", "read", sh.Cmd("systemctl", "daemon-reload"))
	}
	own := u // the first step may remove an alias
	if now.id != "" && now.id != full(u.Name) {
		own.Name = now.id
	}
	var links tasks.Change
	own.planMask(&links, now)
	own.planBoot(&links, now)
	if !strings.HasSuffix(now.file, "-runtime") { // those are in /run
		writable.Need(&links, directory+"/"+full(own.Name))
	}
	c.Steps = append(c.Steps, links.Steps...)
	own.planState(&c, now, u.watch())
	if len(now.triggers) > 0 {
		c.Warning = warning.UnitTriggered.Labelf("unit %s should stay stopped, but %s can start it again: stop that as well", own.Name, strings.Join(now.triggers, " or "))
	}
	if len(now.failedParts) > 0 && now.running() {
		c.Warning = warning.FailedPart.Labelf("unit %s is active, but its part %s has failed: name the part in a task to start it", own.Name, strings.Join(now.failedParts, " and "))
	}
	if now.load == "not-found" && c.Empty() && (u.Boot == Disabled || u.State == Stopped) {
		c.Tentative = "unit " + u.Name + " is not installed; installing it may start it"
	}
	return c, nil
}

func (u Unit) planMask(c *tasks.Change, now status) {
	switch {
	case u.Mask == Masked:
		was := now.mask()
		if unitfiles.Unmasked(now.load, now.file) {
			was = string(Unmasked)
		}
		c.Differ("mask", was, string(Masked), sh.Cmd("systemctl", "mask", u.Name))
		preview(c, "mask", maskable(u.Name))
	case u.Mask == Unmasked:
		c.Differ("mask", now.mask(), string(Unmasked), u.unmask(now))
	}
}

// unmask removes the mask. A mask in /run needs --runtime.
func (u Unit) unmask(now status) sh.Script {
	if now.file == "masked-runtime" {
		return sh.Cmd("systemctl", "unmask", "--runtime", u.Name)
	}
	return sh.Cmd("systemctl", "unmask", u.Name)
}

func (u Unit) planBoot(c *tasks.Change, now status) {
	switch {
	case u.Boot == Enabled:
		c.Differ("boot", now.file, string(Enabled), sh.Cmd("systemctl", "enable", u.Name))
		preview(c, "boot", enableable(u.Name))
		u.planLinks(c, now)
	case u.Boot == Disabled && now.file == "enabled-runtime":
		c.Differ("boot", now.file, string(Disabled), sh.Cmd("systemctl", "disable", "--runtime", u.Name))
	case u.Boot == Disabled && (now.file == "enabled" || u.Mask == Unmasked && now.mask() != string(Unmasked)): // a mask hides whether it is enabled
		c.Differ("boot", now.file, string(Disabled), sh.Cmd("systemctl", "disable", u.Name))
	}
}

func (u Unit) planState(c *tasks.Change, now status, watch sh.Script) {
	switch {
	case u.State == Started && now.ended:
		u.planEnded(c)
	case u.State == Started && !now.running():
		c.Differ("state", now.state(), "active", sh.Lines(u.start(now), sh.Subshell(watch)))
		preview(c, "state", sh.Lines(sh.Group(manual("Start", u.Name)), sh.Group(startable(u.Name))))
	case u.State == Stopped && !now.stopped():
		c.Differ("state", now.state(), "inactive", explained(u.Name, sh.Cmd("systemctl", "stop", u.Name)))
		preview(c, "state", manual("Stop", u.Name))
	}
}

// start clears the failure first: a unit that failed too often in a short time
// refuses to start until then.
func (u Unit) start(now status) sh.Script {
	start := sh.Lines(sh.Group(explained(u.Name, sh.Cmd("systemctl", "start", u.Name))), sh.Group(unskipped(u.Name)))
	if now.active == "failed" {
		return sh.Lines(sh.Cmd("systemctl", "reset-failed", u.Name), start)
	}
	return start
}
