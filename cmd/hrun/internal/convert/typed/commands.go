package typed

import (
	"strings"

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
		guarded, readOnly := c.Has("creates") || c.Has("removes"), c.Unchanged && c.Always
		if readOnly && !guarded && !c.Handler && !strings.Contains(line.Code+args.Code, "mktemp") { // a probe may run several times
			c.Honor("check_mode")
		}
		exec := gocode.Struct("command.Exec",
			gocode.F("Line", line), gocode.F("Args", args), gocode.F("Shell", interpreter),
			gocode.F("Directory", c.Text("chdir")), gocode.F("Environment", c.Check(c.Environment())),
			gocode.F("Creates", c.Text("creates")), gocode.F("Removes", c.Text("removes")),
			gocode.F("Uncounted", gocode.Bool(c.Unchanged && !readOnly && !c.Handler)), gocode.F("ReadOnly", gocode.Bool(readOnly)),
		)
		return Work{Tasks: []gocode.Expr{exec}, Action: exec, Result: func(key, result string) (gocode.Expr, Kind, bool) {
			stream, lines := strings.CutSuffix(key, "_lines")
			switch {
			case key == "rc":
				return gocode.Code("%s.Status", result), Int, true
			case stream == "stdout" && !guarded: // which would say why the command has not run
				return commandOutput(c, gocode.Code("%s.Stdout", result), lines)
			case stream == "stderr" && !readOnly:
				return commandOutput(c, gocode.Code("%s.Stderr", result), lines)
			}
			return gocode.Expr{}, 0, false
		}}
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

func commandOutput(c *Call, output gocode.Expr, lines bool) (gocode.Expr, Kind, bool) {
	if !lines {
		return gocode.Call("strings.TrimRight", output, gocode.Code(`"\r\n"`)), Text, true
	}
	c.Declare("outputLines", `// outputLines splits a command's output at line breaks of any kind, without the empty lines at its end.
func outputLines(output string) []string {
	lines := regexp.MustCompile("\r\n|[\n\r\v\f\x1c-\x1e\u0085\u2028\u2029]").Split(strings.TrimRight(output, "\r\n"), -1)
	if last := len(lines) - 1; lines[last] == "" {
		return lines[:last]
	}
	return lines
}`)
	return gocode.Call("outputLines", output), Texts, true
}
