package sshconfig

import "strings"

// Support says what hrun does with an option.
type Support int

// The levels of support.
const (
	Unknown     Support = iota
	Honored             // it works as in ssh
	Irrelevant          // it tunes ssh itself or interactive sessions, or is obsolete
	Unsupported         // it deserves a warning, unless it is turned off
)

// Key returns the current name of an option, in lower case.
func Key(name string) string {
	name = strings.ToLower(name)
	switch name {
	case "challengeresponseauthentication", "skeyauthentication", "tisauthentication":
		return "kbdinteractiveauthentication"
	case "dsaauthentication":
		return "pubkeyauthentication"
	case "identityfile2":
		return "identityfile"
	case "pubkeyacceptedkeytypes":
		return "pubkeyacceptedalgorithms"
	case "rsaminsize": // RHEL 9
		return "requiredrsasize"
	case "smartcarddevice":
		return "pkcs11provider"
	}
	return name
}

// SupportOf classifies the options of OpenSSH, and those that Apple, Debian and Red Hat add.
func SupportOf(key string) Support {
	switch key {
	case "addressfamily", "bindaddress", "bindinterface", "canonicaldomains", "canonicalizefallbacklocal",
		"canonicalizehostname", "canonicalizemaxdots", "casignaturealgorithms", "certificatefile", "ciphers",
		"connectionattempts", "connecttimeout", "forwardagent", "globalknownhostsfile", "hashknownhosts",
		"hostkeyalgorithms", "hostkeyalias", "hostname", "identitiesonly", "identityagent", "identityfile",
		"ignoreunknown", "kbdinteractiveauthentication", "kexalgorithms", "knownhostscommand", "macs",
		"nohostauthenticationforlocalhost", "passwordauthentication", "port", "preferredauthentications",
		"proxycommand", "proxyjump", "proxyusefdpass", "pubkeyacceptedalgorithms", "pubkeyauthentication",
		"refuseconnection", "requiredrsasize", "revokedhostkeys", "sendenv", "serveralivecountmax",
		"serveraliveinterval", "setenv", "stricthostkeychecking", "tag", "user", "userknownhostsfile":
		return Honored
	case "canonicalizepermittedcnames", "hostbasedauthentication", "localcommand", "pkcs11provider",
		"remotecommand", "remoteforward", "tunnel", "verifyhostkeydns":
		return Unsupported
	case "addkeystoagent", "afstokenpassing", "applemultipath", "batchmode", "channeltimeout", "checkhostip",
		"cipher", "clearallforwardings", "compression", "compressionlevel", "controlmaster", "controlpath",
		"controlpersist", "dynamicforward", "enableescapecommandline", "enablesshkeysign", "escapechar",
		"exitonforwardfailure", "fallbacktorsh", "fingerprinthash", "forkafterauthentication", "forwardx11",
		"forwardx11timeout", "forwardx11trusted", "gatewayports", "globalknownhostsfile2",
		"hostbasedacceptedalgorithms", "hostbasedkeytypes", "ipqos", "kbdinteractivedevices", "keepalive",
		"kerberosauthentication", "kerberostgtpassing", "localforward", "loglevel", "logverbose",
		"nohostauthenticationforproxycommand", "numberofpasswordprompts", "obscurekeystroketiming",
		"permitlocalcommand", "permitremoteopen", "protocol", "protocolkeepalives", "rekeylimit", "requesttty",
		"rhostsauthentication", "rhostsrsaauthentication", "rsaauthentication", "securitykeyprovider",
		"sessiontype", "setuptimeout", "stdinnull", "streamlocalbindmask", "streamlocalbindunlink",
		"syslogfacility", "tcpkeepalive", "tunneldevice", "updatehostkeys", "useblacklistedkeys", "usekeychain",
		"useprivilegedport", "userknownhostsfile2", "useroaming", "usersh", "versionaddendum", "visualhostkey",
		"warnweakcrypto", "xauthlocation":
		return Irrelevant
	}
	if strings.HasPrefix(key, "gssapi") { // distributions turn it on for everyone
		return Irrelevant
	}
	return Unknown
}

// UseSystem ends a message about something that only ssh itself can do.
const UseSystem = "to use the system's ssh, set hrun_ssh_client=system"
