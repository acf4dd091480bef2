package ansibleplaybook

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// commandLine is a parsed command line.
type commandLine struct {
	given     map[string][]string // by [option.name]; a switch has "true" for each use
	playbooks []string
}

func (c commandLine) has(name string) bool { return len(c.given[name]) > 0 }

// last returns the value that counts for an option that cannot be repeated, or "".
func (c commandLine) last(name string) string {
	if values := c.given[name]; len(values) > 0 {
		return values[len(values)-1]
	}
	return ""
}

// parse reads the arguments by the rules of Python's argparse.
func parse(args []string) (commandLine, error) {
	c := commandLine{given: map[string][]string{}}
	for len(args) > 0 && !c.has("help") && !c.has("version") {
		var err error
		switch arg := args[0]; {
		case arg == "--":
			c.playbooks, args = append(c.playbooks, args[1:]...), nil
		case len(arg) < 2 || arg[0] != '-':
			c.playbooks, args = append(c.playbooks, arg), args[1:]
		default:
			if args, err = c.option(arg, args[1:]); err != nil {
				return c, err
			}
		}
	}
	if c.has("help") || c.has("version") {
		return c, nil
	}
	return c, c.check()
}

// option reads one long option, or several short ones, and returns the remaining arguments.
func (c commandLine) option(arg string, rest []string) ([]string, error) {
	name, value, attached := strings.Cut(arg, "=")
	short := !strings.HasPrefix(arg, "--")
	if short && len(name) > 2 {
		name, value, attached = arg[:2], arg[2:], true
	}
	o, err := find(name)
	switch {
	case err != nil:
		return nil, err
	case o.value == "" && attached && (!short || arg[2] == '=' || arg[2] == '-'):
		return nil, fmt.Errorf("argument %s: takes no value", name)
	case o.value == "":
		c.given[o.name()] = append(c.given[o.name()], "true")
		if attached {
			return c.option("-"+value, rest)
		}
		return rest, nil
	case !attached && (len(rest) == 0 || looksLikeOption(rest[0])):
		return nil, fmt.Errorf("argument %s: expected one argument", name)
	case !attached:
		value, rest = rest[0], rest[1:]
	}
	c.given[o.name()] = append(c.given[o.name()], value)
	return rest, nil
}

// looksLikeOption reports whether an argument cannot be a value, which "-o Key=value" can.
func looksLikeOption(arg string) bool {
	_, notNumber := strconv.Atoi(arg)
	return len(arg) > 1 && arg[0] == '-' && notNumber != nil && !strings.Contains(arg, " ")
}

// find returns the option with a name, or the only one whose long name starts that way.
func find(name string) (found option, err error) {
	var candidates []string
	for _, o := range options() {
		names := strings.Fields(o.names)
		if slices.Contains(names, name) {
			return o, nil
		}
		if i := slices.IndexFunc(names, func(n string) bool { return len(name) > 2 && strings.HasPrefix(n, name) }); i >= 0 {
			found, candidates = o, append(candidates, names[i])
		}
	}
	switch len(candidates) {
	case 0:
		return found, fmt.Errorf("unrecognized arguments: %s", name)
	case 1:
		return found, nil
	}
	return found, fmt.Errorf("ambiguous option: %s could match %s", name, strings.Join(candidates, ", "))
}

func (c commandLine) check() error {
	if len(c.playbooks) == 0 {
		return errors.New("the following arguments are required: playbook")
	}
	for _, pair := range [][2]string{{"ask-pass", "connection-password-file"}, {"ask-become-pass", "become-password-file"}, {"ask-vault-password", "vault-password-file"}} {
		if c.has(pair[0]) && c.has(pair[1]) {
			return fmt.Errorf("argument --%s: not allowed with argument --%s", pair[1], pair[0])
		}
	}
	return nil
}
