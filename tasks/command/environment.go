package command

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/runas"
	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var nameForm = lazyregexp.New(`^[A-Za-z_][A-Za-z0-9_]*$`)

// environment returns all variables, with secrets revealed.
func (c Command) environment() map[string]string {
	all := maps.Clone(c.Environment)
	if all == nil {
		all = map[string]string{}
	}
	for name, value := range c.SecretEnvironment {
		all[name] = value.Reveal()
	}
	return all
}

func (c Command) checkEnvironment() error {
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(c.environment())) {
		_, plain := c.Environment[name]
		_, secret := c.SecretEnvironment[name]
		switch {
		case !nameForm().MatchString(name):
			errs = append(errs, fmt.Errorf("%q is not a valid variable name", name))
		case plain && secret:
			errs = append(errs, fmt.Errorf("variable %s is in both Environment and SecretEnvironment", name))
		case strings.Contains(c.environment()[name], "\x00"):
			errs = append(errs, fmt.Errorf("the value of variable %s contains a NUL byte", name))
		}
	}
	return errors.Join(errs...)
}

// What look prints.
const (
	noUser      = "no user\n"
	noDirectory = "no directory\n"
)

// look reports a missing user or directory.
func (c Command) look() sh.Script {
	var s sh.Script
	if c.User != "" && runas.Check(c.User) == nil {
		s += "h=~" + sh.Script(c.User) + "\ncase $h in \"~\"*) echo 'no user'; exit ;; esac\n"
	}
	if c.Directory != "" {
		if c.User == "" {
			s += safelink.Check(c.Directory)
		}
		s += "if [ ! -d " + sh.Word(c.Directory) + " ]; then echo 'no directory'; exit; fi\n"
	}
	return s
}

// feed returns the script with its input.
func (c Command) feed() sh.Script {
	if c.Input.IsZero() {
		return c.Script
	}
	return sh.Feed([]byte(c.Input.Reveal()), sh.Subshell(c.Script))
}

// surround wraps script to run with the task's user, directory and environment.
// If that fails it exits 2, which cannot be mistaken for a result of Unless.
// The shell exports the variables, so they never appear as arguments.
func (c Command) surround(script sh.Script) sh.Script {
	var before sh.Script
	switch {
	case c.Directory == "":
	case c.User != "": // links can only lead where that user already has access
		before += "cd " + sh.Word(c.Directory) + " || exit 2\n"
	default: // keep $PWD unresolved, because some programs derive a name from it
		before += safelink.Enter(c.Directory) + ` && w=$(pwd -P) && cd ` + sh.Word(c.Directory) + ` && [ "$(pwd -P)" = "$w" ] || exit 2
`
	}
	all := c.environment()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		before += "export " + sh.Script(name) + "=" + sh.Word(all[name]) + "\n"
	}
	if c.User == "" {
		return before + script
	}
	missing := sh.Cmd("echo", "there is no user "+c.User) + " >&2; exit 2"
	return runas.User(c.User, missing, before+script)
}
