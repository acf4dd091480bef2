package cloudinit

import "errors"

// Command is either a shell command line, or a program with arguments that runs
// without a shell. The zero value means no command.
type Command struct {
	Line string
	Args []string // the program and its arguments
}

// Shell returns a command that runs line with sh.
func Shell(line string) Command { return Command{Line: line} }

// Exec returns the command that runs a program with arguments.
func Exec(program string, args ...string) Command {
	return Command{Args: append([]string{program}, args...)}
}

// node returns a string or a list of strings.
func (c Command) node() node {
	if c.Args == nil {
		return text(c.Line)
	}
	return texts(c.Args)
}

// none reports whether there is no command.
func (c Command) none() bool { return c.Line == "" && len(c.Args) == 0 }

func (c Command) validate() error {
	switch {
	case c.none():
		return errors.New("a command is empty")
	case c.Line != "" && len(c.Args) > 0:
		return errors.New("a command has both a line and arguments; set only one")
	}
	return nil
}
