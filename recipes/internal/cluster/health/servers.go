package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/backends"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Servers checks that the local haproxy considers its backend servers up. It is
// read-only. If haproxy is not running, it connects to the servers itself. It needs
// only the perl of Debian's base system.
//
// A TCP check passes even if a Kubernetes API server cannot answer. So if curl is
// installed, such servers on port 6443 are also asked for /readyz.
type Servers struct {
	Socket  string // of haproxy's runtime API
	Backend string

	// Required is how many must be up: "all", "any" or "none"; default "all".
	// What is down is named in any case.
	Required string

	Nameservers string // that haproxy asks for the servers' names, for people

	Reach backends.Servers // to connect to where no haproxy runs
}

var (
	_ tasks.Task    = Servers{}
	_ tasks.Sampler = Servers{}
)

// ServersOf returns a check for each backend of the proxy that has servers.
func ServersOf(p haproxy.Proxy, required string) (checks []tasks.Task) {
	socket, all := p.WithDefaults().Socket, backends.Of(p)
	for _, name := range p.BackendNames() {
		checks = append(checks, Servers{Socket: socket, Backend: name, Required: required, Nameservers: p.Asks(), Reach: all.In(name)})
	}
	return checks
}

// Validate rejects an unknown value of Required.
func (s Servers) Validate() error {
	if required := []string{"", "all", "any", "none"}; !slices.Contains(required, s.Required) {
		return fmt.Errorf("%q servers are required, want one of %q", s.Required, required[1:])
	}
	return nil
}

func (s Servers) String() string { return "servers of " + s.Backend }

// Probe prints "away" if no haproxy listens, and then the results of Reach. Otherwise it
// prints "here" and each server's name, state and last check result, separated by tabs, and then the
// input of [Servers.overrides]. A haproxy in a container is ignored. See "show stat" in haproxy's management guide.
func (s Servers) Probe() sh.Script {
	stat := sh.Cmd("timeout", "10", "perl", "-MIO::Socket::UNIX", "-e", ask, s.Socket, s.Backend)
	if len(s.Reach) == 0 {
		return stat
	}
	return "said=$(" + stat + `) || exit
printf '%s\n' "$said"
[ "$said" = away ] || exit 0
survey=$(` + s.Reach.Survey() + `) || exit
printf '%s\n' "$survey" | sort -n`
}

const ask = `my ($path, $backend) = @ARGV;
$SIG{ALRM} = sub { die "haproxy does not answer at $path: it hangs, and so do its clients\n" };
alarm 5;
my $haproxy = IO::Socket::UNIX->new(Peer => $path);
if (!$haproxy) {
	die "$path: $!\n" unless $!{ENOENT} || $!{ECONNREFUSED};
	my $why = $!;
	for (glob "/proc/[0-9]*") {
		next if (readlink("$_/ns/pid") // "") ne readlink "/proc/self/ns/pid";
		open my $comm, "<", "$_/comm" or next;
		next if (<$comm> // "") ne "haproxy\n";
		open my $cmdline, "<", "$_/cmdline" or next;
		my $command = (<$cmdline> // "") =~ tr/\0/ /r;
		open $comm, "<", "$_/comm" or next;
		next if (<$comm> // "") ne "haproxy\n";
		die "haproxy runs, but its runtime API does not answer at $path: $why; if a second haproxy has replaced that socket, only a restart restores it\n" if $command && $command !~ m{` + namesakes + `};
	}
	print "away\n";
	exit;
}
print $haproxy "show stat\n";
my (@fields, @servers);
while (<$haproxy>) {
	chomp;
	if (s/^# //) { @fields = split /,/; next }
	my %is;
	@is{@fields} = split /,/, $_, -1;
	next if $is{pxname} ne $backend || $is{svname} =~ /^(FRONT|BACK)END$/;
	s/^\* // for $is{check_status};
	tr/"\t//d for $is{last_chk};
	push @servers, \%is;
}
die "haproxy does not tell of its servers\n" unless @fields;
$haproxy = IO::Socket::UNIX->new(Peer => $path) or die "$path: $!\n";
print $haproxy "show servers state $backend\n";
my @states = map [split], grep /^\d+ /, <$haproxy>;
alarm 0;
for (grep { $_->{status} =~ /^UP/ && $_->{check_status} =~ /^L[46]OK/ && $_->{addr} =~ /:6443$/ } @servers) {
	open $_->{readyz}, "-|", qw(curl -gks -m 4 --noproxy *), "https://$_->{addr}/readyz";
}
print "here\n";
for my $server (@servers) {
	my $answer = $server->{readyz} ? join "", readline $server->{readyz} : "";
	@$server{"status", "check_status", "last_chk"} = ("` + unready + `", "/readyz fails:", join ", ", $answer =~ /^\[-\]([\w\/-]+)/mg)
		if $answer =~ /^readyz check failed/m;
	print join("\t", @$server{"svname", "status", "check_status", "last_chk"}), "\n";
}
print "` + settingsHeading + `" if @states;
# An agent check may set the weight and the state.
print "@$_[3, 4, 18, 8] ", $_->[14] & 2 ? "$_->[8] 0" : "@$_[7, 6]", "\n" for @states;`

