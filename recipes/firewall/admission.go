package firewall

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/sshconnection"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// admitted expects the firewall to accept the SSH connection of this run. Only
// the host knows where that comes from, after bastions and NAT.
type admitted struct {
	SSH   service
	Local bool // the run needs no connection
}

var (
	_ tasks.Task    = admitted{}
	_ tasks.Sampler = admitted{}
)

func (admitted) String() string { return "the firewall lets hrun in" }

// Probe prints the client's address and sshd's port, if there is a connection.
func (admitted) Probe() sh.Script { return sshconnection.Find + `echo "${1-} ${4-}"` }

// Plan has no steps. It fails if the connection would be dropped, or is unknown.
func (a admitted) Plan(got string) (c tasks.Change, err error) {
	address, port, found := strings.Cut(strings.TrimSpace(got), " ")
	client, err := netip.ParseAddr(address)
	client = client.WithZone("").Unmap()
	switch {
	case !found && a.Local, client.IsLoopback():
		return c, nil
	case !found || err != nil:
		return c, errors.New("cannot tell whether the firewall would lock hrun out: the host has no valid SSH_CONNECTION")
	case !slices.Contains(a.SSH.Ports, port):
		return c, fmt.Errorf("the firewall would lock hrun out: sshd answers on port %s, which is neither 22 nor ansible_port", port)
	case !slices.ContainsFunc(a.SSH.From, func(n netip.Prefix) bool { return n.Contains(client) }):
		return c, fmt.Errorf("the firewall would lock hrun out: this run comes from %s; add %s to firewall.admins", client, netip.PrefixFrom(client, client.BitLen()))
	}
	return c, nil
}

// Sample is a connection that every firewall accepts.
func (admitted) Sample() (before, after string) { return "127.0.0.1 22\n", "127.0.0.1 22\n" }
