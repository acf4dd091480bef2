package haproxy

import (
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/go-multierror"
)

// word is what haproxy takes as a name, and as an argument without quotes.
var (
	word     = regexp.MustCompile(`^[A-Za-z0-9_.:-]+$`)
	argument = regexp.MustCompile(`^[A-Za-z0-9_.:+!/=,@*\[\]()-]+$`)
)

// check rejects values that would change the meaning of the file, such as a space
// in a name. haproxy validates the rest on the host.
func (p Proxy) check() error {
	var faults *multierror.Error
	fault := func(format string, args ...any) {
		faults = multierror.Append(faults, fmt.Errorf("haproxy: "+format, args...))
	}
	switch p.ManagedBy {
	case Systemd, Pacemaker, PacemakerUnit:
	default:
		fault("managed by %q, want systemd, %s or %s", p.ManagedBy, Pacemaker, PacemakerUnit)
	}
	for _, f := range []struct{ what, value string }{
		{"frontend", p.Frontend}, {"backend", p.Backend},
		{"stats page user", strings.ReplaceAll(p.Stats.User, ":", " ")},
	} {
		if !word.MatchString(f.value) {
			fault("%s %q: only letters, digits, '_', '-' and '.' are allowed", f.what, f.value)
		}
	}
	for _, f := range []struct{ what, value string }{
		{"ciphers", p.Ciphers}, {"socket", p.Socket}, {"stats page path", p.Stats.Path},
		{"balance", strings.ReplaceAll(p.Balance, " ", "_")}, {"TLS options", strings.ReplaceAll(p.TLSOptions, " ", "_")},
		{"certificate directory", p.CABase}, {"key directory", p.CertificateBase},
		{"init-addr methods", p.InitAddress},
	} {
		if !argument.MatchString(f.value) {
			fault("%s %q contains characters that are special to haproxy", f.what, f.value)
		}
	}
	for _, log := range p.Logs {
		if !argument.MatchString(strings.ReplaceAll(log, " ", "_")) {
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
	if p.Mode != "http" && p.Mode != "tcp" {
		fault("mode %q, want http or tcp", p.Mode)
	}
	if p.MaxConnections < 0 {
		fault("invalid limit of %d connections", p.MaxConnections)
	}
	if p.CheckTimeout != 0 && p.CheckTimeout < time.Millisecond {
		fault("check timeout of %v is less than 1 ms", p.CheckTimeout)
	}
	if path.Dir(p.Socket) != "/run/haproxy" {
		fault("socket %q must be in /run/haproxy, the only directory that is created at each start", p.Socket)
	}
	if err := listens(p.Bind); err != nil {
		fault("bind: %w", err)
	}
	if err := listens(p.Stats.Bind); err != nil {
		fault("stats page bind: %w", err)
	}
	if strings.ContainsAny(p.Stats.Password.Reveal(), "'\n\r\t \x00") {
		fault("the stats page password contains a quote or a space")
	}
	p.checkServers(fault)
	return faults.ErrorOrNil()
}

func (p Proxy) checkServers(fault func(string, ...any)) {
	if len(p.Servers) == 0 {
		fault("there are no servers")
	}
	seen := make(map[string]bool)
	for _, s := range p.Servers {
		if !word.MatchString(s.Name) || seen[s.Name] {
			fault("server %q: a name must be a single word, and unique", s.Name)
		}
		seen[s.Name] = true
		if err := listens(s.Address); err != nil || s.Address[0] == '*' || s.Address[0] == ':' {
			fault("server %s: %q is not HOST:PORT", s.Name, s.Address)
		}
	}
	clear(seen)
	for _, n := range p.Nameservers {
		if !word.MatchString(n.Name) || seen[n.Name] {
			fault("nameserver %q: a name must be a single word, and unique", n.Name)
		}
		seen[n.Name] = true
		if !n.Address.IsValid() || n.Address.Port() == 0 {
			fault("nameserver %s has no address with a port", n.Name)
		}
	}
}

func listens(address string) error {
	i := strings.LastIndexByte(address, ':')
	if i < 0 || !argument.MatchString(address) || strings.ContainsAny(address, "/,@") {
		return fmt.Errorf("%q is not ADDRESS:PORT", address)
	}
	if port, err := strconv.Atoi(address[i+1:]); err != nil || port < 1 || port > 65535 {
		return fmt.Errorf("%q has no port from 1 to 65535", address)
	}
	return nil
}
