// Package cron manages scheduled commands.
//
// It writes files in /etc/cron.d, which Debian's cron, cronie and systemd-cron
// read. busybox crond only has per-user tables, so a [Job] fails there until
// another cron is installed. Prefer a systemd timer if runs must not overlap,
// must catch up after downtime, or should log to the journal.
package cron

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/writable"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Job manages a file in /etc/cron.d (mode 0644, owned by root) that contains a
// single job. cron picks up changes within a minute, without a reload. The
// directory must exist, but the task does not check that cron is installed or
// running.
type Job struct {
	// Name is the file name: letters, digits, "_" and "-". cron silently
	// ignores names with a dot.
	Name string

	// Schedule is "minute hour day month weekday" as in crontab(5), or a
	// shorthand such as @daily or @reboot. If neither day nor weekday starts
	// with "*", the job runs when either matches. Times are in the host's time
	// zone.
	Schedule string

	User    string // user to run as; empty means root; the job does not run until the user exists
	Command string // one line of shell, at most 998 bytes; hrun escapes "%"

	// Environment sets variables for the command; cron does not expand their
	// values. PATH defaults to /usr/bin:/bin. MAILTO, which receives the
	// output, defaults to the job's owner; an empty value disables mail.
	Environment map[string]string

	Absent bool // remove the file; only Name may be set

	directory string // empty means /etc/cron.d
}

var (
	_ tasks.Task    = Job{}
	_ tasks.Sampler = Job{}
)

var (
	nameForm     = lazyregexp.New(`^[A-Za-z0-9_-]+$`)
	userForm     = lazyregexp.New(`^[A-Za-z_][A-Za-z0-9_.@-]*\$?$`)
	variableForm = lazyregexp.New(`^[A-Za-z_][A-Za-z0-9_]*$`)
)

// limit is the maximum length of a command or variable in bytes: cron's
// MAX_COMMAND and MAX_ENVSTR, minus terminators.
const limit = 998

// Validate rejects names that cron would ignore and values that it cannot
// parse. One error makes cron ignore the whole file.
func (j Job) Validate() error {
	if !nameForm().MatchString(j.Name) {
		return fmt.Errorf("name %q must contain only letters, digits, _ and -, or cron may ignore the file", j.Name)
	}
	if j.Absent {
		if j.Schedule != "" || j.User != "" || j.Command != "" || len(j.Environment) > 0 {
			return errors.New("an absent job can only have a Name")
		}
		return nil
	}
	errs := []error{checkSchedule(j.Schedule), checkCommand(j.Command)}
	if j.User != "" && !userForm().MatchString(j.User) {
		errs = append(errs, fmt.Errorf("%q is not a valid user name", j.User))
	}
	for _, name := range slices.Sorted(maps.Keys(j.Environment)) {
		errs = append(errs, checkVariable(name, j.Environment[name]))
	}
	return errors.Join(errs...)
}

func checkCommand(command string) error {
	switch {
	case strings.TrimSpace(command) == "" || strings.ContainsAny(command, "\x00\n"):
		return fmt.Errorf("command %q must be a single non-empty line", command)
	case strings.Contains(command, `\%`) || strings.Contains(command, `\\`):
		return fmt.Errorf("command %q has a backslash before a percent sign or another backslash, which cron implementations treat differently: put it into a script", command)
	case len(escape(command)) > limit:
		return fmt.Errorf("the command is %d bytes, over cron's limit of %d: put it into a script", len(escape(command)), limit)
	}
	return nil
}

func checkVariable(name, value string) error {
	switch {
	case !variableForm().MatchString(name):
		return fmt.Errorf("%q is not a valid variable name", name)
	case strings.ContainsAny(value, "\x00\n") || strings.Contains(value, `"`) && strings.Contains(value, "'"):
		return fmt.Errorf("variable %s contains a newline or both kinds of quotes, which cron cannot read", name)
	case len(name)+len(value)+3 > limit:
		return fmt.Errorf("variable %s is longer than cron's limit of %d bytes", name, limit)
	}
	return nil
}

// String returns "cron job NAME".
func (j Job) String() string { return "cron job " + j.Name }

func (j Job) path() string {
	if j.directory == "" {
		j.directory = "/etc/cron.d"
	}
	return path.Join(j.directory, j.Name)
}

func (j Job) file() file.Part {
	return file.Content{Path: j.path(), Body: j.table(), Mode: 0o644, Owner: "root:root"}.Unless(j.Absent)
}

// table is the body of the file. It ends with a newline, without which cron
// ignores the last line.
func (j Job) table() string {
	if j.User == "" {
		j.User = "root"
	}
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(j.Environment)) {
		b.WriteString(name + "=" + quoted(j.Environment[name]) + "\n")
	}
	b.WriteString(strings.Join(strings.Fields(j.Schedule), " ") + " " + j.User + " " + escape(j.Command) + "\n")
	return b.String()
}

// escape keeps cron from ending the command at a percent sign and feeding it
// the rest.
func escape(command string) string {
	return strings.ReplaceAll(strings.TrimSpace(command), "%", `\%`)
}

// quoted quotes a value for cron, which supports both kinds of quotes but no
// escapes.
func quoted(value string) string {
	if strings.Contains(value, `"`) {
		return "'" + value + "'"
	}
	return `"` + value + `"`
}

// Probe prints the state of the file, or reports that the host's cron would not
// read it.
func (j Job) Probe() sh.Script {
	if j.Absent {
		return j.file().Probe()
	}
	return unread + j.file().Probe()
}

// Plan compares content, owner and mode.
func (j Job) Plan(got string) (tasks.Change, error) {
	if err := j.Validate(); err != nil {
		return tasks.Change{}, err
	}
	if got == busybox {
		return tasks.Change{}, errUnread
	}
	c, err := j.file().Plan(got)
	writable.Need(&c, j.path())
	return c, err
}

// Sample simulates a host without the job.
func (j Job) Sample() (before, after string) { return j.file().Sample() }
