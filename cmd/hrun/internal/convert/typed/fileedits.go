package typed

import (
	"slices"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
)

// editTask adds the fields that all editing tasks have.
func editTask(c *Call, typ string, fields ...gocode.Field) Work {
	return fileTask(typ, pathArgument(c, "path", false), append(fields, writeFields(c, gocode.Int(0))...)...)
}

// nonempty returns an argument for which the module, unlike the task, tells empty text from none.
func nonempty(c *Call, name string) gocode.Expr {
	e := c.Get(name, Text, gocode.Expr{})
	switch {
	case e.Const == "":
		c.Refuse("%s is empty", name)
	case !e.IsZero() && !slices.ContainsFunc(e.Parts(), func(part gocode.Expr) bool { return part.Const != nil }):
		c.Require(gocode.Binary(e, "!=", gocode.String("")), name+" cannot be empty")
	}
	return e
}

// unlessEnd leaves out the position that is the default.
func unlessEnd(after gocode.Expr) gocode.Expr {
	if after.Const == "EOF" {
		return gocode.Expr{}
	}
	return after
}

func lineRule(c *Call) Work {
	absent := isAbsent(c)
	if !c.Has("line") && (absent.Const != true || !c.Has("regexp") && !c.Has("search_string")) {
		return c.Refuse("it has no line")
	}
	return editTask(c, "EditLine",
		gocode.F("Match", nonempty(c, "regexp")), gocode.F("Containing", nonempty(c, "search_string")),
		gocode.F("Line", c.Get("line", Text, gocode.Expr{})),
		gocode.F("After", unlessEnd(c.Text("insertafter"))), gocode.F("Before", c.Text("insertbefore")),
		gocode.F("Backrefs", c.Bool("backrefs", false)), gocode.F("First", c.Bool("firstmatch", false)),
		gocode.F("Absent", absent), gocode.F("Create", c.Bool("create", false)))
}

func blockRule(c *Call) Work {
	return editTask(c, "EditBlock",
		gocode.F("Marker", nonempty(c, "marker")), gocode.F("Body", c.Text("block")),
		gocode.F("After", unlessEnd(nonempty(c, "insertafter"))), gocode.F("Before", nonempty(c, "insertbefore")),
		gocode.F("Absent", isAbsent(c)), gocode.F("Create", c.Bool("create", false)))
}

func replaceRule(c *Call) Work {
	return editTask(c, "EditText",
		gocode.F("Match", c.Get("regexp", Text, gocode.Expr{})), gocode.F("With", c.Text("replace")),
		gocode.F("After", c.Text("after")), gocode.F("Before", c.Text("before")))
}

func iniRule(c *Call) Work {
	absent := isAbsent(c)
	switch {
	case !c.Flag("exclusive", true), c.Flag("follow", false), c.Flag("allow_no_value", false):
		return c.Refuse("file.EditINI sets one value, and follows no link")
	case absent.Const != true && (!c.Has("option") || !c.Has("value")):
		return c.Refuse("it has no option with a value")
	}
	return editTask(c, "EditINI",
		gocode.F("Section", c.Text("section")), gocode.F("Option", c.Text("option")), gocode.F("Value", c.Get("value", Text, gocode.Expr{})),
		gocode.F("Tight", c.Bool("no_extra_spaces", false)), gocode.F("Absent", absent), gocode.F("Create", c.Bool("create", true)))
}
