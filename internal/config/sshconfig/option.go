// Package sshconfig evaluates ssh_config(5) files as ssh(1) does, without running it.
package sshconfig

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// Option is a line of a file, or an option on ssh's command line.
type Option struct {
	Name   string   // as written
	Key    string   // the current name of the option, in lower case
	Args   []string // without quotes; a command is one argument
	Source string   // FILE:LINE; empty for a value that needs no expansion or explanation
}

// Split separates "Name value" or "Name=value".
func Split(line string) (name, value string) {
	line = strings.TrimSpace(line)
	end := strings.IndexAny(line, "= \t")
	if end < 0 {
		return line, ""
	}
	return line[:end], strings.TrimSpace(strings.TrimPrefix(strings.TrimSpace(line[end:]), "="))
}

// NewOption splits the value into its arguments.
func NewOption(name, value, source string) (Option, error) {
	o := Option{Name: name, Key: Key(name), Source: source}
	if strings.ContainsFunc(name, func(r rune) bool { return r < ' ' || r > '~' }) { // ignoring a Host line would give its options to other hosts
		o.Name = strconv.QuoteToASCII(name)
		return o, o.Errorf("the name of the option has an invisible or non-ASCII character")
	}
	if value == "" {
		return o, o.Errorf("the value is missing")
	}
	if strings.HasSuffix(o.Key, "command") && o.Key != "permitlocalcommand" {
		o.Args = []string{value}
		return o, nil
	}
	var err error
	o.Args, err = arguments(value)
	if err != nil {
		return o, o.Errorf("%w", err)
	}
	return o, nil
}

// Value returns the first argument, or "".
func (o Option) Value() string {
	if len(o.Args) == 0 {
		return ""
	}
	return o.Args[0]
}

// Errorf returns an error that starts with the option's place and name.
func (o Option) Errorf(format string, args ...any) error {
	return fmt.Errorf("%s: %s: %w", cmp.Or(o.Source, "ssh option"), o.Name, fmt.Errorf(format, args...))
}

// Quote writes text as one argument.
func Quote(text string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(text) + `"`
}

// arguments splits a value up to its comment. Unlike in a shell, a backslash escapes only
// quotes, blanks and itself.
func arguments(value string) ([]string, error) {
	var all []string
	for {
		value = strings.TrimLeft(value, " \t")
		if value == "" || value[0] == '#' {
			return all, nil
		}
		var word []byte
		var quote byte
		for ; value != "" && (quote != 0 || value[0] != ' ' && value[0] != '\t'); value = value[1:] {
			switch c := value[0]; {
			case c == '\\' && len(value) > 1 && (strings.Contains(`"'\`, value[1:2]) || quote == 0 && value[1] == ' '):
				value = value[1:]
				word = append(word, value[0])
			case quote == 0 && (c == '"' || c == '\''):
				quote = c
			case c == quote:
				quote = 0
			default:
				word = append(word, c)
			}
		}
		if quote != 0 {
			return nil, errors.New("a quote is not closed")
		}
		all = append(all, string(word))
	}
}