// server is one line of the probe's output.
type server struct{ name, state, check, said string }

func (s server) up() bool {
	return strings.HasPrefix(s.state, "UP") && s.state != unready || s.state == "no check"
}

// parseServers reads the probe's lines. A fallback is not a separate server, but
// stands in for one whose name does not resolve; those names are in replaced.
func parseServers(list string) (servers []server, replaced []string, err error) {
	for line := range strings.Lines(list) {
		f := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		if len(f) != 4 {
			return nil, nil, fmt.Errorf("the probe printed %q, want a server, its state and its check", line)
		}
		i := slices.IndexFunc(servers, func(s server) bool { return s.name+haproxy.FallbackSuffix == f[0] })
		if i < 0 {
			servers = append(servers, server{f[0], f[1], f[2], f[3]})
		} else if servers[i].state == unresolved && f[1] != unresolved {
			servers[i] = server{servers[i].name, f[1], f[2], f[3]}
			replaced = append(replaced, servers[i].name)
		}
	}
	return servers, replaced, nil
}

// Plan finds the servers' states, or returns [Faults].
func (s Servers) Plan(got string) (c tasks.Change, err error) {
	if err := s.Validate(); err != nil {
		return c, err
	}
	where, list, _ := strings.Cut(got, "\n")
	switch where {
	case "away":
		return s.standby(list)
	case "here":
	default:
		return c, fmt.Errorf("the probe printed %q, want away or here", got)
	}
	list, settings, _ := strings.Cut(list, settingsHeading)
	servers, replaced, err := parseServers(list)
	if err != nil {
		return c, err
	}
	if len(replaced) > 0 {
		c.Warning = warning.NameResolution.Labelf("these servers keep the address that they had at startup: %s; %s", strings.Join(replaced, ", "), s.resolverHint())
	}
	overrides := s.overrides(settings)
	if len(overrides) > 0 {
		c.Warning = warning.Join(c.Warning, warning.RuntimeChange.Labelf("these servers of %s differ from haproxy's configuration: %s. %s", s.Backend, strings.Join(overrides, ", "), s.runtimeHint()))
	}
	var down views
	all, up := len(servers), 0
	for _, server := range servers {
		if server.up() {
			up++
		} else {
			down.add(server.state+because(server.state, server.check, server.said), server.name)
		}
	}
	if all == 0 {
		return c, Faults{{"haproxy has no servers in " + s.Backend, "apply the recipe again to restore its configuration"}}
	}
	var states []string
	for _, d := range down {
		states = append(states, strings.Join(d.by, ", ")+" "+d.what)
	}
	c.Found = fmt.Sprintf("%d of %d up", up, all)
	faults := s.judge(up, all, strings.Join(states, "; "))
	if len(down) > 0 && len(faults) == 0 {
		c.Found += ": " + strings.Join(states, "; ")
	}
	if len(overrides) > 0 && len(faults) > 0 { // a failed task shows no warning
		c.Found += "; " + strings.Join(overrides, ", ")
	}
	return c, faults.Err()
}

// unresolved is the state of a server whose name does not resolve.
const unresolved = "MAINT (resolution)"

// unready is the state of an API server that passes haproxy's check but fails its own.
const unready = "UP but not ready"

func (s Servers) resolverHint() string {
	return fmt.Sprintf("haproxy resolves their names with %s: add the names there, or set proxy.nameservers", cmp.Or(s.Nameservers, "its name servers"))
}

// because explains why a server is down, if that is known.
func because(state, check, said string) string {
	if state == unresolved {
		return ": its name does not resolve"
	}
	if why := strings.Trim(check+" "+said, " "); why != "" {
		return ": " + why
	}
	return ""
}

func (s Servers) judge(up, all int, states string) (faults Faults) {
	see := "check that the servers are up and reachable from this node"
	if strings.Contains(states, " MAINT") || strings.Contains(states, " DRAIN") {
		see = "a server in MAINT or DRAIN was taken out of service. " + s.runtimeHint()
	}
	if strings.Contains(states, unresolved) {
		see = s.resolverHint()
	}
	if strings.Contains(states, unready) {
		see = "haproxy still sends clients to servers that are not ready: set proxy.check to {path: /readyz, tls: true, disconnect: true}"
	}
	switch required := cmp.Or(s.Required, "all"); {
	case up == all || required == "none":
	case up == 0:
		faults.Add("no server is up, so the service is down: "+states, see)
	case required == "all" || strings.Contains(states, unready): // that one fails its share of the requests
		faults.Add(fmt.Sprintf("%d of %d servers are not up: %s", all-up, all, states), see)
	}
	return faults
}

// Sample simulates a host without a running haproxy, which reaches all servers.
func (s Servers) Sample() (before, after string) {
	printed := "away\n"
	for i := range s.Reach {
		printed += fmt.Sprintln(i)
	}
	return printed, printed
}
