// Package dnsmasq provides a role that serves DNS and DHCP with dnsmasq(8).
package dnsmasq

import (
	"net/netip"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/file/verify"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Server serves DNS and, if it has Ranges, DHCP. It does not change the host's
// resolv.conf(5). It listens only on Interfaces, so another program can use
// port 53 elsewhere.
//
// If dnsmasq would not start with the configuration, for example because another
// file sets bind-interfaces, the task fails, and the old file and the running
// server are unchanged; see [verify.Dnsmasq].
type Server struct {
	Interfaces []string // interfaces to listen on, e.g. enp0s3.41; they need not exist yet
	Domain     string   // domain for names without a dot, e.g. kube.demo; empty means none

	Records []Record
	Hosts   bool // also serve the entries of the host's /etc/hosts

	// Upstream lists the name servers to forward other queries to. If it is empty,
	// such queries are refused. Names in Domain, names without a dot and reverse
	// lookups of private addresses are never forwarded.
	Upstream []netip.Addr

	Ranges []Range // each must be in the network of an interface; empty disables DHCP
	Leases []Lease // static leases

	// Authoritative declares this the only DHCP server in its networks: a client
	// that requests an address from another network is refused at once, and asks
	// for a new one.
	Authoritative bool
}

// Record maps names to an address. A name without a dot resolves both with and
// without the Domain.
type Record struct {
	Address netip.Addr
	Names   []string // reverse lookups return the first
}

// Range is the DHCP address pool of one IPv4 network.
type Range struct {
	Network  netip.Prefix // e.g. 192.168.4.0/27
	From, To netip.Addr   // first and last address; if both are zero, only static leases are served

	Lease  time.Duration // lease time in whole seconds, from 2m (dnsmasq's minimum) to 4294967294s; 0 means 12h
	Router netip.Addr    // default gateway to announce; the zero Addr means none

	NameServers []netip.Addr // name servers to announce; empty means this server
}

// Lease is a static DHCP lease.
type Lease struct {
	MAC     string     // e.g. 08:00:27:00:41:15
	Address netip.Addr // in the network of a range, inside or outside its pool
	Name    string     // a single DNS label that resolves once the lease is active; empty uses the client's name
}

// Restart is the name of the handler that makes dnsmasq read its configuration.
const Restart = "restart dnsmasq"

const (
	directory = "/etc/dnsmasq.d"
	path      = directory + "/hrun.conf"
	overrides = "/etc/systemd/system/dnsmasq.service.d"
)

// override disables the hooks of Debian's unit, which would make this server
// the host's own resolver if resolvconf(8) is installed.
const override = `# Written by hrun; changes are lost.
[Service]
ExecStartPost=
ExecStartPost=-` + rescan + `
ExecStop=
`

// rescan makes dnsmasq list the addresses again once it has started. It drops the
// kernel's notice of an address that is added while it first lists them, as can
// happen at boot, and would never listen there. This changes no address, but the
// kernel sends a notice for it.
const rescan = "ip address change 127.0.0.1/8 dev lo"

// On writes the configuration before it installs the package, which would
// otherwise start a server on all interfaces.
func (s Server) On(h *recipes.Host) error {
	if err := s.check(); err != nil {
		return err
	}
	restart := h.Handler(Restart, systemd.Restart("dnsmasq"))
	h.Do(file.Directory{Path: directory, Mode: 0o755, Owner: "root:root"})
	h.DoThen(file.Content{
		Path: path, Body: s.configuration(), Mode: 0o644, Owner: "root:root", Verify: verify.Dnsmasq(path),
	}, restart)
	h.Do(file.Directory{Path: overrides, Mode: 0o755, Owner: "root:root"})
	// Whatever restarts the server must know that it will start again.
	installed := sh.Cmd("sh", "-c", "[ ! -e "+path+" ] || "+string(verify.Dnsmasq(path))+" "+path, "verify")
	h.DoThen(file.Content{Path: overrides + "/hrun.conf", Body: override, Mode: 0o644, Owner: "root:root", Verify: installed}, restart)
	h.Do(packages.Set{Names: []string{"dnsmasq"}}, systemd.Running("dnsmasq"))
	return nil
}
