package commands

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/login"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// process is the task that runs a program.
type process struct {
	Title     string    // the command line
	Directory string    // empty means the login directory
	Guard     sh.Script // see [guard]; empty means that it is always due
	Script    sh.Script
	ReadOnly  bool // Script runs in the probe

	Declared declared `definition:"-"`
	Direct   bool     `definition:"-"` // Ansible starts it without Python
	Job      bool     `definition:"-"` // Script has the guard, and starts the program in the background
}

// What a guard prints.
const (
	due         = "due"
	created     = "created"
	removed     = "removed"
	noDirectory = "no directory"
)

// The messages of a script that cannot start its program.
const (
	cannotEnter = "hrun: cannot change to the directory given as chdir\n"
	notFound    = "hrun: cannot run the program: No such file or directory\n"
	notAllowed  = "hrun: cannot run the program: Permission denied\n"
)

// enter changes to a directory, or runs otherwise.
func enter(directory string, otherwise sh.Script) sh.Script {
	if directory == "" {
		return login.Directory
	}
	return login.Directory + "cd -P -- " + login.Word(directory) + " 2>/dev/null || { " + otherwise + "; }\n"
}

// guard returns the probe that decides whether a program has to run, given the shell
// patterns for creates and removes. Without either, there is nothing to probe.
func guard(directory string, creates, removes sh.Script) sh.Script {
	if creates == "" && removes == "" {
		return ""
	}
	s := enter(directory, sh.Cmd("echo", noDirectory)+"; exit")
	if creates != "" {
		s += "set -- " + creates + `; if [ -e "$1" ] || [ -L "$1" ]; then echo ` + created + "; exit; fi\n"
	}
	if removes != "" {
		s += "set -- " + removes + `; if [ ! -e "$1" ] && [ ! -L "$1" ]; then echo ` + removed + "; exit; fi\n"
	}
	return s + "echo " + due
}

// launch replaces the shell with the program that the words name, which is never a builtin.
// If that is impossible it exits with the number of the error, as Ansible reports it.
func launch(words sh.Script) sh.Script {
	return login.StoredEnvironment + "set -- " + words + `
hrun_rest=$PATH: hrun_error=2
case $1 in */*) hrun_rest=: ;; esac
while [ -n "$hrun_rest" ]; do
	hrun_file=${hrun_rest%%:*} hrun_rest=${hrun_rest#*:}
	hrun_file=${hrun_file:+$hrun_file/}$1
	if [ -f "$hrun_file" ] && [ -x "$hrun_file" ]; then exec "$@"; fi
	if [ -e "$hrun_file" ]; then hrun_error=13; fi
done
if [ $hrun_error = 2 ]; then ` + complain(notFound) + "; else " + complain(notAllowed) + `; fi
exit $hrun_error`
}

func complain(message string) sh.Script {
	return sh.Cmd("echo", strings.TrimSuffix(message, "\n")) + " >&2"
}

// started is the script in its directory.
func (p process) started() sh.Script {
	script := p.Script
	if rest, ok := strings.CutPrefix(string(script), storedDirectory); ok {
		script = login.ProgramDirectory + sh.Script(rest)
	}
	return enter(p.Directory, complain(cannotEnter)+"; exit 1") + script
}

// piped is the script with pipes of its own, which the system's tools serve.
func (p process) piped() sh.Script {
	script := login.Complete(p.started())
	if !p.Direct {
		script = login.UnderPython(script)
	}
	return "hrun_search=$PATH PATH=${hrun_tools-}/usr/bin:/bin:$PATH\n" + piped("PATH=$hrun_search\n"+script)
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
	return p.verdict() + `echo "$hrun_found"
[ "$hrun_found" = ` + due + ` ] || exit 0
{ hrun_errors=$( ` + sh.Subshell(p.piped()) + ` 2>&1 >&6 6>&-; printf '\n%s' $?); } 6>&1
printf '\0%s' "$hrun_errors"`
}

// verdict sets hrun_found to what the guard prints.
func (p process) verdict() sh.Script {
	if p.Guard == "" {
		return "hrun_found=" + due + "\n"
	}
	return "hrun_found=$(" + p.Guard + ") || exit\n"
}

// Guarded reports whether the process has creates or removes.
func (p process) Guarded() bool { return p.Guard != "" }

func (p process) Sample() (before, after string) {
	switch {
	case p.ReadOnly:
		return due + "\n\x00\n0", due + "\n\x00\n0"
	case p.Guard == "":
		return "", ""
	}
	return due + "\n", created + "\n"
}

func (p process) Plan(got string) (tasks.Change, error) {
	found, _, _ := strings.Cut(got, "\n")
	switch {
	case strings.Contains(p.Title+p.Directory+string(p.Guard), "\x00"):
		return tasks.Change{}, &tasks.FinalError{Err: errors.New("the command contains a NUL byte")}
	case found == created:
		return tasks.Change{}, nil
	case found == removed:
		return tasks.Change{Tentative: "a planned change may create the path given as removes"}, nil
	case found == noDirectory:
		return always(p.piped()), fmt.Errorf("cannot change to the directory %s", p.Directory)
	case found != due && p.Probe() != "":
		return tasks.Change{}, fmt.Errorf("probe printed %q, want %s, %s or %s", found, due, created, removed)
	case p.ReadOnly:
		return tasks.Change{}, nil
	}
	return always(p.piped()), nil
}

func always(script sh.Script) tasks.Change {
	return tasks.Change{Always: true, Steps: []tasks.Step{{
		Op: tasks.Run, Field: "command", Was: "due", Want: "done", Do: script,
		Summary: tasks.Summary{Planned: "would run", Done: "ran", Complete: true},
	}}}
}

// ending is what became of a process.
type ending struct {
	Found          string // the guard's verdict; the other fields are set if it was due
	Status         int
	Stdout, Stderr string
	Start, End     time.Time
}

// run runs the process. The ending is nil if it is not known.
func (p process) run(c *module.Call) (*ending, error) {
	p.ReadOnly = c.ReadOnly
	start := time.Now()
	o, err := c.Do(p)
	e := &ending{Found: due, Status: o.Status, Stdout: o.Stdout, Stderr: o.Stderr, Start: cmp.Or(o.Start, start), End: cmp.Or(o.End, time.Now())}
	found, rest, _ := strings.Cut(o.Before, "\n")
	c.Ran = p.ReadOnly && found == due
	switch {
	case o.Planned, err != nil && o.Status <= 0 && found != noDirectory:
		return nil, err
	case found != "" && found != due:
		return &ending{Found: found}, err
	case p.ReadOnly && err == nil:
		nul, last := strings.LastIndexByte(rest, 0), strings.LastIndexByte(rest, '\n')
		if e.Status, err = strconv.Atoi(rest[last+1:]); err != nil || nul < 0 || last < nul {
			return nil, errors.New("the output of the command is incomplete")
		}
		e.Stdout, e.Stderr = rest[:nul], rest[nul+1:last]
	}
	e.Stdout, e.Stderr = printed(e.Stdout), printed(e.Stderr)
	return e, err
}
