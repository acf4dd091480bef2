package inventory

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// sshConnection is a connection being built from variables and ssh options. Paths are
// resolved last, because they may contain the host and user.
type sshConnection struct {
	*Connection
	hostName                           string // of the option HostName
	keys, knownHosts, globalKnownHosts []fileName
	agent                              fileName // a path or an ssh_config(5) keyword
}

// apply applies an ssh_config(5) option from v. Options that cannot safely be ignored
// are errors.
func (c *sshConnection) apply(v Value, option, value string) (err error) {
	switch option {
	case "proxyjump":
		c.Via, err = parseHops(value)
	case "proxycommand":
		err = c.applyProxyCommand(v, value)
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
		}
	case "identitiesonly":
		c.IdentitiesOnly, err = parseSwitch(option, value)
	case "identityagent":
		c.agent = fileName{v, unquote(value)}
	case "forwardagent":
		c.ForwardAgent, err = parseSwitch(option, value)
	case "ciphers":
		c.Algorithms.Ciphers = value
	case "macs":
		c.Algorithms.MACs = value
	case "kexalgorithms":
		c.Algorithms.KeyExchanges = value
	case "hostkeyalgorithms":
		c.Algorithms.HostKeys = value
	case "pubkeyacceptedalgorithms", "pubkeyacceptedkeytypes":
		c.Algorithms.PublicKeys = value
	case "port":
		c.Port, err = parsePort(value)
	case "user":
		c.User = value
	case "hostname":
		c.hostName = value
	case "-F":
		if !strings.EqualFold(value, "none") && value != "/dev/null" {
			err = unsupported{errors.New("ssh option -F is not supported, because hrun does not read ssh_config; use ansible_* variables and hrun_via instead")}
		}
	case "destination":
		err = fmt.Errorf("%q is not an ssh option", value)
	default:
		err = ignoreSSHOption(option, value)
	}
	return err
}

// ignoreSSHOption accepts options that affect neither the destination, the user nor
// trust: they tune the ssh client, or disable features that hrun lacks.
func ignoreSSHOption(option, value string) error {
	harmless := []string{
		"addkeystoagent", "addressfamily", "batchmode", "challengeresponseauthentication", "channeltimeout", "checkhostip", "clearallforwardings", "compression", "compressionlevel",
		"connectionattempts", "connecttimeout", "controlmaster", "controlpath", "controlpersist", "enableescapecommandline", "enablesshkeysign", "escapechar", "exitonforwardfailure",
		"fingerprinthash", "forkafterauthentication", "forwardx11", "forwardx11timeout", "forwardx11trusted", "gatewayports", "gssapiauthentication", "gssapidelegatecredentials",
		"gssapikeyexchange", "gssapitrustdns", "hashknownhosts", "hostbasedacceptedalgorithms", "hostbasedauthentication", "hostbasedkeytypes", "ipqos", "kbdinteractiveauthentication",
		"kbdinteractivedevices", "loglevel", "logverbose", "nohostauthenticationforlocalhost", "numberofpasswordprompts", "obscurekeystroketiming", "passwordauthentication",
		"permitlocalcommand", "permitremoteopen", "preferredauthentications", "protocol", "pubkeyauthentication", "rekeylimit", "requesttty", "securitykeyprovider", "sendenv",
		"serveralivecountmax", "serveraliveinterval", "setenv", "stdinnull", "streamlocalbindmask", "streamlocalbindunlink", "syslogfacility", "tag", "tcpkeepalive", "updatehostkeys",
		"useroaming", "visualhostkey", "warnweakcrypto", "xauthlocation",
		"-E", "-P",
	}
	off := []string{"canonicalizehostname", "knownhostscommand", "pkcs11provider", "proxyusefdpass", "remotecommand", "revokedhostkeys", "tunnel", "verifyhostkeydns"}
	switch {
	case option == "" || slices.Contains(harmless, option):
		return nil
	case slices.Contains(off, option) && slices.Contains([]string{"no", "none", "false"}, strings.ToLower(value)):
		return nil
	case len(option) == 2 && strings.Contains(flagsWithoutValue, option[1:]):
		return nil
	case option[0] == '-':
		return unsupported{fmt.Errorf("ssh option %s is not supported", option)}
	}
	return unsupported{fmt.Errorf("ssh option %q is not supported", option)}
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
