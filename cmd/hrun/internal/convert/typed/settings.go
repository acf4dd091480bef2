package typed

import (
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
)

// scalar returns a text argument that may be written as a boolean, for a task that takes both alike.
func scalar(c *Call, name string) gocode.Expr {
	if !c.Has(name) {
		return gocode.Expr{}
	}
	c.Honor(name)
	text, err := c.Argument(name, Text, gocode.Expr{})
	if err != nil {
		b, _ := c.Argument(name, Bool, gocode.Expr{})
		if on, constant := b.Const.(bool); constant {
			return gocode.String(strconv.FormatBool(on))
		}
	}
	return c.Check(text, err)
}

// optionalPath is [pathArgument] for a file that need not be named.
func optionalPath(c *Call, name string) gocode.Expr {
	if !c.Has(name) || c.MayOmit(name) {
		return c.Text(name)
	}
	return pathArgument(c, name, false)
}

func sysctlRule(c *Call) Work {
	return oneTask("sysctl.Entry",
		gocode.F("Key", c.Text("name")), gocode.F("Value", scalar(c, "value")), gocode.F("File", optionalPath(c, "sysctl_file")),
		gocode.F("Absent", isAbsent(c)), gocode.F("Set", c.Bool("sysctl_set", false)),
		gocode.F("NoReload", gocode.Not(c.Bool("reload", true))), gocode.F("IgnoreErrors", c.Bool("ignoreerrors", false)))
}

func modprobeRule(c *Call) Work {
	if c.Choice("persistent", "disabled") != "disabled" {
		return c.Refuse("no task lists a module for the boot in the same way")
	}
	return oneTask("kernel.Loaded", gocode.F("Name", c.Text("name")), gocode.F("Parameters", c.Text("params")), gocode.F("Absent", isAbsent(c)))
}

func cronRule(c *Call) Work {
	absent := isAbsent(c)
	switch {
	case c.Flag("backup", false):
		return c.Refuse("no task backs up a crontab")
	case absent.Const != true && !c.Has("job"):
		return c.Refuse("it has no job")
	}
	return oneTask("cron.Entry",
		gocode.F("Name", c.Text("name")), gocode.F("Schedule", cronSchedule(c)), gocode.F("Command", c.Get("job", Text, gocode.Expr{})),
		gocode.F("User", c.Text("user")), gocode.F("File", c.Text("cron_file")),
		gocode.F("Variable", c.Bool("env", false)), gocode.F("Disabled", c.Bool("disabled", false)), gocode.F("Absent", absent))
}

// cronSchedule leaves the fields unread beside special_time, which excludes them.
func cronSchedule(c *Call) gocode.Expr {
	if c.Has("special_time") {
		word := c.Get("special_time", Text, gocode.Expr{})
		words := strings.Fields("reboot yearly annually monthly weekly daily hourly")
		if text, constant := word.Text(); constant && !slices.Contains(words, text) {
			c.Refuse("special_time is not valid")
		} else if !constant && c.Err == nil {
			var choices []gocode.Expr
			for _, w := range words {
				choices = append(choices, gocode.String(w))
			}
			c.Require(gocode.Call("slices.Contains", gocode.List("string", choices...), word), "special_time is not valid")
		}
		return gocode.Concat(gocode.String("@"), word)
	}
	var parts []gocode.Expr
	for _, name := range []string{"minute", "hour", "day", "month", "weekday"} {
		field := c.Text(name)
		if field.Const == "" {
			field = gocode.String("*")
		} else if !neverEmpty(field) {
			field = gocode.Call("cmp.Or", field, gocode.String("*"))
		}
		parts = append(parts, gocode.String(" "), field)
	}
	if schedule := gocode.Concat(parts[1:]...); schedule.Const != "* * * * *" {
		return schedule
	}
	return gocode.Expr{}
}

func timezoneRule(c *Call) Work {
	return oneTask("timezone.Zone", gocode.F("Name", c.Get("name", Text, gocode.Expr{})), gocode.F("UseSystemd", gocode.Bool(true)))
}

func localeRule(c *Call) Work {
	names := c.Get("name", Texts, gocode.Expr{})
	items, literal := names.Items()
	switch {
	case c.Choice("state", "present") != "present":
		return c.Refuse("no task removes a locale")
	case !literal || len(items) == 0:
		return c.Refuse("its list of locales may be empty")
	}
	return oneTask("locale.Generated", gocode.F("Names", names), gocode.F("IfMissing", gocode.Bool(true)))
}

func alternativesRule(c *Call) Work {
	var state gocode.Expr
	if c.Choice("state", "selected") != "selected" {
		state = stateOf(c, "alternatives", "present", "auto", "absent")
	}
	return oneTask("alternatives.Choice", gocode.F("Name", c.Text("name")), gocode.F("Path", pathArgument(c, "path", false)),
		gocode.F("Link", optionalPath(c, "link")), gocode.F("Priority", optional(c, "priority", Int)), gocode.F("State", state))
}

func sebooleanRule(c *Call) Work {
	if !c.Flag("persistent", false) {
		return c.Refuse("selinux.Boolean also sets the value at boot")
	}
	return oneTask("selinux.Boolean", gocode.F("Name", c.Text("name")), gocode.F("On", c.Get("state", Bool, gocode.Expr{})))
}

func debconfRule(c *Call) Work {
	if !c.Has("question") || !c.Has("vtype") || !c.Has("value") {
		return c.Refuse("it answers no question")
	}
	kind, value := c.Get("vtype", Text, gocode.Expr{}), gocode.Expr{}
	if kind.Const == "boolean" {
		value = scalar(c, "value")
	} else {
		value = c.Get("value", Text, gocode.Expr{})
	}
	return oneTask("debconf.Selection", gocode.F("Package", c.Text("name")), gocode.F("Question", c.Text("question")),
		gocode.F("Type", kind), gocode.F("Value", value), gocode.F("Unseen", c.Bool("unseen", false)))
}
