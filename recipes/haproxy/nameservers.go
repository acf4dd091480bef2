package haproxy

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// answering checks that at least one of haproxy's name servers responds. At
// startup names also resolve through /etc/hosts, so the service would otherwise
// look healthy until they expire.
type answering struct {
	Name     string // to ask for
	Servers  []Nameserver
	Held     string // how long haproxy uses the addresses that it has
	Fallback bool   // the servers have fallbacks; see FallbackSuffix
}

var (
	_ tasks.Task    = answering{}
	_ tasks.Sampler = answering{}
)

// Preflight returns a read-only role that warns if no name server answers the
// host. It does nothing if haproxy resolves no names.
func (p Proxy) Preflight() recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		p := p.WithDefaults()
		if p.check() != nil { // which On says
			return nil
		}
		for _, b := range p.backends() {
			for _, s := range b.Servers {
				if s.hostName() != "" && len(p.Nameservers) > 0 {
					h.Do(answering{Name: s.hostName(), Servers: p.Nameservers, Held: duration(p.Resolver.HoldFailed), Fallback: p.needsFallback(s)})
					return nil
				}
			}
		}
		return nil
	})
}

// Asks returns the name servers' addresses, formatted for a message.
func (p Proxy) Asks() string {
	var all []string
	for _, s := range p.WithDefaults().Nameservers {
		all = append(all, s.Address.String())
	}
	return strings.Join(all, ", ")
}

func (a answering) String() string { return "name servers of haproxy" }

// Probe sends one question to all of them, and once more after a second. It
// prints "answer", "silence", or, without perl, "unknown".
func (a answering) Probe() sh.Script {
	args := []string{"-MSocket=:all", "-e", ask, a.Name}
	for _, s := range a.Servers {
		args = append(args, s.Address.Addr().String(), fmt.Sprint(s.Address.Port()))
	}
	return `if command -v perl >/dev/null; then exec ` + sh.Cmd("perl", args...) + `; else echo unknown; fi`
}

// ask sends a query for an A record (RFC 1035, 4.1).
const ask = `my ($name, @servers) = @ARGV;
my $question = pack("n6", $$ & 65535, 256, 1, 0, 0, 0) . pack("(C/a)*", split /\./, $name) . pack("xnn", 1, 1);
my @asked;
while (my ($address, $port) = splice @servers, 0, 2) {
	my $six = $address =~ /:/;
	socket my $socket, $six ? AF_INET6 : AF_INET, SOCK_DGRAM, 0 or next;
	my $ip = inet_pton $six ? AF_INET6 : AF_INET, $address;
	connect $socket, $six ? pack_sockaddr_in6 $port, $ip : pack_sockaddr_in $port, $ip or next;
	push @asked, $socket;
}
for (1, 2) {
	my ($wanted, $left) = ("", 1);
	for (@asked) { vec($wanted, fileno $_, 1) = 1 if defined send $_, $question, 0 }
	while ($wanted =~ /[^\0]/) {
		(my $ready, my $n) = ($wanted);
		($n, $left) = select $ready, undef, undef, $left;
		last if $n < 1;
		for (@asked) {
			next unless vec $ready, fileno $_, 1;
			if (defined recv $_, my $answer, 512, 0) { print "answer\n"; exit }
			vec($wanted, fileno $_, 1) = 0; # refused
		}
	}
}
print "silence\n";`

// Plan only warns, because the name servers may be managed elsewhere and set up
// later.
func (a answering) Plan(got string) (c tasks.Change, err error) {
	switch got {
	case "answer\n", "unknown\n":
	case "silence\n":
		effect := fmt.Sprintf("haproxy drops servers that are given by name, such as %s, after %s", a.Name, a.Held)
		if a.Fallback {
			effect = fmt.Sprintf("haproxy resolves names such as %s only when it starts or reloads", a.Name)
		}
		c.Warning = warning.NameResolution.Labelf("no name server answers at %s: %s; set proxy.nameservers to use others, or proxy.no_resolvers to use none",
			Proxy{Nameservers: a.Servers}.Asks(), effect)
	default:
		return c, fmt.Errorf("the probe printed %q, want answer or silence", got)
	}
	return c, nil
}

// Sample simulates a responding name server.
func (answering) Sample() (before, after string) { return "answer\n", "answer\n" }
