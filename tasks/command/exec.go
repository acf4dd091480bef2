package command

import (
	"errors"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/launch"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Exec runs a program as it would run after a login, like Ansible's command and shell modules: in
// the login's directory, with its PATH, locale and umask. The program may leave a daemon behind.
// It can also be a handler's action. Choose it for a program that needs those surroundings, and
// [Run] for a script that must behave alike on every host.
type Exec struct {
	// Set one of these. Without Shell, Line is split into words at spaces outside quotes. In each
	// word, ~ and $NAME are expanded, and nothing else is special.
	Line string
	Args []string

	Shell string // the program that interprets Line, such as /bin/sh

	Directory   string            // working directory; may be relative, and start with ~
	Environment map[string]string // environment variables

	// The program does not run if a path matches Creates, or if none matches Removes. Both are
	// patterns, and may be relative to Directory. They are not checked again afterwards.
	Creates, Removes string

	Uncounted bool // running it does not count as a change, and notifies no handler
	ReadOnly  bool // it only reads, and is the task's probe, as in [Read]; excludes Creates and Removes
}

var (
	_ tasks.Task     = Exec{}
	_ tasks.Action   = Exec{}
	_ tasks.Sampler  = Exec{}
	_ tasks.Declarer = Exec{}
)

func (e Exec) words() ([]string, error) {
	if len(e.Args) > 0 || e.Shell != "" {
		return e.Args, nil
	}
	return shellwords.Split(e.Line, false)
}

// Validate checks that there is a command, and the names of the variables.
func (e Exec) Validate() error {
	words, err := e.words()
	switch {
	case err != nil:
		return err
	case len(e.Args) > 0 && e.Line+e.Shell != "":
		return errors.New("a command with Args can have neither Line nor Shell")
	case len(words) == 0 && strings.TrimSpace(e.Line) == "":
		return errors.New("the command is empty")
	case e.ReadOnly && e.Creates+e.Removes != "":
		return errors.New("a command that only reads can have neither Creates nor Removes")
	}
	return Command{Environment: e.Environment}.checkEnvironment()
}

func (e Exec) process() launch.Process {
	p := launch.Process{Title: e.Line, Directory: e.Directory}
	p.Declared = launch.Declared{Line: e.Line, Creates: e.Creates, Removes: e.Removes}
	program := login.Word(e.Shell) + " -c " + sh.Word(e.Line)
	if e.Shell == "" {
		words, _ := e.words() // Validate reports it
		p.Title, p.Declared.Line, program = strings.Join(words, " "), launch.Join(words), ""
		for _, word := range words {
			program += " " + login.Word(word)
		}
	}
	p.Script, p.Guard = launch.Program(program), launch.Guard(e.Directory, login.Glob(e.Creates), login.Glob(e.Removes))
	return p
}

// surround gives a script the login's umask, and the variables.
func (e Exec) surround(script sh.Script) sh.Script {
	if script == "" {
		return ""
	}
	return login.Umask + login.Exports(e.Environment) + script
}

// String returns "command" and the first line of the command.
func (e Exec) String() string { return e.process().String() }

// Probe prints whether Creates and Removes let the program run. With ReadOnly, it runs the program.
func (e Exec) Probe() sh.Script {
	if e.ReadOnly { // in a playbook, a probe fails if it says that a program is missing
		return "{ hrun_errors=$( " + sh.Subshell(e.surround(e.process().Command())) + ` 2>&1 >&6 6>&-); hrun_status=$?; } 6>&1
[ $hrun_status = 0 ] || printf '%s\n' "$hrun_errors" >&2
exit $hrun_status`
	}
	return e.surround(e.process().Probe())
}

// Sample simulates a host on which the program is due, and prints nothing.
func (e Exec) Sample() (before, after string) { return e.process().Sample() }

// Effects implements [tasks.Declarer], as for a [Command] or a [Read].
func (e Exec) Effects(got string) tasks.Effects {
	if e.ReadOnly {
		return Read{}.Effects(got)
	}
	return e.process().Effects(got)
}

// Plan returns one step if the program is due. With ReadOnly, it returns got as the output.
func (e Exec) Plan(got string) (tasks.Change, error) {
	if err := e.Validate(); err != nil {
		return tasks.Change{}, err
	}
	if e.ReadOnly {
		return tasks.Change{Output: launch.Printed(got), Tentative: "a planned change may alter its output"}, nil
	}
	c, err := e.process().Plan(got)
	for i := range c.Steps {
		c.Steps[i].Do = e.surround(c.Steps[i].Do)
		if e.Uncounted {
			c.Found = uncounted.Note
		}
	}
	return c, err
}

// Do returns the script that runs the program, unless Creates or Removes prevent that.
func (e Exec) Do() sh.Script {
	p := e.process()
	return sh.Subshell(e.surround(p.Verdict() + `case $hrun_found in ` + launch.Created + ` | ` + launch.Removed + `) exit 0 ;; esac
` + p.Command()))
}

// Paid is empty: nothing but running the program completes the handler.
func (Exec) Paid() sh.Script { return "" }
