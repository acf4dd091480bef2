package labtest

import (
	"context"
	"net"
	"os/exec"

	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
)

// Dialer returns a dial function, as for [net/http.Transport], that connects from the
// network of a container. Addresses must be numeric.
func (l *Lab) Dialer(machine string) func(ctx context.Context, network, address string) (net.Conn, error) {
	return func(ctx context.Context, network, address string) (conn net.Conn, err error) {
		err = l.within(machine, func() (err error) {
			conn, err = new(net.Dialer).DialContext(ctx, network, address)
			return err
		})
		return conn, err
	}
}

// InNetwork returns a command that runs a program of this machine in the network of
// a container.
func (l *Lab) InNetwork(machine, program string, args ...string) *exec.Cmd {
	return exec.Command("nsenter", append([]string{"--net=/run/netns/" + hypervisor.Namespace(l.Name, machine), program}, args...)...)
}
