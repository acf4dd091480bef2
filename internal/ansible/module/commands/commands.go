// Package commands has the modules that run programs: command, shell, raw, script and
// async_status.
package commands

import (
	"cmp"
	"errors"
	"path/filepath"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/launch"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var errNoCommand = errors.New("no command given: write it after the module's name, or set cmd or argv")

// line returns the command line, in either form.
func line(c *module.Call) string {
	c.Exclusive(module.FreeForm, "cmd", "argv")
	return cmp.Or(c.String(module.FreeForm), c.String("cmd"))
}

func command(c *module.Call) (module.Result, error) {
	argv, err := shellwords.Split(line(c), false)
	if err != nil {
		return nil, err
	}
	if c.Has("argv") {
		argv = c.Strings("argv")
	}
	if len(argv) == 0 {
		return module.Result{"rc": 256}, cmp.Or(c.Err(), errNoCommand)
	}
	if c.String("executable") != "" {
		c.Warn("command ignores executable; use shell instead")
	}
	word := sh.Word
	if c.Bool("expand_argument_vars", true) {
		word = login.Word
	}
	var words sh.Script
	for _, arg := range argv {
		words += " " + word(arg)
	}
	return execute(c, words, report{Argv: argv})
}

func shell(c *module.Call) (module.Result, error) {
	text := line(c)
	if c.Has("argv") {
		text = launch.Join(c.Strings("argv"))
	}
	if strings.TrimSpace(text) == "" {
		return module.Result{"rc": 256}, cmp.Or(c.Err(), errNoCommand)
	}
	if c.Has("expand_argument_vars") {
		c.Invalid("shell does not support the argument expand_argument_vars")
	}
	program := c.String("executable")
	if program == "" {
		preferred, _, err := c.Var("ansible_shell_executable")
		if err != nil {
			return nil, err
		}
		name, _ := preferred.(string)
		program = cmp.Or(name, "/bin/sh")
	}
	return execute(c, login.Word(program)+" -c "+sh.Word(text), report{Argv: []string{program, "-c", text}, Shell: true})
}

// execute runs the words, with the arguments that command and shell have in common.
func execute(c *module.Call, words sh.Script, r report) (module.Result, error) {
	if c.Has("warn") {
		c.Warn("the argument warn of command and shell has no effect")
	}
	r.Creates, r.Removes, r.Strip = c.String("creates"), c.String("removes"), c.Bool("strip_empty_ends", true)
	p := launch.Process{Title: r.title(), Directory: c.String("chdir"), Script: launch.Program(words)}
	p.Declared = launch.Declared{Line: launch.Join(r.Argv), Creates: r.Creates, Removes: r.Removes}
	if r.Shell {
		p.Declared.Line, p.Declared.Shell = r.title(), r.Argv[0]
	}
	p.Guard = launch.Guard(p.Directory, login.Glob(r.Creates), login.Glob(r.Removes))
	if input := c.String("stdin"); input != "" {
		if c.Bool("stdin_add_newline", true) {
			input += "\n"
		}
		p.Script, p.Declared.Input = sh.Feed([]byte(input), p.Script), input
	}
	if c.Async > 0 {
		return startJob(c, p, r)
	}
	e, err := run(p, c)
	if e == nil && err == nil && c.DryRun {
		return r.unstarted("Command would have run if not in check mode"), nil
	} else if e == nil {
		return module.Result{"cmd": r.cmd()}, err
	}
	result, failure := r.result(*e)
	if e.Status != 0 && result["changed"] == false { // it has not started, and failure says why
		return result, failure
	}
	return result, cmp.Or(err, failure)
}

func raw(c *module.Call) (module.Result, error) {
	c.Require(module.FreeForm)
	c.WarnUndeclared()
	text := c.String(module.FreeForm)
	// sudo sets SHELL to that of the other user, which may refuse logins.
	program := sh.Script(`"$(if [ -z "$SUDO_USER" ] && [ -x "$SHELL" ]; then echo "$SHELL"; else echo /bin/sh; fi)"`)
	if name := c.String("executable"); name != "" {
		program = sh.Word(name)
	}
	p := launch.Process{Title: text, Declared: launch.Declared{Line: text, Shell: c.String("executable")}, Direct: true}
	p.Script = login.StoredEnvironment + "exec " + program + " -c " + sh.Word(text)
	return plain(run(p, c))
}

func script(c *module.Call) (module.Result, error) {
	name, arguments, err := firstWord(line(c))
	if err != nil {
		return nil, cmp.Or(c.Err(), err)
	}
	p := launch.Process{Title: strings.TrimSpace(name + arguments), Directory: c.String("chdir"), Direct: true}
	if p.Directory != "" && !strings.HasPrefix(p.Directory, "/") {
		c.Invalid("chdir %s is relative; give an absolute path", p.Directory)
	}
	creates, removes := c.String("creates"), c.String("removes")
	p.Declared = launch.Declared{Line: "script" + arguments, Creates: creates, Removes: removes}
	p.Guard = launch.Guard("", optional(creates), optional(removes))
	path, err := c.Find("files", name)
	if err != nil {
		return nil, err
	}
	body, decrypted, err := c.Read(path)
	if err != nil {
		return nil, err
	}
	p.Declared.Input = string(body)
	if decrypted && !c.Bool("decrypt", true) {
		c.Invalid("%s is encrypted, and cannot run with decrypt: false", name)
	}
	p.Script = launch.StoredDirectory + `trap 'rm -rf "$hrun_copy"' 0
trap 'exit 143' HUP TERM
hrun_script=$hrun_copy/` + sh.Word(filepath.Base(path)) + "\n" +
		sh.Feed(body, `cat >"$hrun_script"`) + ` && chmod 700 "$hrun_script" || exit
` + sh.Subshell(login.StoredEnvironment+"exec /bin/sh -c "+sh.Word(c.String("executable")+` "$0"`+arguments)+` "$hrun_script"`)
	e, err := run(p, c)
	switch {
	case e != nil && e.Found == launch.Created:
		return module.Result{"skipped": true, "msg": creates + " exists, matching creates option"}, err
	case e != nil && e.Found == launch.Removed:
		return module.Result{"skipped": true, "msg": "skipped, since " + removes + " does not exist"}, err
	}
	return plain(e, err)
}

// optional is [login.Word] for a path that may be left out.
func optional(path string) sh.Script {
	if path == "" {
		return ""
	}
	return login.Word(path)
}

// firstWord returns the first word of a command line, and the rest as it was written.
func firstWord(text string) (word, rest string, err error) {
	text, err = strings.TrimSpace(text), errNoCommand
	for i, r := range text + " " {
		if !strings.ContainsRune(" \t\r\n", r) || i == 0 {
			continue
		}
		var words []string
		if words, err = shellwords.Split(text[:i], false); err == nil {
			return words[0], text[i:], nil
		}
	}
	return "", "", err
}
