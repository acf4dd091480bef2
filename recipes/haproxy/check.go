package haproxy

import (
	"fmt"
	"net/netip"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/proxyconf"
)

// word is what haproxy takes as a name, and as an argument without quotes.
var (
	word     = lazyregexp.New(`^[A-Za-z0-9_.:-]+$`)
	argument = lazyregexp.New(`^[A-Za-z0-9_.:+!/=,@*\[\]()-]+$`)
)

// check rejects values that would change the meaning of the file, such as a space
// in a name. haproxy validates the rest on the host.
func (p Proxy) check() error {
	var faults *multierror.Error
	var fault reporter = func(format string, args ...any) {
		faults = multierror.Append(faults, fmt.Errorf("haproxy: "+format, args...))
	}
	switch p.ManagedBy {
	case Systemd, Pacemaker, PacemakerUnit:
	default:
		fault("managed by %q, want systemd, %s or %s", p.ManagedBy, Pacemaker, PacemakerUnit)
	}
	if !word().MatchString(p.Stats.User) || strings.Contains(p.Stats.User, ":") {
		fault("stats page user %q: only letters, digits, '_', '-' and '.' are allowed", p.Stats.User)
	}
	for _, f := range []struct{ what, value string }{
		{"ciphers", p.Ciphers}, {"socket", p.Socket}, {"stats page path", p.Stats.Path},
		{"balance", strings.ReplaceAll(p.Balance, " ", "_")}, {"TLS options", strings.ReplaceAll(p.TLSOptions, " ", "_")},
		{"certificate directory", p.CABase}, {"key directory", p.CertificateBase},
		{"init-addr methods", p.InitAddress},
	} {
		if !argument().MatchString(f.value) {
			fault("%s %q contains characters that are special to haproxy", f.what, f.value)
		}
	}
	for _, log := range p.Logs {
		if !argument().MatchString(strings.ReplaceAll(log, " ", "_")) {
			fault("log target %q contains characters that are special to haproxy", log)
		}
	}
	for _, f := range []struct {
		what  string
		value time.Duration
	}{
		{"client timeout", p.ClientTimeout}, {"server timeout", p.ServerTimeout}, {"connect timeout", p.ConnectTimeout},
		{"socket timeout", p.SocketTimeout}, {"resolver retry interval", p.Resolver.Retry},
		{"hold time for valid answers", p.Resolver.HoldValid}, {"hold time for failed lookups", p.Resolver.HoldFailed},
	} {
		if f.value < time.Millisecond {
			fault("%s of %v is less than 1 ms", f.what, f.value)
		}
	}
	for _, f := range []struct {
		what  string
		value int
	}{{"fall", p.Fall}, {"rise", p.Rise}, {"resolver retries", p.Resolver.Retries}} {
		if f.value < 1 {
			fault("%s of %d, want at least 1", f.what, f.value)
		}
	}
	fault.mode(p.Mode)
	if p.MaxConnections < 0 {
		fault("invalid limit of %d connections", p.MaxConnections)
	}
	fault.optionalDuration("check timeout", p.CheckTimeout)
	fault.optionalDuration("tunnel timeout", max(0, p.TunnelTimeout))
	fault.optionalDuration("hard_stop_after", max(0, p.HardStopAfter))
	if path.Dir(p.Socket) != runDir {
		fault("socket %q must be in /run/haproxy, the only directory that is created at each start", p.Socket)
	}
	if err := listens(p.Stats.Bind); err != nil {
		fault("stats page bind: %w", err)
	}
	if strings.ContainsAny(p.Stats.Password.Reveal(), unquotable) {
		fault("the stats page password contains a quote or a space")
	}
	p.checkCustom(fault)
	p.checkFiles(fault)
	sections := p.sections()
	p.checkSections(sections, fault)
	p.checkListeners(sections, fault)
	return faults.ErrorOrNil()
}

// checkListeners rejects generated sections that share an address. haproxy would
// accept them, and hand each connection to either.
func (p Proxy) checkListeners(sections []proxyconf.Section, fault reporter) {
	if p.Config != "" {
		return
	}
	owners := map[netip.AddrPort]string{}
	for _, l := range listeners(sections) {
		at := netip.AddrPortFrom(l.Address, l.Port)
		if owner, taken := owners[at]; taken && at.IsValid() && owner != l.Frontend {
			fault("%s and %s both listen on %s", owner, l.Frontend, l.Bind)
		}
		owners[at] = l.Frontend
	}
}

func (p Proxy) checkSections(sections []proxyconf.Section, fault reporter) {
	seen := map[string]bool{"stats": !p.NoStats}
	for _, f := range p.frontends() {
		fault.name("frontend", f.Name, seen)
		f.check(p, sections, fault.in("frontend "+f.Name))
	}
	seen = map[string]bool{"stats": !p.NoStats}
	for _, b := range p.backends() {
		fault.name("backend", b.Name, seen)
		b.check(p, fault.in("backend "+b.Name))
	}
	clear(seen)
	for _, n := range p.Nameservers {
		fault.name("nameserver", n.Name, seen)
		if !n.Address.IsValid() || n.Address.Port() == 0 {
			fault("nameserver %s has no address with a port", n.Name)
		}
		if zone := n.Address.Addr().Zone(); zone != "" && !argument().MatchString(zone) {
			fault("nameserver %s: %q is not a valid zone", n.Name, zone)
		}
	}
}

func listens(address string) error {
	i := strings.LastIndexByte(address, ':')
	if i < 0 || !argument().MatchString(address) || strings.ContainsAny(address, "/,@") {
		return fmt.Errorf("%q is not ADDRESS:PORT", address)
	}
	if port, err := strconv.Atoi(address[i+1:]); err != nil || port < 1 || port > 65535 {
		return fmt.Errorf("%q has no port from 1 to 65535", address)
	}
	return nil
}
