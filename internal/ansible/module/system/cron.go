package system

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/hostfile"
	"github.com/hrun-dev/hrun/internal/ansible/module/textfile"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var cronFileName = lazyregexp.New(`^[A-Za-z0-9_-]+$`)

func cron(c *module.Call) (module.Result, error) {
	entry, file := readCronEntry(c), c.String("cron_file")
	t := crontab{User: c.String("user"), Entry: entry, Backup: c.Bool("backup", false)}
	result := module.Result{}
	if file != "" {
		result["cron_file"], t.File = file, file
		if !strings.ContainsAny(file[:1], "/~$") {
			t.File = "/etc/cron.d/" + file
		}
		if path.Clean(t.File) == "/etc/crontab" {
			c.Invalid("cron_file must not be /etc/crontab, which belongs to the system; name a file in /etc/cron.d")
		}
		if !cronFileName().MatchString(path.Base(file)) {
			c.Warn(fmt.Sprintf("cron may ignore a file named %q; use only letters, digits, _ and - in the name", path.Base(file)))
		}
	}
	o, err := c.Do(t)
	if err != nil {
		return nil, err
	}
	if t.Backup && o.Changed && !o.Planned {
		result["backup_file"] = strings.TrimSpace(o.Stdout)
	}
	text, err := entry.Edit(t.text(o.Before))
	jobs, variables := []string{}, []string{}
	for _, line := range textfile.Lines(text) {
		if name, ok := strings.CutPrefix(line, cronMarker); ok {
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

func readCronEntry(c *module.Call) cronEntry {
	c.Require("name")
	c.Exclusive("insertafter", "insertbefore")
	e := cronEntry{
		Name: c.String("name"), Variable: c.Bool("env", false), Absent: c.Choice("state", "present", "absent") == "absent",
		After: c.String("insertafter"), Before: c.String("insertbefore"),
	}
	var fields []string
	for _, param := range []string{"minute", "hour", "day", "month", "weekday"} {
		fields = append(fields, cmp.Or(c.String(param), "*"))
	}
	when, job := strings.Join(fields, " "), strings.Trim(c.String("job"), "\r\n")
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
		if when += " " + c.String("user"); c.String("user") == "" && !e.Absent {
			c.Invalid("cron_file needs user, the account that runs the job")
		}
	}
	if e.Line = when + " " + job; e.Variable {
		e.Line = e.Name + `="` + job + `"`
	}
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

// cronMarker starts the line above a job, and is followed by its name.
const cronMarker = "#Ansible: "

// cronEntry edits one job or variable of a crontab.
type cronEntry struct {
	Name, Line       string
	Variable, Absent bool
	After, Before    string // the variable that a new one goes next to
}

func (e cronEntry) Edit(old string) (_ string, err error) {
	lines := textfile.Lines(old)
	if e.Variable {
		lines, err = e.variable(lines)
	} else {
		lines = e.job(lines)
	}
	if err != nil || textfile.Join(lines) == old {
		return old, err
	}
	text := strings.TrimRight(textfile.Join(lines), "\r\n")
	if strings.TrimSpace(text) == "" {
		return "", nil
	}
	return text + "\n", nil
}

func (e cronEntry) job(old []string) (lines []string) {
	marker := cronMarker + e.Name
	var own []string
	if !e.Absent {
		own = []string{marker, e.Line}
	}
	if !slices.Contains(old, marker) {
		// The same job without a name is adopted.
		for i, line := range old {
			switch {
			case e.Absent || line != e.Line:
			case i == 0 || !strings.HasPrefix(old[i-1], cronMarker):
				return slices.Insert(old, i, marker)
			case old[i-1] == cronMarker:
				return slices.Replace(old, i-1, i, marker)
			}
		}
		return append(old, own...)
	}
	for i := 0; i < len(old); i++ {
		if old[i] != marker {
			lines = append(lines, old[i])
			continue
		}
		lines = append(lines, own...)
		if i+1 < len(old) && !strings.HasPrefix(old[i+1], cronMarker) {
			i++
		}
	}
	return lines
}

func (e cronEntry) variable(lines []string) ([]string, error) {
	sets := func(name string) func(string) bool {
		return func(line string) bool { return strings.HasPrefix(line, name+"=") }
	}
	if e.Absent {
		return slices.DeleteFunc(lines, sets(e.Name)), nil
	}
	if slices.ContainsFunc(lines, sets(e.Name)) {
		for i, line := range lines {
			if sets(e.Name)(line) {
				lines[i] = e.Line
			}
		}
		return lines, nil
	}
	at := 0
	if other := e.After + e.Before; other != "" {
		if at = slices.IndexFunc(lines, sets(other)); at < 0 {
			return nil, fmt.Errorf("the crontab has no variable named '%s'", other)
		} else if e.After != "" {
			at++
		}
	}
	return slices.Insert(lines, at, e.Line), nil
}

// crontab is the task that edits a file, or else a user's crontab.
type crontab struct {
	File, User string // an empty user is the current one
	Entry      cronEntry
	Backup     bool // the change prints the name of a temporary file with the old text
}

func (t crontab) String() string { return "cron entry " + t.Entry.Name }

func (t crontab) file() textfile.Edit {
	return textfile.Edit{Path: t.File, Editor: t.Entry, Prune: !t.Entry.Variable, NewMode: 0o644}
}

// command defines "tab", which runs the command for crontab(1). Only root may use -u, even for itself.
func (t crontab) command(crontab sh.Script) sh.Script {
	if t.User == "" {
		return "tab() { " + crontab + ` "$@"; }` + "\n"
	}
	return `u=` + sh.Word(t.User) + `
tab() { if [ -w /etc/passwd ] || [ "$u" != "$(id -un)" ]; then ` + crontab + ` -u "$u" "$@"; else ` + crontab + ` "$@"; fi; }
`
}

// Probe prints "nocrontab", "nouser", or "text" and the crontab. Without a user, it first prints
// "of" and the current one.
func (t crontab) Probe() sh.Script {
	if t.File != "" {
		return t.file().Probe()
	}
	owner := module.If(t.User == "", `echo "of $(id -un 2>/dev/null)"`+"\n")
	return owner + "u=\n" + t.command("crontab") + `command -v crontab >/dev/null || { echo nocrontab; exit; }
if text=$(tab -l 2>/dev/null && echo .); then printf 'text\n%s' "${text%.}"; exit; fi
[ -z "$u" ] || id -- "$u" >/dev/null 2>&1 || { echo nouser; exit; }
said=$(tab -l 2>&1)
case $said in *'no crontab'* | *"can't open"*'No such file'*) echo text ;; *) printf '%s\n' "$said" >&2; exit 1 ;; esac`
}

func (t crontab) Question() tasks.Question {
	if t.File == "" {
		return tasks.Question{}
	}
	return t.file().Question()
}

// cronHeader is what some versions of crontab(1) add, and list with the rest.
var cronHeader = lazyregexp.New(`^# DO NOT EDIT THIS FILE.*\n# \(.*installed on.*\n# \(.*version.*\n`)

// owner returns the user of the crontab, and the rest of the probe's output.
func (t crontab) owner(got string) (user, rest string) {
	line, rest, _ := strings.Cut(got, "\n")
	if user, ok := strings.CutPrefix(line, "of "); ok {
		return user, rest
	}
	return t.User, got
}

func (t crontab) text(got string) string {
	if t.File != "" {
		f, _, _ := hostfile.Parse(got)
		return f.Text
	}
	_, got = t.owner(got)
	return cronHeader().ReplaceAllString(strings.TrimPrefix(got, "text\n"), "")
}

func (t crontab) Plan(got string) (c tasks.Change, err error) {
	old := t.text(got)
	switch _, said := t.owner(got); {
	case t.File != "":
		c, err = t.file().Plan(got)
	case said == "nocrontab\n":
		return c, errors.New("the host has no crontab(1): install cron")
	case said == "nouser\n" && t.Entry.Absent:
		return tasks.Change{Tentative: "the user " + t.User + " does not exist"}, nil
	case said == "nouser\n":
		return c, fmt.Errorf("the user %s does not exist", t.User)
	default:
		var text string
		text, err = t.Entry.Edit(old)
		c.Add(tasks.Step{Op: tasks.Update, Field: "content", Was: old, Want: text, Private: true, Do: t.command(login.Start+"crontab") + sh.Feed([]byte(text), "tab -")})
	}
	if t.Backup && !c.Empty() {
		c.Always = true
		c.Steps[0].Do = `backup=$(mktemp "${TMPDIR:-/tmp}/crontabXXXXXXXX") && ` + sh.Feed([]byte(old), `cat >"$backup"`) + ` && echo "$backup" || exit
` + sh.Subshell(c.Steps[0].Do) + " >&2"
	}
	return c, err
}

func (t crontab) Sample() (before, after string) {
	if t.File != "" {
		return t.file().Sample()
	}
	text, _ := t.Entry.Edit("")
	return "text\n", "text\n" + text
}
