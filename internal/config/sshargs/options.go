// Package sshargs reads the ssh(1) arguments in variables such as ansible_ssh_common_args.
// Package sshconfig reads the configuration files.
package sshargs

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/internal/value"
)

// Variable is the variable that an option or a file name comes from.
type Variable struct {
	Name  string
	Place value.Place
}

// Options are the settings that ssh arguments make. Paths are resolved last, because
// they may contain the host and user. The zero value sets nothing.
type Options struct {
	ForProgram bool // ssh itself will get them, so none is unknown or irrelevant

	Port           int
	User           string
	Via            []string // bastions, outermost first
	HostKeys       string   // "strict", "off", or empty to accept new keys
	TrustNew       bool     // accept-new was chosen explicitly
	HostKeyAlias   string
	IdentitiesOnly bool
	ForwardAgent   bool
	Algorithms     struct{ Ciphers, MACs, KeyExchanges, HostKeys, PublicKeys string }

	HostName                           string // of the option HostName
	Keys, KnownHosts, GlobalKnownHosts []File
	Agent                              File // a path or an ssh_config(5) keyword
	Config                             File // of -F
	Passed                             []Option

	ignoreUnknown string // patterns of IgnoreUnknown
}

// Read applies a line of arguments, and returns its errors. The line overrides earlier
// calls; within it, as in ssh, the first value of a repeated option wins.
func (c *Options) Read(v Variable, line string) (faults []error) {
	type setting struct{ option, value string }
	var settings []setting
	args, err := shellwords.Split(line, false)
	if err == nil {
		err = parse(args, func(option, value string) error {
			settings = append(settings, setting{option, value})
			return nil
		})
	}
	if err != nil {
		faults = append(faults, err)
	}
	for _, s := range settings {
		if sshconfig.Key(s.option) == "ignoreunknown" {
			c.ignoreUnknown += "," + strings.ToLower(Unquote(s.value))
		}
	}
	for _, s := range slices.Backward(settings) {
		if err := c.apply(v, s.option, s.value); err != nil {
			faults = append(faults, err)
		}
	}
	return faults
}

// apply applies an ssh option from v, overriding earlier calls.
func (c *Options) apply(v Variable, name, val string) (err error) {
	if strings.HasPrefix(name, "-") {
		return c.applyFlag(v, name, val)
	}
	switch option := sshconfig.Key(name); option {
	case "proxyjump":
		c.drop("proxyjump", "proxycommand")
		c.Via, err = parseHops(val)
		if err == nil && c.Via == nil {
			c.pass(v, name, val)
		}
	case "proxycommand":
		c.drop("proxyjump", "proxycommand")
		c.Via = jumpCommand(v, val, c.ForProgram)
		if c.Via == nil {
			c.pass(v, name, val)
		}
	case "stricthostkeychecking":
		c.HostKeys, err = parseHostKeys(val)
		c.TrustNew = err == nil && c.HostKeys == ""
	case "userknownhostsfile":
		c.KnownHosts = fileNames(v, val)
	case "globalknownhostsfile":
		c.GlobalKnownHosts = fileNames(v, val)
	case "hostkeyalias":
		c.HostKeyAlias = val
	case "identityfile":
		if !strings.EqualFold(val, "none") {
			c.Keys = slices.Insert(c.Keys, 0, File{v, Unquote(val)})
		} else {
			c.pass(v, name, val)
		}
	case "identitiesonly":
		c.IdentitiesOnly, err = parseSwitch(option, val)
		if !c.IdentitiesOnly {
			c.pass(v, name, val)
		}
	case "identityagent":
		c.Agent = File{v, Unquote(val)}
	case "forwardagent":
		c.drop(option)
		if strings.ContainsAny(val, "/$") { // a socket
			c.ForwardAgent = true
			c.pass(v, name, val)
		} else {
			c.ForwardAgent, err = parseSwitch(option, val)
			if !c.ForwardAgent {
				c.pass(v, name, val)
			}
		}
	case "ciphers":
		c.Algorithms.Ciphers = val
	case "macs":
		c.Algorithms.MACs = val
	case "kexalgorithms":
		c.Algorithms.KeyExchanges = val
	case "hostkeyalgorithms":
		c.Algorithms.HostKeys = val
	case "pubkeyacceptedalgorithms":
		c.Algorithms.PublicKeys = val
	case "port":
		c.Port, err = parsePort(val)
	case "user":
		c.User = val
	case "hostname":
		c.HostName = val
	case "destination":
		err = fmt.Errorf("%q is not an ssh option", val)
	default:
		switch support := sshconfig.SupportOf(option); {
		case c.ForProgram:
			c.pass(v, name, val)
		case support == sshconfig.Unknown && !sshconfig.MatchList(c.ignoreUnknown, option):
			err = value.Unsupported(fmt.Errorf("unknown ssh option %q", name))
		case support == sshconfig.Honored, support == sshconfig.Unsupported:
			c.pass(v, name, val)
		}
	}
	return err
}

// applyFlag applies a single-letter option that ssh_config has no name for.
func (c *Options) applyFlag(v Variable, flag, val string) error {
	switch {
	case flag == "-F":
		if c.Config.Text == "" { // unlike for other options, the last one wins
			c.Config = File{v, val}
		}
	case c.ForProgram && flag == "-K":
		c.pass(v, "GSSAPIAuthentication", "yes")
		c.pass(v, "GSSAPIDelegateCredentials", "yes")
	case c.ForProgram && flag == "-k":
		c.pass(v, "GSSAPIDelegateCredentials", "no")
	case c.ForProgram && flag == "-C":
		c.pass(v, "Compression", "yes")
	case c.ForProgram && flag == "-g":
		c.pass(v, "GatewayPorts", "yes")
	case flag != "-E" && !strings.Contains(flagsWithoutValue, flag[1:]):
		return value.Unsupported(fmt.Errorf("ssh option %s is not supported", flag))
	}
	return nil
}

func parseSwitch(option, value string) (bool, error) {
	switch strings.ToLower(value) {
	case "yes", "true":
		return true, nil
	case "no", "false":
		return false, nil
	}
	return false, fmt.Errorf("ssh option %q must be yes or no, not %q", option, value)
}

func parsePort(s string) (int, error) {
	port, err := strconv.Atoi(s)
	if err != nil || port < 1 || port > 65535 {
		return 0, fmt.Errorf("port %q is not a number from 1 to 65535", s)
	}
	return port, nil
}

func parseHostKeys(s string) (string, error) {
	switch strings.ToLower(s) {
	case "yes", "true", "ask": // hrun never prompts for host keys
		return "strict", nil
	case "accept-new":
		return "", nil
	case "no", "false", "off":
		return "off", nil
	}
	return "", fmt.Errorf("StrictHostKeyChecking cannot be %q", s)
}
