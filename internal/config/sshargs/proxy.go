package sshargs

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/hostrange"
	"github.com/hrun-dev/hrun/internal/text/shellwords"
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
		if err := CheckHop(hop); err != nil {
			return nil, err
		}
		hops = append(hops, hop)
	}
	return hops, nil
}

// jumpCommand returns the bastions of "ssh -W %h:%p HOST", the predecessor of ProxyJump,
// so that the hosts behind them can share a connection. It returns nil for a command that
// has to be run. It ignores the command's host key options, timeouts and the like. With
// [Options.ForProgram], a command is run if it has any option that [Options] has no field for.
func jumpCommand(v Variable, command string, forProgram bool) []string {
	args, err := shellwords.Split(command, false)
	if len(args) > 0 && args[0] == "exec" {
		args = args[1:]
	}
	if err != nil || len(args) == 0 || path.Base(args[0]) != "ssh" || strings.ContainsAny(command, "$`") {
		return nil
	}
	bastion := Options{ForProgram: forProgram}
	var destination string
	forwards := false
	err = parse(args[1:], func(option, value string) error {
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
	needsSSH := len(bastion.Keys) > 0 || bastion.HasConfig() || bastion.HostName != "" || forProgram && len(bastion.Passed) > 0 ||
		strings.Contains(destination, "%") || slices.ContainsFunc(bastion.Passed, Option.UsesControlNode)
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
func (c *Options) destination(host string) string {
	if c.User != "" && !strings.Contains(host, "@") {
		host = c.User + "@" + host
	}
	if c.Port != 0 {
		host = fmt.Sprintf("%s:%d", host, c.Port)
	}
	return host
}

// CheckHop reports what is wrong with [user@]host[:port].
func CheckHop(hop string) error {
	host := hop[strings.LastIndexByte(hop, '@')+1:]
	name, _, err := hostrange.SplitPort(host)
	if err != nil {
		return fmt.Errorf("bastion %q: %w", hop, err)
	}
	if name == "" || strings.ContainsAny(name, " \t\n,/'\"%") {
		return fmt.Errorf("bastion %q is not [user@]host[:port]", hop)
	}
	return nil
}
