// Package pip has the module for Python packages.
package pip

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/pkgcall"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/pycompat/pyreq"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var checkout = lazyregexp.New(`(svn|git|hg|bzr)\+`)

func pip(c *module.Call) (module.Result, error) {
	c.Exclusive("name", "requirements")
	c.Exclusive("executable", "virtualenv")
	if !c.Has("name") && !c.Has("requirements") {
		c.Invalid("nothing to do: set name or requirements")
	}
	r := request{
		Environment: readEnvironment(c), State: c.Choice("state", "present", "absent", "latest", "forcereinstall"),
		Names: readNames(c), File: c.String("requirements"), Editable: c.Bool("editable", false),
	}
	var err error
	r.Options, err = shellwords.Split(c.String("extra_args"), false)
	if err != nil {
		c.Invalid("extra_args: %w", err)
	}
	if r.State == "latest" && c.Has("version") {
		c.Invalid("version and state=latest are mutually exclusive")
	}
	if len(r.Names) == 0 && r.File == "" {
		c.Warn("pip has neither a name nor a requirements file")
		if r.Environment.Virtualenv == "" {
			return nil, c.Err()
		}
	}

	o, err := c.Do(r)
	result := pkgcall.Output(o, err)
	for _, key := range []string{"version", "requirements", "virtualenv"} {
		result[key] = c.Value(key)
	}
	result["name"], result["state"] = c.List("name"), r.State
	if command, _, ok := strings.Cut(o.Before, "\n"); ok {
		result["cmd"] = slices.Concat(strings.Fields(command)[1:], r.arguments())
	}
	if o.Status > 0 {
		result["msg"] = strings.TrimSpace(o.Stdout + "\n" + o.Stderr)
	}
	if err == nil && o.Planned && c.Expect == nil && r.onlyUpgrades(o.Before, o.Change) && r.upToDate(c) {
		result["changed"] = false
	}
	if !pkgcall.Ran(o, err) || strings.HasPrefix(o.Before, toCreate) {
		return result, err
	}
	result["changed"] = strings.Contains(o.Stdout, "Successfully installed") || strings.Contains(o.Stdout, "Successfully uninstalled")
	// pip installs checkouts again each time, and with --quiet it reports nothing.
	if strings.HasPrefix(o.Before, readable) && (r.File != "" || o.Stdout == "" || slices.ContainsFunc(r.Names, checkout().MatchString)) {
		after, err := c.Do(installer.Read{Title: "pip packages", Script: r.Probe()})
		result["changed"] = after.Before != o.Before
		return result, err
	}
	return result, nil
}

// readNames joins what was split at the commas of versions and extras, as in "a>1,<3".
func readNames(c *module.Call) (names []string) {
	for _, item := range pkgcall.Names(c, "name") {
		for part := range strings.SplitSeq(item, ",") {
			switch last := len(names) - 1; {
			case strings.TrimSpace(part) == "":
			case last >= 0 && (strings.ContainsAny(strings.TrimSpace(part)[:1], "<>=!~") || strings.Count(names[last], "[") > strings.Count(names[last], "]")):
				names[last] += "," + part
			default:
				names = append(names, strings.TrimSpace(part))
			}
		}
	}
	version := c.String("version")
	if version == "" || len(names) == 0 {
		return names
	}
	r, plain := pyreq.Parse(names[0])
	switch {
	case len(names) > 1:
		c.Invalid("version applies to a single package; with several, put a version next to each name")
	case len(r.Clauses) > 0:
		c.Invalid("the name %s has a version already; remove it, or the argument version", names[0])
	case plain && '0' <= version[0] && version[0] <= '9':
		names[0] += "==" + version
	case plain:
		names[0] += version
	}
	return names
}

func readEnvironment(c *module.Call) environment {
	e := environment{
		Directory: c.String("chdir"), Executable: c.String("executable"), Virtualenv: c.String("virtualenv"),
		BreakSystem: c.Bool("break_system_packages", false), Umask: c.String("umask"),
	}
	if _, err := strconv.ParseUint(e.Umask, 8, 9); e.Umask != "" && err != nil {
		c.Invalid("umask takes octal digits, such as '022'")
	}
	// Its value is often a template that only suits Ansible, so errors mean the default.
	if v, _, err := c.Var("ansible_python_interpreter"); err == nil {
		if text, ok := v.(string); ok && !strings.HasPrefix(text, "auto") && text != "" {
			e.Python = text[strings.LastIndexByte(text, ' ')+1:] // after /usr/bin/env
		}
	}
	if e.Virtualenv == "" {
		return e
	}
	words, err := shellwords.Split(cmp.Or(c.String("virtualenv_command"), "virtualenv"), false)
	if err != nil || len(words) == 0 {
		c.Invalid("virtualenv_command must be a command")
		return e
	}
	e.Create = login.Word(words[0]) + installer.Words(words[1:])
	if c.Bool("virtualenv_site_packages", false) {
		e.Create += " --system-site-packages"
	}
	python, venv := c.String("virtualenv_python"), path.Base(words[0]) == "pyvenv" || slices.Contains(words, "venv") || slices.Contains(words, "-mvenv")
	switch {
	case venv && python != "":
		e.Create = "echo 'virtualenv_python cannot be combined with venv; name the interpreter in virtualenv_command' >&2; false"
	case python != "":
		e.Create += " -p " + sh.Word(python)
	case !venv:
		e.Create += ` -p "$python"`
	}
	return e
}
