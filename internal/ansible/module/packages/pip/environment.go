package pip

import (
	"cmp"

	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/pycompat/pyreq"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// environment says which pip is run, and where.
type environment struct {
	Directory, Umask string
	Python           string // the interpreter that Ansible would use
	Executable       string
	Virtualenv       string
	Create           sh.Script // makes the virtualenv, given its path; it may use $python
	BreakSystem      bool
}

// The first word of a probe's output. The command that runs pip follows it.
const (
	readable    = "readable"     // the packages follow
	opaque      = "opaque"       // pip is a wrapper, whose interpreter is not known
	toCreate    = "create"       // the virtualenv does not exist
	noPip       = "no-pip"       // nor does pip
	noDirectory = "no-directory" // the one given as chdir
)

// find sets $found to one of those words, $python to the interpreter, and $@ to pip.
// Without chdir it ends in /, because Python imports modules from the current directory.
func (e environment) find() sh.Script {
	script := login.Directory + "found=" + readable + "\n"
	if e.Directory != "" {
		script += "cd -- " + login.Word(e.Directory) + " 2>/dev/null || found=" + noDirectory + "\n"
	}
	script += "python=" + login.Word(cmp.Or(e.Python, "/usr/bin/python3")) + `
command -v "$python" >/dev/null || python=python3
`
	switch {
	case e.Virtualenv != "":
		script += "venv=" + login.Word(e.Virtualenv) + `
case $venv in /*) ;; *) venv=$PWD/$venv ;; esac
set -- "$venv/bin/pip3"
[ -x "$1" ] || set -- "$venv/bin/pip"
if [ -e "$venv/bin/activate" ]; then python=$venv/bin/python; elif [ $found = ` + readable + ` ]; then found=` + toCreate + `; fi
`
	case e.Executable != "":
		script += "if pip=$(command -v " + login.Word(e.Executable) + `) && [ -f "$pip" ] && read -r first <"$pip"; then
	python=${first#??}
	python=${python#/usr/bin/env }
	case $first:${python##*/} in '#!'*:python*[!0-9.]*) found=` + opaque + ` ;; '#!'*:python*) ;; *) found=` + opaque + ` ;; esac
else found=` + noPip + `
fi
set -- "$pip"
`
	default:
		script += `set -- "$python" -m pip
`
	}
	if e.Directory == "" {
		script += "cd /\n"
	}
	return script
}

// enter changes to the directory where relative paths start, which without chdir is /tmp, as
// in Ansible. Anyone can put modules there, so Python must not run with -m or a plain -c.
func (e environment) enter() sh.Script {
	if e.Directory != "" {
		return ""
	}
	return "cd /tmp\n"
}

// launcher is like "-m pip", but imports nothing from the current directory.
const launcher = `import sys; sys.path[:] = filter(None, sys.path); import runpy; runpy.run_module("pip", run_name="__main__", alter_sys=True)`

// list prints the first line and the packages.
func (e environment) list() sh.Script {
	script := e.find() + `packages=
if [ $found = ` + readable + ` ]; then
	if command -v "$python" >/dev/null; then packages=$(` + `"$python" -B -c ` + sh.Word(pyreq.List) + `) || exit; else found=` + noPip + `; fi
fi
`
	if e.Virtualenv == "" && e.Executable == "" {
		script += `case $packages in
*'has pip '*) ;;
*) if pip=$(command -v pip3); then found=` + opaque + `; set -- "$pip"; else found=` + noPip + `; fi ;;
esac
`
	}
	return script + `printf '%s\n' "$found $*" "$packages"`
}

// prepare creates the virtualenv if needed, and leaves pip in $@. state is the probe's word.
func (e environment) prepare(state string) sh.Script {
	script := e.find() + "export LC_ALL=C.UTF-8\n"
	if e.Umask != "" {
		script += sh.Cmd("umask", e.Umask) + "\n"
	}
	if e.BreakSystem {
		script += "export PIP_BREAK_SYSTEM_PACKAGES=1\n"
	}
	switch {
	case state == toCreate:
		script += e.Create + ` "$venv" || { status=$?; rm -f "$venv/bin/activate"; exit $status; }` + "\n"
		fallthrough
	case e.Virtualenv != "":
		script += "PATH=$venv/bin:$PATH\n"
	case state == opaque && e.Executable == "":
		script += "set -- pip3\n"
	case e.Executable == "":
		script += `set -- "$python" -c ` + sh.Word(launcher) + "\n"
	}
	return script + e.enter()
}
