package inventory

import (
	"fmt"
	"path"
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

// applyProxyCommand supports "ssh -W %h:%p HOST", the predecessor of ProxyJump. It
// ignores that command's host key options, which could only weaken the checks.
func (c *sshConnection) applyProxyCommand(v Value, command string) error {
	if strings.EqualFold(command, "none") {
		c.Via = nil
		return nil
	}
	refused := unsupported{fmt.Errorf("the only supported ProxyCommand is ssh -W %%h:%%p HOST")}
	args, err := words(command, false)
	if err != nil {
		return fmt.Errorf("%w: %w", refused, err)
	}
	if len(args) > 0 && args[0] == "exec" {
		args = args[1:]
	}
	if len(args) == 0 || path.Base(args[0]) != "ssh" {
		return refused
	}
	bastion := sshConnection{Connection: &Connection{}}
	var destination string
	forwards := false
	err = parseSSHArguments(args[1:], func(option, value string) error {
		switch {
		case option == "stdioforward" && (value == "%h:%p" || value == "[%h]:%p"):
			forwards = true
			return nil
		case option == "destination" && destination == "":
			destination = value
			return nil
		}
		return bastion.apply(v, option, value)
	})
	if err != nil {
		return fmt.Errorf("%w: %w", refused, err)
	}
	if !forwards || destination == "" {
		return refused
	}
	if len(bastion.keys) > 0 {
		return fmt.Errorf("%w: to give the bastion its own key, add it to the inventory and list it in hrun_via", refused)
	}
	hops, err := parseHops(bastion.destination(destination))
	if err != nil {
		return fmt.Errorf("%w: %w", refused, err)
	}
	c.Via = append(bastion.Via, hops...)
	return nil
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
