package typed

import (
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/internal/ansible/module"
)

// commandRule converts command, or shell.
func commandRule(shell bool) Rule {
	return func(c *Call) Work {
		c.Honor("warn", "executable", "changed_when") // command ignores executable
		line := c.Text(module.FreeForm)
		if c.Has("cmd") {
			line = c.Text("cmd")
		}
		var args, interpreter gocode.Expr
		if shell {
			interpreter = shellOf(c)
		} else {
			args = optionalTexts(c, "argv")
		}
		if c.Handler && (c.Unchanged || c.Has("creates") || c.Has("removes")) {
			return c.Refuse(alwaysChanges)
		}
		exec := gocode.Struct("command.Exec",
			gocode.F("Line", line), gocode.F("Args", args), gocode.F("Shell", interpreter),
			gocode.F("Directory", c.Text("chdir")), gocode.F("Environment", c.Check(c.Environment())),
			gocode.F("Creates", c.Text("creates")), gocode.F("Removes", c.Text("removes")),
			gocode.F("Uncounted", gocode.Bool(c.Unchanged)),
		)
		return Work{Tasks: []gocode.Expr{exec}, Action: exec}
	}
}

// shellOf returns the program that runs the line of shell.
func shellOf(c *Call) gocode.Expr {
	fallback := gocode.String("/bin/sh")
	given := c.Text("executable")
	switch text, constant := given.Text(); {
	case !constant:
		return gocode.Call("cmp.Or", given, fallback)
	case text == "":
		return fallback
	}
	return given
}
