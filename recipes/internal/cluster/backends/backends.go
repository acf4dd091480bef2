// Package backends tells whether a node reaches the proxy's backend servers. It does not
// ask haproxy, so it works on a passive node too.
package backends

import (
	_ "embed"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/proxyconf"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Server is a backend server that a node can try to connect to.
type Server struct {
	Backend, Name string
	Host          string // an IP address or a name
	Port          uint16
	CheckPort     uint16           // of the health check, if it has its own; it must accept connections too
	Nameservers   []netip.AddrPort // that resolve Host; if there are none, the node's resolver does
}

// Servers are the servers of all backends, in the order of the configuration.
type Servers []Server

// Of returns the proxy's servers, including those of snippets and of a custom
// configuration. If File is set, call [haproxy.Proxy.Load] first.
//
// It omits disabled servers, and those for which a plain connection would prove nothing or
// do harm; see [serverAt]. Unless such a server is only a backup, it omits the whole
// backend, which may serve although all its other servers are down.
func Of(p haproxy.Proxy) Servers { return of(p, false) }

// Watched is like [Of], but for the periodic test, which connects only where haproxy's
// own health checks do.
func Watched(p haproxy.Proxy) Servers { return of(p, true) }

func of(p haproxy.Proxy, onlyChecks bool) (all Servers) {
	if p.NoReachTest {
		return nil
	}
	text, _ := p.Text() // the proxy's role reports the error
	sections := proxyconf.Parse(text)
	var defaults proxyconf.Section
	for _, s := range sections {
		if s.Kind == "defaults" {
			defaults = s
		}
		if s.IsBackend() && !s.Has("source") && !defaults.Has("source") {
			all = append(all, serversOf(s, defaults, sections, onlyChecks)...)
		}
	}
	return all
}

func serversOf(backend, defaults proxyconf.Section, sections []proxyconf.Section, onlyChecks bool) (all Servers) {
	inherited := func(keyword string) []string {
		return slices.Concat(slices.Concat(defaults.Lines[keyword], backend.Lines[keyword])...)
	}
	lines := slices.Clone(backend.Lines["server"])
	for _, args := range backend.Lines["server-template"] {
		lines = append(lines, slices.Concat(args[:1], args[min(2, len(args)):]))
	}
	for _, args := range lines {
		options := slices.Concat(inherited("default-server"), args[min(2, len(args)):])
		if len(args) < 2 || slices.Contains(options, "disabled") {
			continue
		}
		server, testable := serverAt(args[1], options, sections)
		switch {
		case slices.Contains(inherited("option"), "mysql-check"):
			testable = false
		case (onlyChecks || server.Port == MySQLPort) && server.CheckPort != 0:
			server.Port, server.CheckPort = server.CheckPort, 0
		case onlyChecks && (!checked(options) || value(options, "addr") != ""):
			testable = false
		}
		switch {
		case testable && server.Port != MySQLPort:
			server.Backend, server.Name = backend.Name, args[0]
			all = append(all, server)
		case !slices.Contains(options, "backup"):
			return nil
		}
	}
	return all
}

// MySQLPort is spared, because MySQL blocks a host after 100 connections without a login.
const MySQLPort = 3306

func checked(options []string) (on bool) {
	for _, option := range options {
		if option == "check" || option == "no-check" {
			on = option == "check"
		}
	}
	return on
}

// serverAt parses a server's line. It is not testable on loopback or a Unix socket, with a
// source address, a namespace or a SOCKS proxy, or if its address is known only at run time.
func serverAt(address string, options []string, sections []proxyconf.Section) (s Server, testable bool) {
	host, port, ok := split(address)
	special := func(option string) bool { return slices.Contains([]string{"source", "namespace", "socks4"}, option) }
	if !ok || host == "localhost" || host[0] == '_' || slices.ContainsFunc(options, special) {
		return s, false
	}
	s = Server{Host: host, Port: port}
	n, err := strconv.ParseUint(value(options, "port"), 10, 16)
	if err == nil && checked(options) && value(options, "addr") == "" {
		s.CheckPort = uint16(n)
	}
	if a, err := netip.ParseAddr(host); err == nil {
		return s, !a.IsLoopback() && !a.IsUnspecified()
	}
	s.Nameservers = nameservers(value(options, "resolvers"), sections)
	return s, true
}

// value returns the argument of an option's last occurrence, or "".
func value(options []string, name string) (last string) {
	for i := 1; i < len(options); i++ {
		if options[i-1] == name {
			last = options[i]
		}
	}
	return last
}

// split parses [FAMILY@]HOST:PORT. A port with a sign is relative to the client's.
func split(address string) (host string, port uint16, ok bool) {
	family, rest, found := strings.Cut(address, "@")
	if found && (strings.HasPrefix(family, "ipv") || strings.HasPrefix(family, "tcp")) {
		address = rest
	}
	colon := strings.LastIndexByte(address, ':')
	n, err := strconv.ParseUint(address[colon+1:], 10, 16)
	host = strings.Trim(address[:max(0, colon)], "[]")
	return host, uint16(n), err == nil && n > 0 && host != "" && !strings.ContainsAny(host, "@$/*")
}

func nameservers(resolvers string, sections []proxyconf.Section) (all []netip.AddrPort) {
	for _, s := range sections {
		if s.Kind != "resolvers" || s.Name != resolvers {
			continue
		}
		for _, args := range s.Lines["nameserver"] {
			host, port, _ := split(strings.TrimPrefix(args[min(1, len(args)-1)], "udp@"))
			if a, err := netip.ParseAddr(host); err == nil {
				all = append(all, netip.AddrPortFrom(a, port))
			}
		}
	}
	return all
}

//go:embed reach.pl
var reach string

// command runs reach.pl, which allows each lookup and each connection that many seconds.
func (all Servers) command(mode string, seconds int) sh.Script {
	args := []string{"-e", reach, mode, strconv.Itoa(seconds)}
	for _, s := range all {
		words := []string{s.Host, strconv.Itoa(int(s.Port))}
		if s.CheckPort != 0 {
			words[1] += "," + strconv.Itoa(int(s.CheckPort))
		}
		for _, n := range s.Nameservers {
			words = append(words, n.Addr().String(), strconv.Itoa(int(n.Port())))
		}
		args = append(args, strings.Join(words, " "))
	}
	return "LC_ALL=C " + sh.Cmd("perl", args...)
}

// Program returns the text of an executable that exits 0 if a server accepts a connection
// or there are none, 1 if none accepts, and 2 if it cannot tell. It prints nothing and
// needs no privileges. It returns as soon as one server accepts, and within about five
// seconds if none does.
func (all Servers) Program() string {
	const heading = "#!/bin/sh\n# Written by hrun; changes are lost.\n#\n# Fails if this node reaches none of haproxy's backend servers.\n\n"
	if len(all) == 0 {
		return heading + "exit 0\n"
	}
	return heading + string(all.first(2)) + "\n"
}

// Reached returns a command like [Servers.Program], with more patience.
func (all Servers) Reached() sh.Script { return sh.Group(all.first(patience)) }

func (all Servers) first(seconds int) sh.Script {
	return all.command("any", seconds) + " >/dev/null 2>&1\ncase $? in 0) ;; 200) false ;; *) (exit 2) ;; esac"
}

// patience is for checks that run only once, in seconds. It covers two lost packets.
const patience = 4

// In returns the servers of one backend.
func (all Servers) In(backend string) Servers {
	return slices.DeleteFunc(slices.Clone(all), func(s Server) bool { return s.Backend != backend })
}

// Survey returns a read-only script that tries all servers. See [Servers.Outcomes].
func (all Servers) Survey() sh.Script { return all.command("all", patience) }

// Outcomes reads what [Servers.Survey] has printed. For each server, it returns why the
// node does not reach it, or "" if it does.
func (all Servers) Outcomes(printed string) []string {
	why := slices.Repeat([]string{"timed out"}, len(all))
	for line := range strings.Lines(printed) {
		number, reason, _ := strings.Cut(strings.TrimSpace(line), " ")
		if i, err := strconv.Atoi(number); err == nil && i >= 0 && i < len(why) {
			why[i] = reason
		}
	}
	return why
}
