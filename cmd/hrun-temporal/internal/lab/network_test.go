//go:build lab

package lab

import (
	"io"
	"net"
	"os"
	"os/exec"
	"runtime"
	"sync/atomic"
	"testing"

	"golang.org/x/sys/unix"
)

const ownNetwork = "/proc/thread-self/ns/net"

// network is a namespace with only a loopback interface. It reaches what is forwarded into it.
type network struct {
	t         *testing.T
	namespace *os.File
	outages   atomic.Int32
}

func newNetwork(t *testing.T) *network {
	n := &network{t: t}
	check(t, onThread(func() (err error) {
		if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
			return err
		}
		n.namespace, err = os.Open(ownNetwork)
		if err != nil {
			return err
		}
		return exec.Command("ip", "link", "set", "lo", "up").Run()
	}))
	t.Cleanup(func() { n.namespace.Close() })
	return n
}

// onThread lets f change the network of its thread. The thread is restored rather than
// ended, which would kill the processes that it has started.
func onThread(f func() error) error {
	runtime.LockOSThread()
	home, err := os.Open(ownNetwork)
	if err != nil {
		return err
	}
	defer home.Close()
	err = f()
	if err := unix.Setns(int(home.Fd()), unix.CLONE_NEWNET); err != nil {
		return err
	}
	runtime.UnlockOSThread()
	return err
}

// inside calls f, whose sockets and processes belong to the network.
func (n *network) inside(f func() error) error {
	return onThread(func() error {
		if err := unix.Setns(int(n.namespace.Fd()), unix.CLONE_NEWNET); err != nil {
			return err
		}
		return f()
	})
}

// forward connects an address in the network to one outside.
func (n *network) forward(address, outside string) {
	var l net.Listener
	check(n.t, n.inside(func() (err error) {
		l, err = net.Listen("tcp", address)
		return err
	}))
	n.t.Cleanup(func() { l.Close() })
	go func() {
		for {
			in, err := l.Accept()
			if err != nil {
				return
			}
			go n.relay(in, outside)
		}
	}()
}

func (n *network) relay(in net.Conn, address string) {
	defer in.Close()
	outages := n.outages.Load()
	out, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer out.Close()
	go func() {
		_, _ = io.Copy(in, out) // either end may be killed
		in.Close()
	}()
	_, _ = io.Copy(out, in)
	if n.outages.Load() > outages {
		<-n.t.Context().Done()
	}
}

// loseCloses keeps the other ends of the current connections from learning that those are
// closed, as when a machine loses power.
func (n *network) loseCloses() { n.outages.Add(1) }
