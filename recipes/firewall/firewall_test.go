package firewall

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/internal/segmenttest"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/nftables"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// example is a node at .1 with a peer at .2, an admin at .4 and a client at .5.
func example() Node {
	return Node{
		Parameters: Parameters{
			Enabled: new(true),
			Admins:  []netip.Prefix{netip.MustParsePrefix("192.0.2.4/32"), netip.MustParsePrefix("2001:db8::1/64")},
			Clients: []netip.Prefix{netip.MustParsePrefix("192.0.2.5/32")},
			Accept:  []string{"ip saddr 192.0.2.5 tcp dport 9100"},
		},
		Nodes: []inventory.Host{{Address: netip.MustParsePrefix("192.0.2.1/30")}},
		Peers: "udp dport 5405",
	}
}

// inside opens a socket in the network namespace of a node.
func inside[T any](n *segmenttest.Node, open func() (T, error)) (socket T, err error) {
	ns, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", n.PID))
	if err != nil {
		return socket, err
	}
	defer ns.Close()
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // never unlocked, so that no other goroutine gets the thread
		if err = unix.Setns(int(ns.Fd()), unix.CLONE_NEWNET); err == nil {
			socket, err = open()
		}
	}()
	<-done
	return socket, err
}

// reachable returns the ports of 192.0.2.1 that packets from the source arrive at.
// Nothing listens there, so the kernel refuses those.
func reachable(t *testing.T, outside *segmenttest.Node, source string) string {
	t.Helper()
	outside.Run("ip route replace 192.0.2.1 dev eno1 src " + source)
	var open []string
	for _, service := range []string{"22/tcp", "6443/tcp", "32700/tcp", "9100/tcp", "5405/udp"} {
		port, network, _ := strings.Cut(service, "/")
		conn, err := inside(outside, func() (net.Conn, error) { return net.DialTimeout(network, "192.0.2.1:"+port, time.Minute) })
		if err == nil {
			err = errors.Join(send(conn, conn), conn.Close())
		}
		if errors.Is(err, syscall.ECONNREFUSED) {
			open = append(open, port)
		} else if !errors.Is(err, syscall.EHOSTUNREACH) {
			t.Fatalf("%s from %s: %v", service, source, err)
		}
	}
	return strings.Join(open, " ")
}

// send writes a byte to one connection and reads a byte from the other.
func send(from, to net.Conn) error {
	if _, err := from.Write([]byte{0}); err != nil {
		return err
	}
	_ = to.SetReadDeadline(time.Now().Add(time.Minute))
	_, err := to.Read([]byte{0})
	return err
}

// connect returns both ends of a new TCP connection.
func connect(t *testing.T, from, to *segmenttest.Node, address string) (client, server net.Conn) {
	t.Helper()
	listener, err := inside(to, func() (net.Listener, error) { return net.Listen("tcp", address) })
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	if client, err = inside(from, func() (net.Conn, error) { return net.DialTimeout("tcp", address, time.Minute) }); err != nil {
		t.Fatal(err)
	}
	if server, err = listener.Accept(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = client.Close(), server.Close() })
	return client, server
}

// load applies the table of the role with the real nft.
func load(t *testing.T, on *segmenttest.Node, n Node) {
	t.Helper()
	role, err := recipestest.Host("node", n)
	if err != nil {
		t.Fatal(err)
	}
	h := on.Host("dash", nil)
	h.Shell.Argv = append([]string{"env", "hrun_state=" + h.Root}, h.Shell.Argv...)
	for _, w := range role.Work {
		if table, ok := w.Task.(nftables.Table); ok {
			_, r := h.Apply(table)
			if left, err := h.Plan(table); r.Err() != nil || err != nil || !left.Empty() {
				t.Fatalf("apply: %v; a second run plans %v, %v", r.Err(), left, err)
			}
		}
	}
}

