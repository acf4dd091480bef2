// Package launch has the task that runs a program in a login's environment.
package launch

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Process is the task that runs a program.
type Process = process

type process struct {
	Title     string    // the command line
	Directory string    // empty means the login directory
	Guard     sh.Script // see [Guard]; empty means that it is always due
	Script    sh.Script
	ReadOnly  bool // Script runs in the probe

	Declared Declared `definition:"-"`
	Direct   bool     `definition:"-"` // Ansible starts it without Python
	Job      bool     `definition:"-"` // Script has the guard, and starts the program in the background

	// Actual, if not empty, runs in place of Script, which then only keeps the digests of saved plans valid.
	Actual sh.Script `definition:"-"`
}

// What a guard prints.
const (
	Due         = "due"
	Created     = "created"
	Removed     = "removed"
	NoDirectory = "no directory"
)

// The messages of a script that cannot start its program.
const (
	CannotEnter = "hrun: cannot change to the directory given as chdir\n"
	NotFound    = "hrun: cannot run the program: No such file or directory\n"
	NotAllowed  = "hrun: cannot run the program: Permission denied\n"
)

// enter changes to a directory, or runs otherwise.
func enter(directory string, otherwise sh.Script) sh.Script {
	if directory == "" {
		return login.Directory
	}
	return login.Directory + "cd -P -- " + login.Word(directory) + " 2>/dev/null || { " + otherwise + "; }\n"
}

// Guard returns the probe that decides whether a program has to run, given the shell
// patterns for creates and removes. Without either, there is nothing to probe.
func Guard(directory string, creates, removes sh.Script) sh.Script {
	if creates == "" && removes == "" {
		return ""
	}
	s := enter(directory, sh.Cmd("echo", NoDirectory)+"; exit")
	if creates != "" {
		s += "set -- " + creates + `; if [ -e "$1" ] || [ -L "$1" ]; then echo ` + Created + "; exit; fi\n"
	}
	if removes != "" {
		s += "set -- " + removes + `; if [ ! -e "$1" ] && [ ! -L "$1" ]; then echo ` + Removed + "; exit; fi\n"
	}
	return s + "echo " + Due
}

// Program replaces the shell with the program that the words name, which is never a builtin.
// If that is impossible it exits with the number of the error, as Ansible reports it.
func Program(words sh.Script) sh.Script {
	return login.StoredEnvironment + "set -- " + words + `
hrun_rest=$PATH: hrun_error=2
case $1 in */*) hrun_rest=: ;; esac
while [ -n "$hrun_rest" ]; do
	hrun_file=${hrun_rest%%:*} hrun_rest=${hrun_rest#*:}
	hrun_file=${hrun_file:+$hrun_file/}$1
	if [ -f "$hrun_file" ] && [ -x "$hrun_file" ]; then exec "$@"; fi
	if [ -e "$hrun_file" ]; then hrun_error=13; fi
done
if [ $hrun_error = 2 ]; then ` + complain(NotFound) + "; else " + complain(NotAllowed) + `; fi
exit $hrun_error`
}

func complain(message string) sh.Script {
	return sh.Cmd("echo", strings.TrimSuffix(message, "\n")) + " >&2"
}

// Started is the script in its directory.
func (p process) Started() sh.Script {
	script := cmp.Or(p.Actual, p.Script)
	if rest, ok := strings.CutPrefix(string(script), StoredDirectory); ok {
		script = login.ProgramDirectory + sh.Script(rest)
	}
	return enter(p.Directory, complain(CannotEnter)+"; exit 1") + script
}

// Command is the script with pipes of its own, which the system's tools serve.
func (p process) Command() sh.Script {
	script := login.Complete(p.Started())
	if !p.Direct {
		script = login.UnderPython(script)
	}
	return "hrun_search=$PATH PATH=${hrun_tools-}/usr/bin:/bin:$PATH\n" + Piped("PATH=$hrun_search\n"+script)
}

func (p process) String() string {
	first, _, more := strings.Cut(strings.TrimSpace(p.Title), "\n")
	if more {
		first += " ..."
	}
	return "command " + first
}

// Probe prints the guard's verdict. If the program only reads and is due, it adds the
// standard output, a NUL byte, the standard error and a line with the exit status.
func (p process) Probe() sh.Script {
	if !p.ReadOnly {
		return p.Guard
	}
	return p.Verdict() + `echo "$hrun_found"
[ "$hrun_found" = ` + Due + ` ] || exit 0
{ hrun_errors=$( ` + sh.Subshell(p.Command()) + ` 2>&1 >&6 6>&-; printf '\n%s' $?); } 6>&1
printf '\0%s' "$hrun_errors"`
}

// PrintsOnlyText reports whether the probe never prints a NUL byte, so that a shell can compare its output.
func (p process) PrintsOnlyText() bool { return !p.ReadOnly }

// Verdict sets hrun_found to what the guard prints.
func (p process) Verdict() sh.Script {
	if p.Guard == "" {
		return "hrun_found=" + Due + "\n"
	}
	return "hrun_found=$(" + p.Guard + ") || exit\n"
}

// Guarded reports whether the process has creates or removes.
func (p process) Guarded() bool { return p.Guard != "" }

func (p process) Sample() (before, after string) {
	switch {
	case p.ReadOnly:
		return Due + "\n\x00\n0", Due + "\n\x00\n0"
	case p.Guard == "":
		return "", ""
	}
	return Due + "\n", Created + "\n"
}

func (p process) Plan(got string) (tasks.Change, error) {
	found, _, _ := strings.Cut(got, "\n")
	switch {
	case strings.Contains(p.Title+p.Directory+string(p.Guard), "\x00"):
		return tasks.Change{}, &tasks.FinalError{Err: errors.New("the command contains a NUL byte")}
	case found == Created:
		return tasks.Change{}, nil
	case found == Removed:
		return tasks.Change{Tentative: "a planned change may create the path given as removes"}, nil
	case found == NoDirectory:
		return always(p.Command()), fmt.Errorf("cannot change to the directory %s", p.Directory)
	case found != Due && p.Probe() != "":
		return tasks.Change{}, fmt.Errorf("probe printed %q, want %s, %s or %s", found, Due, Created, Removed)
	case p.ReadOnly:
		return tasks.Change{}, nil
	}
	return always(p.Command()), nil
}

func always(script sh.Script) tasks.Change {
	return tasks.Change{Always: true, Steps: []tasks.Step{{
		Op: tasks.Run, Field: "command", Was: "due", Want: "done", Do: script,
		Summary: tasks.Summary{Planned: "would run", Done: "ran", Complete: true},
	}}}
}

// StoredDirectory stands for [login.ProgramDirectory] at the start of a process's script. Saved plans
// have digests of this text.
const StoredDirectory = `hrun_copy=$(mktemp -d "$HOME/.hrun-script.XXXXXX" 2>/dev/null || mktemp -d) || exit
`

// Join returns words as a command line.
func Join(argv []string) string {
	if len(argv) == 0 {
		return ""
	}
	return string(sh.Cmd(argv[0], argv[1:]...))
}
