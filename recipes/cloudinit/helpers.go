package cloudinit

import (
	"fmt"
	"net/netip"
	"strings"
)

// Name is an /etc/hosts entry; the first name is the canonical one.
type Name struct {
	Address netip.Addr
	Names   []string
}

// HostsFile returns /etc/hosts with localhost and these names. Use
// [HostsUnmanaged] to keep cloud-init from changing it.
func HostsFile(names ...Name) File {
	var b strings.Builder
	b.WriteString("127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n")
	for _, n := range names {
		fmt.Fprintf(&b, "%s %s\n", n.Address, strings.Join(n.Names, " "))
	}
	return File{Path: "/etc/hosts", Content: b.String()}
}

// caFile holds the public key of the SSH CA.
const caFile = "/etc/ssh/ca.pub"

// TrustedUserCA returns the files that make sshd accept user certificates
// signed by the CA with this public key. It uses the same drop-in file as
// recipes/sshca, and does not change sshd_config.
func TrustedUserCA(key string) []File {
	return []File{
		{Path: caFile, Content: strings.TrimSpace(key) + "\n"},
		{Path: "/etc/ssh/sshd_config.d/50-hrun-ca.conf", Content: "# Written by hrun; changes are lost.\nTrustedUserCAKeys " + caFile + "\n"},
	}
}
