package inventory

import (
	"cmp"
	"os"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/input"
	"github.com/hrun-dev/hrun/internal/sshconfig"
)

// passedOption is an ssh option that the transport evaluates. Either [Connection] has no
// field for it, or the field cannot tell "no" from "not set".
type passedOption struct {
	from        Value
	name, value string
}

func (o passedOption) is(keys ...string) bool { return slices.Contains(keys, sshconfig.Key(o.name)) }

// uses is like is, but false for the value "none".
func (o passedOption) uses(keys ...string) bool {
	return o.is(keys...) && !strings.EqualFold(o.value, "none")
}

func (o passedOption) runsProgram() bool { return o.uses("proxycommand", "knownhostscommand") }

func (o passedOption) namesFile() bool { return o.uses("certificatefile", "revokedhostkeys") }

func (o passedOption) usesControlNode() bool {
	return o.runsProgram() || o.namesFile() || o.uses("bindaddress", "bindinterface", "pkcs11provider")
}

func (c *sshConnection) pass(v Value, name, value string) {
	c.options = slices.Insert(c.options, 0, passedOption{v, name, value})
}

func (c *sshConnection) drop(keys ...string) {
	c.options = slices.DeleteFunc(c.options, func(o passedOption) bool { return o.is(keys...) })
}

// hasConfig reports whether -F names a file.
func (c *sshConnection) hasConfig() bool {
	return !slices.Contains([]string{"", sshconfig.None, os.DevNull}, strings.ToLower(c.config.text))
}

// passOptions sets the connection's Alias, SSHConfig and SSHOptions.
func (r *variableReader) passOptions(c *sshConnection, host string) {
	if c.hostName != "" && c.Alias == "" {
		alias := cmp.Or(c.alias, host)
		c.Alias = alias[strings.LastIndexByte(alias, '@')+1:]
	}
	if c.hasConfig() && r.mayRun(c.config.from, c.config.text) { // the file may contain commands
		c.SSHConfig = r.locate(c.config)
	} else if c.config.text != "" {
		c.SSHConfig = sshconfig.None
	}
	var all []SSHOption
	for _, o := range c.options {
		if o.runsProgram() && !r.mayRun(o.from, o.value) {
			continue
		}
		if o.namesFile() && !strings.HasPrefix(unquote(o.value), "%d") {
			o.value = sshconfig.Quote(r.locate(fileName{o.from, unquote(o.value)}))
		}
		all = append(all, SSHOption{Name: o.name, Value: o.value, Source: o.from.node.place.faultf("%s", o.from.name).Error()})
	}
	for _, own := range c.SSHOptions { // set by a program
		if !slices.Contains(all, own) {
			all = append(all, own)
		}
	}
	c.SSHOptions = all
}

// locate returns the path of a file, with its tokens left in place.
func (r *variableReader) locate(f fileName) string {
	places, err := f.places(strings.NewReplacer())
	if r.check(f.from, err); err != nil {
		return ""
	}
	return existing(places)
}

// mayRun reports whether the inventory may run programs; that of a saved plan may not
// always. If not, the host fails when it is used.
func (r *variableReader) mayRun(v Value, program string) bool {
	err := input.MayRun(r.secrets.context(), program)
	if err != nil {
		r.check(v, unsupported{err})
	}
	return err == nil
}

// confineOptions is passOptions for an untrusted inventory. The default ssh_config files
// are off, too: through them, a host's name could start a command or get the agent.
func (r *variableReader) confineOptions(c *sshConnection, host string) {
	if c.hasConfig() {
		r.check(c.config.from, unsupported{errConfined})
	}
	c.config, c.SSHConfig = fileName{}, cmp.Or(c.SSHConfig, sshconfig.None)
	c.options = slices.DeleteFunc(c.options, func(o passedOption) bool {
		if o.usesControlNode() {
			r.check(o.from, unsupported{errConfined})
		}
		// These would reveal the environment, or extend the program's timeout.
		return o.usesControlNode() || o.is("sendenv", "setenv", "connecttimeout", "connectionattempts")
	})
	r.passOptions(c, host)
}
