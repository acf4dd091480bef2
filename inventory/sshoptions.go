package inventory

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/sshconfig"
)

// sshConnection is a connection being built from variables and ssh options. Paths are
// resolved last, because they may contain the host and user.
type sshConnection struct {
	*Connection
	hostName                           string // of the option HostName
	keys, knownHosts, globalKnownHosts []fileName
	agent                              fileName // a path or an ssh_config(5) keyword
	config                             fileName // of -F
	alias                              string   // the address before HostName replaces it
	ignoreUnknown                      string   // patterns of IgnoreUnknown
	options                            []passedOption
}

// apply applies an ssh option from v, overriding earlier calls.
func (c *sshConnection) apply(v Value, name, value string) (err error) {
	if strings.HasPrefix(name, "-") {
		return c.applyFlag(v, name, value)
	}
	switch option := sshconfig.Key(name); option {
	case "proxyjump":
		c.drop("proxyjump", "proxycommand")
		if c.Via, err = parseHops(value); err == nil && c.Via == nil {
			c.pass(v, name, value)
		}
	case "proxycommand":
		c.drop("proxyjump", "proxycommand")
		if c.Via = jumpCommand(v, value); c.Via == nil {
			c.pass(v, name, value)
		}
	case "stricthostkeychecking":
		c.HostKeys, err = parseHostKeys(value)
		c.TrustNew = err == nil && c.HostKeys == AcceptNew
	case "userknownhostsfile":
		c.knownHosts = fileNames(v, value)
	case "globalknownhostsfile":
		c.globalKnownHosts = fileNames(v, value)
	case "hostkeyalias":
		c.HostKeyAlias = value
	case "identityfile":
		if !strings.EqualFold(value, "none") {
			c.keys = slices.Insert(c.keys, 0, fileName{v, unquote(value)})
		} else {
			c.pass(v, name, value)
		}
	case "identitiesonly":
		if c.IdentitiesOnly, err = parseSwitch(option, value); !c.IdentitiesOnly {
			c.pass(v, name, value)
		}
	case "identityagent":
		c.agent = fileName{v, unquote(value)}
	case "forwardagent":
		c.drop(option)
		if strings.ContainsAny(value, "/$") { // a socket
			c.ForwardAgent = true
			c.pass(v, name, value)
		} else if c.ForwardAgent, err = parseSwitch(option, value); !c.ForwardAgent {
			c.pass(v, name, value)
		}
	case "ciphers":
		c.Algorithms.Ciphers = value
	case "macs":
		c.Algorithms.MACs = value
	case "kexalgorithms":
		c.Algorithms.KeyExchanges = value
	case "hostkeyalgorithms":
		c.Algorithms.HostKeys = value
	case "pubkeyacceptedalgorithms":
		c.Algorithms.PublicKeys = value
	case "port":
		c.Port, err = parsePort(value)
	case "user":
		c.User = value
	case "hostname":
		c.hostName = value
	case "destination":
		err = fmt.Errorf("%q is not an ssh option", value)
	default:
		switch support := sshconfig.SupportOf(option); {
		case support == sshconfig.Unknown && !sshconfig.MatchList(c.ignoreUnknown, option):
			err = unsupported{fmt.Errorf("unknown ssh option %q", name)}
		case support == sshconfig.Honored, support == sshconfig.Unsupported:
			c.pass(v, name, value)
		}
	}
	return err
}

// applyFlag applies a single-letter option that ssh_config has no name for.
func (c *sshConnection) applyFlag(v Value, flag, value string) error {
	switch {
	case flag == "-F":
		if c.config.text == "" { // unlike for other options, the last one wins
			c.config = fileName{v, value}
		}
	case flag != "-E" && !strings.Contains(flagsWithoutValue, flag[1:]):
		return unsupported{fmt.Errorf("ssh option %s is not supported", flag)}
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

func parseHostKeys(s string) (HostKeys, error) {
	switch strings.ToLower(s) {
	case "yes", "true", "ask": // hrun never prompts for host keys
		return Strict, nil
	case "accept-new":
		return AcceptNew, nil
	case "no", "false", "off":
		return Off, nil
	}
	return "", fmt.Errorf("StrictHostKeyChecking cannot be %q", s)
}
