package systemssh

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/inventory"
)

var (
	validHost = lazyregexp.New(`^[\pL\pN_:][\pL\pN_.:%+/=-]*$`)
	validUser = lazyregexp.New(`^[\pL\pN_](?:[\\ ]?[\pL\pN_]|[.:%+/=@#-])*\$?$`)
)

// checkNames refuses what ssh would take for an option, or a ProxyCommand for shell code.
func checkNames(destination string, c inventory.Connection) error {
	for _, name := range []string{destination, cmp.Or(c.Address, destination)} {
		if !validHost().MatchString(name) {
			return fmt.Errorf("%q cannot be passed to ssh as the name of a host", name)
		}
	}
	if c.User != "" && !validUser().MatchString(c.User) {
		return fmt.Errorf("%q cannot be passed to ssh as the name of a user", c.User)
	}
	return nil
}

func options(assignments ...string) (args []string) {
	for _, assignment := range assignments {
		args = append(args, "-o", assignment)
	}
	return args
}

// literal keeps ssh from expanding tokens.
func literal(text string) string { return strings.ReplaceAll(text, "%", "%%") }

func quoted(values ...string) string {
	var all []string
	for _, value := range values {
		if value != "" {
			all = append(all, sshconfig.Quote(value))
		}
	}
	return strings.Join(all, " ")
}

// arguments returns the options of ssh for a connection, without its bastions.
func arguments(c inventory.Connection) (args []string) {
	add := func(name, value string) {
		if value != "" {
			args = append(args, "-o", name+"="+value)
		}
	}
	if c.SSHConfig != "" {
		args = append(args, "-F", c.SSHConfig)
	}
	if c.Alias != "" {
		add("HostName", literal(c.Address))
	}
	if c.Port != 0 {
		add("Port", strconv.Itoa(c.Port))
	}
	if c.User != "" {
		args = append(args, "-l", c.User)
	}
	for _, file := range c.KeyFiles {
		add("IdentityFile", literal(quoted(file)))
	}
	if c.IdentitiesOnly {
		add("IdentitiesOnly", "yes")
	}
	add("IdentityAgent", literal(quoted(c.Agent)))
	switch {
	case c.HostKeys == inventory.Off:
		add("StrictHostKeyChecking", "no")
		c.KnownHosts = []string{os.DevNull}
		c.GlobalKnownHosts = []string{os.DevNull}
	case c.HostKeys == inventory.Strict:
		add("StrictHostKeyChecking", "yes")
	case c.TrustNew:
		add("StrictHostKeyChecking", "accept-new")
	}
	add("UserKnownHostsFile", literal(quoted(c.KnownHosts...)))
	add("GlobalKnownHostsFile", quoted(c.GlobalKnownHosts...))
	add("HostKeyAlias", c.HostKeyAlias)
	add("Ciphers", c.Algorithms.Ciphers)
	add("MACs", c.Algorithms.MACs)
	add("KexAlgorithms", c.Algorithms.KeyExchanges)
	add("HostKeyAlgorithms", c.Algorithms.HostKeys)
	add("PubkeyAcceptedKeyTypes", c.Algorithms.PublicKeys) // all releases know its old name
	for _, o := range c.SSHOptions {
		flag := map[string]string{"remoteforward": "-R", "localforward": "-L"}[sshconfig.Key(o.Name)]
		if flag != "" && !strings.ContainsAny(o.Value, " \t") { // the option has another syntax than its flag
			args = append(args, flag, o.Value)
		} else {
			add(o.Name, o.Value)
		}
	}
	if c.ForwardAgent { // an option above may name its socket
		add("ForwardAgent", "yes")
	}
	return args
}
