// Package accessfile knows the files that can keep everyone out of a host, but only once a service has loaded
// them. A new login alone does not test a change of these.
package accessfile

import (
	"slices"
	"strings"
)

// Service is what loads a file, in words.
type Service string

// The services.
const (
	SSHD     Service = "sshd"
	Firewall Service = "the firewall"
	Network  Service = "the network"
)

// prefixes are matched against a path with a final slash.
func (s Service) prefixes() []string {
	switch s {
	case SSHD:
		return strings.Fields(`/etc/ssh/sshd_config /etc/ssh/ssh_host_ /etc/default/ssh/ /etc/sysconfig/sshd/
			/etc/systemd/system/ssh. /etc/systemd/system/sshd.`)
	case Firewall:
		return strings.Fields(`/etc/ufw/ /etc/default/ufw/ /etc/firewalld/ /etc/nftables /etc/iptables/ /etc/sysconfig/iptables
			/etc/sysconfig/ip6tables /etc/sysconfig/ipset /etc/sysconfig/nftables /etc/sysconfig/firewalld/ /etc/systemd/system/nftables`)
	}
	return strings.Fields(`/etc/network/ /etc/netplan/ /etc/systemd/network/ /etc/NetworkManager/ /etc/sysconfig/network/
		/etc/sysconfig/network-scripts/`)
}

// ServiceOf returns "" for any other path.
func ServiceOf(path string) Service {
	for _, s := range []Service{SSHD, Firewall, Network} {
		if slices.ContainsFunc(s.prefixes(), func(prefix string) bool { return strings.HasPrefix(path+"/", prefix) }) {
			return s
		}
	}
	return ""
}

// Patterns returns the patterns of a shell's "case" that match all such paths, with a final slash.
func Patterns() string {
	return strings.Join(slices.Concat(SSHD.prefixes(), Firewall.prefixes(), Network.prefixes()), "* | ") + "*"
}
