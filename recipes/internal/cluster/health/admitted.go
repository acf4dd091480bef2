package health

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// admitted checks that a client's connections would arrive on the nodes that do not hold
// a VIP. It sends them to each node's own address in the VIP's network. Nothing need
// listen there: a reset shows that no firewall is in the way.
type admitted struct {
	VIP   netip.Addr
	Ports []uint16
	Doors []door
}

// door is a node's address in the network of a VIP.
type door struct {
	Node    string
	Address netip.Addr
	Holds   bool // the node has the VIP
}

var _ tasks.Sampler = admitted{}

// of returns the check for those of the nodes that answer; other checks report the rest.
func (a admitted) of(nodes []inventory.Host) recipes.Deferred {
	build := func(answers []recipes.Answer) (recipes.Resolved, error) {
		made := a
		made.Doors = doors(a.VIP, answers)
		return recipes.Resolved{Task: made}, nil
	}
	return recipes.Deferred{Name: a.String(), From: nodes, Source: "ip -o addr show", Make: build}
}

func doors(vip netip.Addr, answers []recipes.Answer) (all []door) {
	for _, answer := range answers {
		d := door{Node: answer.Host}
		for line := range strings.Lines(answer.Printed) {
			fields := append(strings.Fields(line), "", "", "", "")
			prefix, err := netip.ParsePrefix(fields[3])
			switch {
			case err != nil:
			case prefix.Addr() == vip:
				d.Holds = true
			case prefix.Contains(vip) && !d.Address.IsValid() && !vip.IsLinkLocalUnicast():
				d.Address = prefix.Addr()
			}
		}
		if d.Address.IsValid() {
			all = append(all, d)
		}
	}
	return all
}

func (a admitted) String() string { return "passive nodes admit clients of " + a.VIP.String() }

// knock prints "ADDRESS PORT" for each such argument, and why if the connection does not
// arrive. A firewall's ICMP error is a refusal too, but Linux 5.8 and later also queue it.
const knock = `for (@ARGV) {
	next if fork // die "fork: $!\n";
	my ($target, $address, $port) = ($_, split);
	my (undef, $to) = getaddrinfo $address, $port, {socktype => SOCK_STREAM, flags => AI_NUMERICHOST};
	socket my $socket, $to->{family}, SOCK_STREAM, 0 or print("$target \l$!\n"), exit;
	my $queues = $^O eq "linux" && setsockopt $socket, $address =~ /:/ ? 41 : 0, $address =~ /:/ ? 25 : 11, 1; # IP_RECVERR
	$SIG{ALRM} = sub { print "$target timed out\n"; exit };
	alarm 5;
	my $why = connect($socket, $to->{addr}) ? "" : !$!{ECONNREFUSED} ? "\l$!"
		: $queues && defined recv($socket, my $error, 1, 0x2040) ? "rejected" : ""; # MSG_ERRQUEUE | MSG_DONTWAIT
	alarm 0;
	print "$target $why\n";
	exit;
}
1 while wait > 0;`

// mostPorts bounds the processes for a frontend with a range of ports.
const mostPorts = 32

// Probe uses bash if there is no perl, and prints nothing if there is neither.
func (a admitted) Probe() sh.Script {
	var targets []string
	for _, d := range a.Doors {
		for _, port := range a.Ports[:min(len(a.Ports), mostPorts)] {
			targets = append(targets, d.Address.String()+" "+strconv.Itoa(int(port)))
		}
	}
	return sh.Cmd("set", append([]string{"--"}, targets...)...) + `
export LC_ALL=C
if command -v perl >/dev/null; then
	said=$(` + sh.Cmd("perl", "-MSocket=:addrinfo,SOCK_STREAM", "-e", knock) + ` "$@") || exit
	printf %s "$said" | sort
	exit
fi
command -v bash >/dev/null || exit 0
for target; do
	{
		said=$(timeout 5 bash -c 'exec 3<>"/dev/tcp/${0% *}/${0#* }"' "$target" 2>&1)
		case $?,$said in 0,* | *refused) said= ;; 124,*) said='timed out' ;; esac
		echo "$target ${said##*: }"
	} &
done | sort`
}

// Plan blames a node only for a port at which another node is reached, since a network
// may let clients through to the VIP alone.
func (a admitted) Plan(got string) (c tasks.Change, err error) {
	why, arrives := map[string]string{}, map[string]bool{}
	for line := range strings.Lines(got) {
		fields := strings.Fields(line)
		if len(fields) < 2 {
			return c, fmt.Errorf("the probe printed %q, want an address and a port", line)
		}
		why[fields[0]+" "+fields[1]] = strings.Join(fields[2:], " ")
		arrives[fields[1]] = arrives[fields[1]] || len(fields) == 2
	}
	var faults Faults
	var reached []string
	for _, d := range slices.DeleteFunc(slices.Clone(a.Doors), func(d door) bool { return d.Holds }) {
		var closed []string
		for _, number := range a.Ports {
			port := strconv.Itoa(int(number))
			if reason := why[d.Address.String()+" "+port]; reason != "" && arrives[port] {
				closed = append(closed, "port "+port+": "+reason)
			} else if arrives[port] && !slices.Contains(reached, d.Node) {
				reached = append(reached, d.Node)
			}
		}
		if len(closed) > 0 {
			faults.Add(fmt.Sprintf("clients could not connect after a failover to %s: at %v, %s", d.Node, d.Address, strings.Join(closed, ", ")),
				"admit the clients in the firewall of "+d.Node+", and in any in front of it")
		}
	}
	c.Found = strings.Join(reached, ", ")
	if c.Found == "" && len(faults) == 0 {
		c.Found = "not checked: this host reaches no passive node at an address in the VIP's network"
	}
	return c, faults.Err()
}

// Sample simulates nodes without an address in the VIP's network.
func (admitted) Sample() (before, after string) { return "", "" }
