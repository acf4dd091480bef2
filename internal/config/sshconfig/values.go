package sshconfig

import (
	"errors"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"
)

// On reports whether the option is set to yes.
func (o Option) On() bool { return o.Is("yes", "true") }

// Off reports whether the option is set to no or none.
func (o Option) Off() bool { return o.Is("no", "false", "none") }

// Is reports whether the value is one of the lower-case words.
func (o Option) Is(words ...string) bool { return slices.Contains(words, strings.ToLower(o.Value())) }

// Given reports whether the option has a value other than none.
func (o Option) Given() bool { return !o.Is("", "none") }

// Number returns the value of a numeric option, or 0 if it is not set.
func (o Option) Number() int {
	n, _ := strconv.Atoi(o.Value())
	return n
}

// Duration returns the value of a time option, or 0 if it is not set.
func (o Option) Duration() time.Duration {
	d, _ := parseTime(o.Value())
	return d
}

// validate checks the value of an option that hrun honors.
func (o Option) validate() error {
	valid := o.Value() != ""
	switch o.Key {
	case "canonicaldomains", "globalknownhostsfile", "sendenv", "userknownhostsfile":
		return nil
	case "setenv":
		if slices.ContainsFunc(o.Args, func(a string) bool { return !strings.Contains(a, "=") }) {
			return o.Errorf("each argument must be NAME=VALUE")
		}
		return nil
	case "canonicalizefallbacklocal", "hashknownhosts", "identitiesonly", "kbdinteractiveauthentication",
		"nohostauthenticationforlocalhost", "passwordauthentication", "proxyusefdpass":
		valid = o.Is("yes", "true", "no", "false")
	case "pubkeyauthentication":
		valid = o.Is("yes", "true", "no", "false", "unbound", "host-bound")
	case "canonicalizehostname":
		valid = o.Is("yes", "true", "no", "false", "always")
	case "stricthostkeychecking":
		valid = o.Is("yes", "true", "no", "false", "off", "ask", "accept-new")
	case "addressfamily":
		valid = o.Is("any", "inet", "inet6")
	case "canonicalizemaxdots", "connectionattempts", "requiredrsasize", "serveralivecountmax":
		_, err := strconv.ParseUint(o.Value(), 10, 31)
		valid = err == nil
	case "connecttimeout", "serveraliveinterval":
		_, err := parseTime(o.Value())
		valid = err == nil || o.Is("none")
	case "port":
		valid = parsePort(o.Value()) != 0
	}
	if !valid || len(o.Args) != 1 {
		return o.Errorf("%q is not a valid value", strings.Join(o.Args, " "))
	}
	return nil
}

// parsePort returns the port with that number or service name, or 0.
func parsePort(s string) int {
	port, _ := net.LookupPort("tcp", s)
	return port
}

// parseTime reads a time such as 90 or 1m30s.
func parseTime(s string) (time.Duration, error) {
	units := map[byte]time.Duration{'s': time.Second, 'm': time.Minute, 'h': time.Hour, 'd': 24 * time.Hour, 'w': 7 * 24 * time.Hour}
	var total time.Duration
	for s = strings.ToLower(s); s != ""; {
		rest := strings.TrimLeft(s, "0123456789")
		n, err := strconv.ParseInt(s[:len(s)-len(rest)], 10, 32)
		unit := time.Second
		if rest != "" {
			unit, rest = units[rest[0]], rest[1:]
		}
		if err != nil || unit == 0 || time.Duration(n) > (1<<31*time.Second-total)/unit {
			return 0, errors.New("invalid time")
		}
		total, s = total+time.Duration(n)*unit, rest
	}
	return total, nil
}
