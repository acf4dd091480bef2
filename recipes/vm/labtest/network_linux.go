package labtest

import (
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"

	"golang.org/x/sys/unix"

	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
)

// Addresses returns a container's addresses. It reads them from outside, so it
// works during a partition.
func (l *Lab) Addresses(machine string) (all []netip.Prefix, err error) {
	var addresses []net.Addr
	err = l.within(machine, func() error {
		addresses, err = net.InterfaceAddrs()
		return err
	})
	for _, a := range addresses {
		if p, err := netip.ParsePrefix(a.String()); err == nil {
			all = append(all, p)
		}
	}
	return all, err
}

// within runs do in a container's network namespace. Goroutines that it starts
// run outside.
func (l *Lab) within(machine string, do func() error) error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // for good: Go ends the thread with the goroutine
		done <- func() error {
			network, err := os.Open(filepath.Join("/run/netns", hypervisor.Namespace(l.Name, machine)))
			if err != nil {
				return err
			}
			defer network.Close()
			if err := unix.Setns(int(network.Fd()), unix.CLONE_NEWNET); err != nil {
				return os.NewSyscallError("setns", err)
			}
			return do()
		}()
	}()
	return <-done
}
