package system

import (
	"cmp"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/crontabs"
	"github.com/hrun-dev/hrun/internal/hosttask/textfile"
)

func cron(c *module.Call) (module.Result, error) {
	entry, file := readCronEntry(c), c.String("cron_file")
	t := crontabs.Crontab{File: crontabs.Path(file), User: c.String("user"), Entry: entry, Backup: c.Bool("backup", false)}
	result := module.Result{}
	if file != "" {
		result["cron_file"] = file
		if path.Clean(t.File) == "/etc/crontab" {
			c.Invalid("cron_file must not be /etc/crontab, which belongs to the system; name a file in /etc/cron.d")
		}
		if text := crontabs.NameWarning(file); text != "" {
			c.Warn(text)
		}
	}
	o, err := c.Do(t)
	if err != nil {
		return nil, err
	}
	if t.Backup && o.Changed && !o.Planned {
		result["backup_file"] = strings.TrimSpace(o.Stdout)
	}
	text, err := entry.Edit(t.Text(o.Before))
	jobs, variables := []string{}, []string{}
	for _, line := range textfile.Lines(text) {
		if name, ok := strings.CutPrefix(line, crontabs.Marker); ok {
			jobs = append(jobs, name)
		} else if name, _, ok := strings.Cut(line, "="); ok && name != "" && !strings.ContainsAny(name, " \t") {
			variables = append(variables, name)
		}
	}
	result["jobs"], result["envs"] = jobs, variables
	if file != "" && text == "" && o.Changed {
		result["state"] = "absent"
	}
	return result, err
}

func readCronEntry(c *module.Call) crontabs.Entry {
	c.Require("name")
	c.Exclusive("insertafter", "insertbefore")
	e := crontabs.Entry{
		Name: c.String("name"), Variable: c.Bool("env", false), Absent: c.Choice("state", "present", "absent") == "absent",
		After: c.String("insertafter"), Before: c.String("insertbefore"),
	}
	var fields []string
	for _, param := range []string{"minute", "hour", "day", "month", "weekday"} {
		fields = append(fields, cmp.Or(c.String(param), "*"))
	}
	when := strings.Join(fields, " ")
	if special := c.Choice("special_time", "", "reboot", "yearly", "annually", "monthly", "weekly", "daily", "hourly"); special != "" {
		if when != "* * * * *" {
			c.Invalid("special_time and the fields minute, hour, day, month and weekday are mutually exclusive")
		}
		when = "@" + special
	}
	if c.Bool("disabled", false) {
		when = "#" + when
	}
	if c.String("cron_file") != "" {
		when += " " + c.String("user")
		if c.String("user") == "" && !e.Absent {
			c.Invalid("cron_file needs user, the account that runs the job")
		}
	}
	e = e.With(when, c.String("job"))
	switch {
	case !e.Absent && !c.Has("job"):
		c.Invalid("job is required unless state is absent")
	case !e.Absent && !e.Variable && e.After+e.Before != "":
		c.Invalid("insertafter and insertbefore place variables, so they need env=true")
	case e.Variable && strings.Contains(e.Name, " "):
		c.Invalid("a variable's name must not contain spaces")
	case strings.Contains(e.Name, "\n") || !e.Absent && strings.Contains(e.Line, "\n"):
		c.Unsupported("hrun writes no job or name with line breaks")
	}
	return e
}