func TestFirewallFiltersPackets(t *testing.T) {
	testenv.NeedPrograms(t, "/usr/sbin/nft")
	_, nodes := segmenttest.New(t, 2)
	node, outside := nodes[0], nodes[1]
	outside.Run("for i in 4 5 6; do ip address add 192.0.2.$i/24 dev eno1; done")
	node.Run("echo 0 >/proc/sys/net/ipv4/icmp_ratemask; nft add table inet other")
	hrun, sshd := connect(t, outside, node, "192.0.2.1:22")

	n := example()
	load(t, node, n)
	if err := errors.Join(send(hrun, sshd), send(sshd, hrun)); err != nil {
		t.Errorf("the connection of the run: %v", err)
	}
	connect(t, node, outside, "192.0.2.6:5403") // an arbiter in another network
	// Reject what the policy would drop, so that the test waits for no timeout.
	node.Run("nft list chain inet hrun input | grep 'policy drop'; nft add rule inet hrun input reject with icmpx type admin-prohibited")
	for source, want := range map[string]string{"192.0.2.2": "22 6443 32700 5405", "192.0.2.4": "22 32700", "192.0.2.5": "6443 9100", "192.0.2.6": ""} {
		if got := reachable(t, outside, source); got != want {
			t.Errorf("%s reaches %q, want %q", source, got, want)
		}
	}

	n.Enabled = new(false)
	load(t, node, n)
	if got := reachable(t, outside, "192.0.2.6"); got != "22 6443 32700 9100 5405" {
		t.Errorf("without the firewall, only %q are reachable", got)
	}
	if got := node.Run("nft list tables"); got != "table inet other\n" {
		t.Errorf("the tables left are %q", got)
	}
}

func TestFirewallDoesNotLockOut(t *testing.T) {
	task := admitted{SSH: example().sshService(inventory.Host{Connection: inventory.Connection{Port: 2222}})}
	h := taskstest.NewHost(t, "dash", nil)
	for connection, want := range map[string]string{
		"192.0.2.2 50000 192.0.2.1 22":          "<nil>",
		"::ffff:192.0.2.4 50000 192.0.2.1 2222": "<nil>",
		"2001:db8::7 50000 2001:db8::1 22":      "<nil>",
		"127.0.0.1 50000 127.0.0.1 2200":        "<nil>",
		"192.0.2.5 50000 192.0.2.1 22":          "add 192.0.2.5/32 to firewall.admins",
		"192.0.2.2 50000 192.0.2.1 2200":        "port 2200",
		"UNKNOWN 65535 UNKNOWN 65535":           "cannot tell",
	} {
		// As with sudo, only the parent of the shell has the variable.
		r := h.Run(sh.Cmd("env", "SSH_CONNECTION="+connection, "sh", "-c", `env -u SSH_CONNECTION sh -c "$0"; exit`, string(task.Probe())))
		if _, err := task.Plan(r.Stdout); r.Err() != nil || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: probe: %v; error is %v, want %s", connection, r.Err(), err, want)
		}
	}
	for _, task.Local = range []bool{false, true} {
		if _, err := task.Plan(" \n"); (err == nil) != task.Local {
			t.Errorf("no connection, local %t: %v", task.Local, err)
		}
	}
}

func TestInvalidParameters(t *testing.T) {
	for want, change := range map[string]func(*Node){
		"without enabled: true":    func(n *Node) { n.Enabled = nil },
		"there are no nodes":       func(n *Node) { n.Nodes = nil },
		"a network is empty":       func(n *Node) { n.Admins = []netip.Prefix{{}} },
		`"" is not a single match`: func(n *Node) { n.Accept = []string{""} },
		`;" is not a single match`: func(n *Node) { n.Accept = []string{"tcp dport 80;"} },
	} {
		n := example()
		change(&n)
		if _, err := recipestest.Host("node", n); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error is %v, want %s", err, want)
		}
	}
}

// keepalived sends from the first address of its interface, which may be outside
// the network of hrun_address. Dropping that would cause split-brain.
func TestFirewallAcceptsVRRPFromAnotherAddressOfAPeer(t *testing.T) {
	testenv.NeedPrograms(t, "/usr/sbin/nft")
	_, nodes := segmenttest.New(t, 2)
	node, peer := nodes[0], nodes[1]
	node.Run("ip address add 224.0.0.18/32 dev eno1 autojoin")
	peer.Run("ip address add 192.0.2.6/24 dev eno1")
	n := example()
	n.Peers = "meta l4proto 112"
	load(t, node, n)
	listener, err := inside(node, func() (*net.IPConn, error) { return net.ListenIP("ip4:112", nil) })
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	sender, err := inside(peer, func() (*net.IPConn, error) {
		return net.DialIP("ip4:112", &net.IPAddr{IP: net.IPv4(192, 0, 2, 6)}, &net.IPAddr{IP: net.IPv4(224, 0, 0, 18)})
	})
	if err != nil {
		t.Fatal(err)
	}
	defer sender.Close()
	if err := send(sender, listener); err != nil {
		t.Errorf("the advertisement did not arrive: %v", err)
	}
}
