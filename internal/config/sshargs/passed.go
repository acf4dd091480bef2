package sshargs

import (
	"os"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
)

// Option is an ssh option that the transport evaluates. Either [Options] has no
// field for it, or the field cannot tell "no" from "not set".
type Option struct {
	From        Variable
	Name, Value string
}

// Is reports whether the option has one of the names, given in lower case.
func (o Option) Is(keys ...string) bool { return slices.Contains(keys, sshconfig.Key(o.Name)) }

// uses is like is, but false for the value "none".
func (o Option) uses(keys ...string) bool {
	return o.Is(keys...) && !strings.EqualFold(o.Value, "none")
}

// RunsProgram reports whether the value is a command.
func (o Option) RunsProgram() bool { return o.uses("proxycommand", "knownhostscommand") }

// NamesFile reports whether the value is a path.
func (o Option) NamesFile() bool { return o.uses("certificatefile", "revokedhostkeys") }

// UsesControlNode reports whether the option uses a local program, file or address.
func (o Option) UsesControlNode() bool {
	return o.RunsProgram() || o.NamesFile() || o.uses("bindaddress", "bindinterface", "pkcs11provider")
}

func (c *Options) pass(v Variable, name, value string) {
	c.Passed = slices.Insert(c.Passed, 0, Option{v, name, value})
}

func (c *Options) drop(keys ...string) {
	c.Passed = slices.DeleteFunc(c.Passed, func(o Option) bool { return o.Is(keys...) })
}

// HasConfig reports whether -F names a file.
func (c *Options) HasConfig() bool {
	return !slices.Contains([]string{"", sshconfig.None, os.DevNull}, strings.ToLower(c.Config.Text))
}
