package systemd

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/part"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Timer runs a command on a schedule. It writes the timer and service files, and
// starts the timer. Runs never overlap. Schedule changes take effect
// immediately. A timer with OnCalendar or Every that has no runs left is
// restarted if its file changes, which also repeats the run for OnBoot.
//
// OnCalendar or OnBoot is required. They can be combined with each other and
// with Every.
//
// The service replaces an existing job of its name, such as logrotate. Plan
// returns an error if that unit is a shipped service or a daemon: one with
// RemainAfterExit or Restart=always, or one without a timer that starts at boot or is of
// Type forking, notify or dbus. To replace it anyway, use [UnitFile] and leave Command empty.
//
// The task warns if Command has a shell's redirection or pipe, or a format of
// date(1) with a single "%". Once the service is written, it also warns if the
// host lacks the user or the program.
type Timer struct {
	Name        string // without a suffix
	Description string // one line, without specifiers: "%" and "%%" both show as "%"; empty means Name

	// Command is an absolute path with arguments, as in ExecStart= in
	// systemd.service(5). No shell is involved, and "%" and "$" must be
	// doubled. Empty means that NAME.service already exists. Every user of the
	// host can read it, so hrun warns if it contains a secret.
	Command string `unit:"text"`
	User    string // user to run as; empty means root

	OnCalendar  []string      // e.g. "daily" or "Mon..Fri 02:30", systemd.time(7)
	OnBoot      time.Duration // delay after boot
	Every       time.Duration // interval from the start of the last run; does not trigger the first run
	RandomDelay time.Duration // maximum random delay, so that hosts do not all run at once
	Persistent  bool          // catch up on OnCalendar runs missed while the host was off

	Unverified bool // skip systemd-analyze, as for [UnitFile]

	// Absent stops the timer and removes its file, and the service file too if
	// Command is set and that is not a shipped service or a daemon. A run in
	// progress continues.
	Absent bool
}

var (
	_ tasks.Task    = Timer{}
	_ tasks.Sampler = Timer{}
)

// String returns "timer NAME".
func (t Timer) String() string { return "timer " + t.Name }

// Validate rejects invalid values and timers that would never run. OnCalendar
// is checked on the host, before the file is installed.
func (t Timer) Validate() error {
	errs := []error{checkName(t.Name + ".timer")}
	for _, line := range append([]string{t.Description, t.Command, t.User}, t.OnCalendar...) {
		if strings.ContainsAny(line, "\x00\n\r") || strings.HasSuffix(line, `\`) {
			errs = append(errs, fmt.Errorf("%q must be a single line without a trailing backslash", line))
		}
	}
	if strings.HasSuffix(t.Name, "@") {
		errs = append(errs, fmt.Errorf("%q is a template, which cannot be started", t.Name+".timer"))
	}
	if !t.Absent && len(t.OnCalendar) == 0 && t.OnBoot == 0 {
		errs = append(errs, errors.New("the timer would never run: set OnCalendar or OnBoot"))
	}
	if t.OnBoot < 0 || t.Every < 0 || t.RandomDelay < 0 {
		errs = append(errs, errors.New("OnBoot, Every and RandomDelay cannot be negative"))
	}
	if t.Command == "" && t.User != "" {
		errs = append(errs, errors.New("setting User requires a Command"))
	}
	return errors.Join(errs...)
}

// Probe prints the state of the files and of the timer unit.
func (t Timer) Probe() sh.Script { return t.parts().Probe() }

// Plan compares the files, and whether the timer is enabled and started.
func (t Timer) Plan(got string) (tasks.Change, error) {
	if err := t.Validate(); err != nil {
		return tasks.Change{}, err
	}
	return t.parts().Change(got)
}

// Sample simulates a host without the timer.
func (t Timer) Sample() (before, after string) { return t.parts().Sample() }

// Tasks returns the same work as separate tasks, in order, or the error from Validate.
func (t Timer) Tasks() ([]tasks.Task, error) {
	if err := t.Validate(); err != nil {
		return nil, fmt.Errorf("%s: %w", t, err)
	}
	var all []tasks.Task
	for _, m := range t.parts() {
		all = append(all, m.Task)
	}
	return all, nil
}

func (t Timer) parts() part.Sequence {
	unitFile := func(name, body string, role timerFile) part.Sequence {
		if t.Absent {
			return part.Sequence{{Task: UnitFile{Name: name, Absent: true, ofTimer: role}, File: name}}
		}
		return part.Sequence{{Task: UnitFile{Name: name, Body: body, Unverified: t.Unverified, ofTimer: role}, File: name}}
	}
	name := t.Name + ".timer"
	timer := unitFile(name, t.timer(), t.scheduleFile())
	var service part.Sequence
	if t.Command != "" {
		service = unitFile(t.Name+".service", t.service(), commandFile)
	}
	if t.Absent {
		return slices.Concat(part.Sequence{{Task: Off(name)}}, timer, service)
	}
	return slices.Concat(service, timer, part.Sequence{{Task: Running(name), Expected: part.NewUnit}})
}

func (t Timer) scheduleFile() timerFile {
	if t.Absent || len(t.OnCalendar) == 0 && t.Every == 0 {
		return plainFile // a restart would only repeat the run after the boot
	}
	return recurringFile
}

func (t Timer) description() string {
	if t.Description == "" {
		return t.Name
	}
	return strings.NewReplacer("%%", "%%", "%", "%%").Replace(t.Description)
}

func (t Timer) service() string {
	user := ""
	if t.User != "" {
		user = "User=" + t.User + "\n"
	}
	return "[Unit]\nDescription=" + t.description() + "\n\n[Service]\nType=oneshot\nExecStart=" + t.Command + "\n" + user
}

func (t Timer) timer() string {
	var b strings.Builder
	b.WriteString("[Unit]\nDescription=" + t.description() + "\n\n[Timer]\n")
	for _, at := range t.OnCalendar {
		b.WriteString("OnCalendar=" + at + "\n")
	}
	for _, d := range []struct {
		key string
		d   time.Duration
	}{{"OnBootSec", t.OnBoot}, {"OnUnitActiveSec", t.Every}, {"RandomizedDelaySec", t.RandomDelay}} {
		if d.d > 0 {
			b.WriteString(d.key + "=" + span(d.d) + "\n")
		}
	}
	if t.Persistent {
		b.WriteString("Persistent=yes\n")
	}
	b.WriteString("\n[Install]\nWantedBy=timers.target\n")
	return b.String()
}

// span returns a duration as in systemd.time(7).
func span(d time.Duration) string {
	if d%time.Second == 0 {
		return strconv.FormatInt(int64(d/time.Second), 10) + "s"
	}
	return strconv.FormatInt(d.Microseconds(), 10) + "us"
}
