package cron

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hosttask/crontabs"
	"github.com/hrun-dev/hrun/internal/hosttask/ported"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Entry ensures that a crontab has a job or a variable, like Ansible's cron module, and marks a job with
// the same comment. Prefer [Job] unless it has to be in a user's crontab, or share a file.
type Entry struct {
	Name     string // identifies the job, or is the variable
	Schedule string // five fields, or a word such as @daily; empty means every minute
	Command  string // or the variable's value; a command must have "\%" for each "%"

	User string // whose crontab it is, or with File who runs the job; empty means the current user
	File string // a name in /etc/cron.d or a path, in place of the user's crontab; it needs User

	Variable bool // the entry is a variable; a new one goes first
	Disabled bool // the job is commented out
	Absent   bool // remove the entry, and a File that is left empty by a job
}

func (e Entry) task() ported.Task {
	when := cmp.Or(e.Schedule, "* * * * *")
	if e.Disabled {
		when = "#" + when
	}
	if e.File != "" {
		when += " " + e.User
	}
	entry := crontabs.Entry{Name: e.Name, Variable: e.Variable, Absent: e.Absent}.With(when, e.Command)
	t := crontabs.Crontab{File: crontabs.Path(e.File), User: e.User, Entry: entry}
	var err error
	switch {
	case e.Name == "" || strings.Contains(e.Name, "\n") || e.Variable && strings.Contains(e.Name, " "):
		err = fmt.Errorf("%q is not a valid name for an entry of a crontab", e.Name)
	case path.Clean(t.File) == "/etc/crontab":
		err = errors.New("/etc/crontab belongs to the system; name a file in /etc/cron.d")
	case e.Absent:
	case e.File != "" && e.User == "":
		err = errors.New("a cron entry with File needs User")
	case strings.Contains(entry.Line, "\n"):
		err = errors.New("a cron entry must fit on one line")
	}
	return ported.Task{Inner: t, Path: t.File, Invalid: err}
}

var (
	_ tasks.Task     = Entry{}
	_ tasks.Sampler  = Entry{}
	_ tasks.Declarer = Entry{}
)

// Validate checks the name and the file, and that the entry is one line.
func (e Entry) Validate() error { return e.task().Invalid }

// String returns "cron entry NAME".
func (e Entry) String() string { return e.task().String() }

// Probe prints the crontab.
func (e Entry) Probe() sh.Script { return e.task().Probe() }

// Plan returns an error if a user's crontab is wanted, and the host lacks the user or crontab(1).
// It warns if cron may ignore File because of its name or the schedule, or would cut the command short.
func (e Entry) Plan(got string) (tasks.Change, error) {
	change, err := e.task().Plan(got)
	if e.File != "" && !e.Absent {
		change.Warning = cmp.Or(change.Warning, crontabs.NameWarning(e.File))
	}
	if !e.Absent && !e.Variable && !e.Disabled {
		change.Warning = warning.Join(change.Warning, e.scheduleWarning(), e.percentWarning())
	}
	return change, err
}

// scheduleWarning is no error, since some crons accept more. crontab(1) checks a user's crontab itself.
func (e Entry) scheduleWarning() string {
	if e.File == "" || e.Schedule == "" {
		return ""
	}
	err := checkSchedule(e.Schedule)
	if err == nil {
		return ""
	}
	return warning.IgnoredSetting.Labelf("cron may ignore all of %s: %v", crontabs.Path(e.File), err)
}

func (e Entry) percentWarning() string {
	if !strings.Contains(strings.ReplaceAll(e.Command, `\%`, ""), "%") {
		return ""
	}
	return warning.IgnoredSetting.Labelf(`%s: cron ends the command at its first %%, and makes the rest its input; write \%% instead`, e)
}

// Effects implements [tasks.Declarer].
func (e Entry) Effects(got string) tasks.Effects { return e.task().Effects(got) }

// Sample simulates an empty crontab.
func (e Entry) Sample() (before, after string) { return e.task().Sample() }
