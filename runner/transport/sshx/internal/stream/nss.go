package stream

import (
	"context"
	"errors"
	"net"
	"os/exec"
	"slices"
	"strings"
)

// ThroughNSS returns a dial that also finds names that only the control node's
// own resolver knows, such as those of mDNS, systemd-machined or libvirt. hrun is
// built without cgo, and Go then reads only /etc/hosts and asks DNS, whereas ssh
// uses every source in nsswitch.conf(5).
func ThroughNSS(dial DialFunc) DialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		var unknown *net.DNSError
		if !errors.As(err, &unknown) {
			return conn, err
		}
		host, port, _ := net.SplitHostPort(address) // dial has accepted it
		for _, found := range lookUpNSS(ctx, host) {
			if conn, err = dial(ctx, network, net.JoinHostPort(found, port)); err == nil {
				return conn, nil
			}
		}
		return nil, err
	}
}

// lookUpNSS returns the addresses that getent(1) finds, or none if that program
// is not installed.
func lookUpNSS(ctx context.Context, host string) []string {
	if strings.HasPrefix(host, "-") {
		return nil // it would be an option
	}
	out, _ := exec.CommandContext(ctx, "getent", "ahosts", host).Output()
	var addresses []string
	for line := range strings.Lines(string(out)) {
		if fields := strings.Fields(line); len(fields) > 0 && !slices.Contains(addresses, fields[0]) {
			addresses = append(addresses, fields[0])
		}
	}
	return addresses
}
