package dnsmasq

import (
	"net/netip"
	"strings"
	"testing"
	"time"
)

func TestFaults(t *testing.T) {
	with := func(change func(*Server)) Server {
		s := configurations()["all"]
		change(&s)
		return s
	}
	lease := func(mac, address, name string) Server {
		return with(func(s *Server) { s.Leases = append(s.Leases, Lease{mac, addr(address), name}) })
	}
	spread := func(change func(*Range)) Server {
		return with(func(s *Server) { change(&s.Ranges[0]) })
	}
	records := func(r ...Record) Server { return with(func(s *Server) { s.Records = append(s.Records, r...) }) }
	const mac = "08:00:27:00:41:99"
	for want, server := range map[string]Server{
		"no interface to listen on":                                                          {},
		`"a b" is not a valid interface`:                                                     {Interfaces: []string{"a b"}},
		`"lo" is not a valid interface`:                                                      {Interfaces: []string{"lo"}},
		"interface lan is assigned to both entry 1 and entry 2":                              {Interfaces: []string{"lan", "lan"}},
		`"a/b" is not a valid domain name`:                                                   with(func(s *Server) { s.Domain = "a/b" }),
		"0.0.0.0 is not the address of a name server":                                        with(func(s *Server) { s.Upstream = []netip.Addr{addr("0.0.0.0")} }),
		"invalid IP is not a valid address for a":                                            records(Record{Names: []string{"a"}}),
		"the address 192.0.2.9 has no names":                                                 records(record("192.0.2.9")),
		`"a,192.0.2.3" is not a valid host name`:                                             records(record("192.0.2.9", "a,192.0.2.3")),
		`"a\nserver=192.0.2.3" is not a valid host name`:                                     records(record("192.0.2.9", "a\nserver=192.0.2.3")),
		`"" is not a valid host name`:                                                        records(record("192.0.2.9", "")),
		"the address 192.0.2.9 is assigned to both a.kube.demo and b.kube.demo":              records(record("192.0.2.9", "a"), record("192.0.2.9", "b")),
		"the name a.kube.demo, IPv4 is assigned to both 192.0.2.8 and 192.0.2.9":             records(record("192.0.2.8", "a"), record("192.0.2.9", "a.kube.demo")),
		"from 192.168.4.10 to 192.168.4.15 includes 192.168.4.11, the address of x":          records(record("192.168.4.11", "x")),
		"192.168.4.1/27 is not an IPv4 network":                                              spread(func(r *Range) { r.Network = netip.MustParsePrefix("192.168.4.1/27") }),
		"fd00::/64 is not an IPv4 network":                                                   spread(func(r *Range) { r.Network = netip.MustParsePrefix("fd00::/64") }),
		"192.168.4.0/31 is not an IPv4 network":                                              spread(func(r *Range) { r.Network = netip.MustParsePrefix("192.168.4.0/31") }),
		"needs both from and to, or neither":                                                 spread(func(r *Range) { r.To = netip.Addr{} }),
		"from 192.168.4.10 to 192.168.4.9 is not a range":                                    spread(func(r *Range) { r.To = addr("192.168.4.9") }),
		"from 192.168.4.10 to 192.168.4.40 is not a range":                                   spread(func(r *Range) { r.To = addr("192.168.4.40") }),
		"from 192.168.4.10 to 192.168.4.31 is not a range":                                   spread(func(r *Range) { r.To = addr("192.168.4.31") }),
		"from 192.168.4.0 to 192.168.4.15 is not a range":                                    spread(func(r *Range) { r.From = addr("192.168.4.0") }),
		"invalid lease time 1m0s":                                                            spread(func(r *Range) { r.Lease = time.Minute }),
		"invalid lease time 2m0.5s":                                                          spread(func(r *Range) { r.Lease = 2*time.Minute + time.Second/2 }),
		"the router 192.168.5.1 must be in 192.168.4.0/27":                                   spread(func(r *Range) { r.Router = addr("192.168.5.1") }),
		"the router 192.168.4.12 must be in 192.168.4.0/27, and outside the DHCP range":      spread(func(r *Range) { r.Router = addr("192.168.4.12") }),
		"name server fd00::1 is not an IPv4 address":                                         spread(func(r *Range) { r.NameServers = []netip.Addr{addr("fd00::1")} }),
		"includes 192.168.4.13, the address of a name server":                                spread(func(r *Range) { r.NameServers = []netip.Addr{addr("192.168.4.13")} }),
		"the networks 192.168.4.0/27 and 192.168.4.0/24 of two ranges overlap":               with(func(s *Server) { s.Ranges[1].Network = netip.MustParsePrefix("192.168.4.0/24") }),
		`"08-00-27-00-41-99" is not a MAC`:                                                   lease("08-00-27-00-41-99", "192.168.4.2", "a"),
		"the MAC address 08:00:27:00:41:15 is assigned to both 192.168.4.12 and 192.168.4.2": lease("08:00:27:00:41:15", "192.168.4.2", "a"),
		"the address 192.168.4.12 is assigned to both known.kube.demo and a.kube.demo":       lease(mac, "192.168.4.12", "a"),
		"the name known.kube.demo, IPv4 is assigned to both 192.168.4.12 and 192.168.4.2":    lease(mac, "192.168.4.2", "known"),
		`"a.b" must be a single DNS label`:                                                   lease(mac, "192.168.4.2", "a.b"),
		"192.168.6.2 of a.kube.demo is not a host address in":                                lease(mac, "192.168.6.2", "a"),
		"192.168.4.31 of a.kube.demo is not a host address in":                               lease(mac, "192.168.4.31", "a"),
	} {
		if err := server.check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// A machine with a record may also be given its address.
func TestRecordAndLease(t *testing.T) {
	s := configurations()["all"]
	s.Records = append(s.Records, record("192.168.4.2", "a"))
	s.Leases = append(s.Leases, Lease{"08:00:27:00:41:99", addr("192.168.4.2"), "a"})
	if err := s.check(); err != nil {
		t.Error(err)
	}
}
