package inventory

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

// parseHops parses the argument of ssh -J: a comma-separated list of [user@]host[:port]
// or ssh:// URLs, or "none".
func parseHops(value string) ([]string, error) {
	if strings.EqualFold(value, "none") {
		return nil, nil
	}
	var hops []string
	for _, hop := range strings.Split(value, ",") {
		hop = strings.TrimSuffix(strings.TrimPrefix(strings.TrimSpace(hop), "ssh://"), "/")
		if err := checkHop(hop); err != nil {
			return nil, err
		}
		hops = append(hops, hop)
	}
	return hops, nil
}

// jumpCommand returns the bastions of "ssh -W %h:%p HOST", the predecessor of ProxyJump,
// so that the hosts behind them can share a connection. It returns nil for a command that
// has to be run. It ignores the command's host key options, timeouts and the like.
func jumpCommand(v Value, command string) []string {
	args, err := words(command, false)
	if len(args) > 0 && args[0] == "exec" {
		args = args[1:]
	}
	if err != nil || len(args) == 0 || path.Base(args[0]) != "ssh" || strings.ContainsAny(command, "$`") {
		return nil
	}
	bastion := sshConnection{Connection: &Connection{}}
	var destination string
	forwards := false
	err = parseSSHArguments(args[1:], func(option, value string) error {
		switch {
		case option == "-W" && (value == "%h:%p" || value == "[%h]:%p"):
			forwards = true
			return nil
		case option == "destination" && destination == "":
			destination = value
			return nil
		}
		return bastion.apply(v, option, value)
	})
	destination = bastion.destination(destination)
	needsSSH := len(bastion.keys) > 0 || bastion.hasConfig() || bastion.hostName != "" ||
		strings.Contains(destination, "%") || slices.ContainsFunc(bastion.options, passedOption.usesControlNode)
	if err != nil || !forwards || needsSSH {
		return nil
	}
	hops, err := parseHops(destination)
	if err != nil {
		return nil
	}
	return append(bastion.Via, hops...)
}

// destination puts the user and the port that were given as options into host.
func (c Connection) destination(host string) string {
	if c.User != "" && !strings.Contains(host, "@") {
		host = c.User + "@" + host
	}
	if c.Port != 0 {
		host = fmt.Sprintf("%s:%d", host, c.Port)
	}
	return host
}
