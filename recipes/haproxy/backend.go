package haproxy

import (
	"cmp"
	"slices"
	"time"
)

// Backend balances traffic over servers.
type Backend struct {
	Name    string   // one word, unique among the backends; required
	Mode    string   // "tcp" or "http"; default: http if an http frontend uses it, or else tcp
	Servers []Server // backend servers; required, unless the backend has rules, a stick table or extra lines
	Balance string   // load balancing algorithm; default: the proxy's
	Check   Check    // health check; default: a TCP connection
	Fall    int      // failed checks before a server is marked down; default: the proxy's
	Rise    int      // successful checks before a server is marked up; default: the proxy's

	CA        string // connect with TLS, and verify the servers with this CA: a name from the proxy's files, or an absolute path on the nodes; default: no TLS
	SendProxy string // send a PROXY protocol header to the servers, "v1" or "v2"; default: none

	ACLs       map[string]string `yaml:"acls"` // named conditions, such as api: "path_beg /api"; default: none
	Rules      []string          // haproxy rules in order, such as "http-response del-header Server"; default: none
	StickOn    string            // keep clients with the same value of this sample, such as "src", on one server; default: none
	StickTable StickTable        // table for stick_on and for rules; default: none, or a table of addresses for stick_on: src

	ServerTimeout time.Duration // idle timeout for servers; default: the proxy's
	Extra         string        // lines to insert before the servers; default: none
}

// Server is one server behind the proxy.
type Server struct {
	Name    string // one word, unique among the servers; required
	Address string // HOST:PORT, required; a host name is resolved by the proxy's nameservers
	Weight  int    // relative share of the traffic, 1 to 256; default 1
	Backup  bool   // use the server only if all others are down; default false
	Options string // further arguments of the server line, such as "maxconn 100"; default: none
}

// backends returns all backends with their defaults, the main one first.
func (p Proxy) backends() []Backend {
	var all []Backend
	if len(p.Servers) > 0 {
		all = append(all, Backend{Name: p.Backend, Mode: "tcp", Servers: p.Servers, Check: p.Check, Extra: p.Extra.Backend})
	}
	all = append(all, p.Backends...)
	for i := range all {
		b := &all[i]
		if slices.ContainsFunc(p.Frontends, func(f Frontend) bool { return f.Mode == "http" && slices.Contains(f.targets(), b.Name) }) {
			b.Mode = cmp.Or(b.Mode, "http")
		}
		b.Mode = cmp.Or(b.Mode, "tcp")
		b.Balance = cmp.Or(b.Balance, p.Balance)
		b.Fall, b.Rise = cmp.Or(b.Fall, p.Fall), cmp.Or(b.Rise, p.Rise)
		if b.StickOn == "src" {
			b.StickTable.Type = cmp.Or(b.StickTable.Type, addressKey)
		}
	}
	return all
}

func (b Backend) section(p Proxy) (s directives) {
	s.add("backend", b.Name)
	s.add("mode", b.Mode)
	s = append(s, b.Check.directives()...)
	s.duration("timeout check", p.CheckTimeout)
	s.duration("timeout server", b.ServerTimeout)
	s.add("balance", b.Balance)
	s.add(b.StickTable.directive())
	s.rules(b.ACLs, b.Rules)
	s.text("stick on", b.StickOn)
	s = append(s, snippet(b.Extra)...) // default-server applies only to later lines
	return append(s, b.servers(p)...)
}

// servers returns the server lines. haproxy uses the first healthy backup, so the
// fallbacks of the regular servers precede the backups.
func (b Backend) servers(p Proxy) directives {
	var regular, fallbacks, backups directives
	for _, s := range b.Servers {
		own, spare := &regular, &fallbacks
		if s.Backup {
			own, spare = &backups, &backups
		}
		own.add(b.server(s, p.resolverOptions(s)))
		if p.needsFallback(s) {
			s.Name, s.Backup = s.Name+FallbackSuffix, true
			spare.add(b.server(s, ""))
		}
	}
	fallbacks.addIf(len(fallbacks) > 0 && len(backups) == 0, "option allbackups")
	return slices.Concat(regular, fallbacks, backups)
}

func (b Backend) server(s Server, resolver string) string {
	var line directives
	line.add("server", s.Name, s.Address, b.Check.options(), resolver)
	line.number("fall", b.Fall)
	line.number("rise", b.Rise)
	line.addIf(b.CA != "", "ssl")
	ca := cmp.Or(b.CA, b.Check.CA)
	line.addIf(ca != "", "verify required ca-file", filePath(ca))
	line.addIf(ca == "" && b.Check.TLS, "verify none")
	line.addIf(b.SendProxy == "v1", "send-proxy")
	line.addIf(b.SendProxy == "v2", "send-proxy-v2")
	line.number("weight", s.Weight)
	line.addIf(s.Backup, "backup")
	line.add(s.Options)
	return line.inline()
}

func (b Backend) check(p Proxy, fault reporter) {
	fault.mode(b.Mode)
	if len(b.Servers) == 0 && len(b.Rules) == 0 && b.StickTable == (StickTable{}) && b.Extra == "" {
		fault("there are no servers")
	}
	seen := map[string]bool{}
	for _, s := range b.Servers {
		fault.name("server", s.Name, seen)
		if err := listens(s.Address); err != nil || s.Address[0] == '*' || s.Address[0] == ':' {
			fault("server %s: %q is not HOST:PORT", s.Name, s.Address)
		}
		if s.Weight < 0 || s.Weight > 256 {
			fault("server %s: weight %d, want 1 to 256", s.Name, s.Weight)
		}
		fault.oneLine(s.Options)
	}
	b.Check.check(p, fault.in("check"))
	p.checkCA(b.CA, true, fault.in("ca"))
	if b.CA != "" && b.Check.CA != "" && b.CA != b.Check.CA {
		fault("ca and check.ca differ, but haproxy takes one CA file for a server")
	}
	if !slices.Contains([]string{"", "v1", "v2"}, b.SendProxy) {
		fault("send_proxy %q, want v1 or v2", b.SendProxy)
	}
	if b.StickOn != "" && b.StickTable.Type == "" {
		fault("stick_on %q needs stick_table.type, such as string", b.StickOn)
	}
	b.StickTable.check(fault)
	fault.rules(b.Mode, b.ACLs, b.Rules)
	fault.oneLine(b.Balance, b.StickOn)
	fault.optionalNumber("fall", b.Fall)
	fault.optionalNumber("rise", b.Rise)
	fault.optionalDuration("server_timeout", b.ServerTimeout)
}
