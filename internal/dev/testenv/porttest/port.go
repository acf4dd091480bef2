// Package porttest gives a test TCP ports that no other test, in any process, can take.
package porttest

import (
	"net"
	"strconv"
	"syscall"
	"testing"
)

// Reserve returns a port that belongs to the test until it ends, on all IPv4 addresses. The
// port refuses connections unless the test runs a server on it. That server must set
// SO_REUSEADDR, as those of Go, sshd and haproxy do.
//
// A socket stays bound to the port without listening. So the kernel never chooses the port for
// another socket, and still allows a server to ask for it by number.
func Reserve(t testing.TB) int {
	t.Helper()
	syscall.ForkLock.RLock() // macOS has no SOCK_CLOEXEC
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err == nil {
		syscall.CloseOnExec(socket)
	}
	syscall.ForkLock.RUnlock()
	must(t, err)
	t.Cleanup(func() { _ = syscall.Close(socket) })
	must(t, syscall.Bind(socket, &syscall.SockaddrInet4{}))
	must(t, syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1))
	bound, err := syscall.Getsockname(socket)
	must(t, err)
	return bound.(*syscall.SockaddrInet4).Port
}

// Address reserves a port, and returns it as 127.0.0.1:PORT.
func Address(t testing.TB) string {
	t.Helper()
	return "127.0.0.1:" + strconv.Itoa(Reserve(t))
}

// Listen returns a listener whose port stays reserved after the test has closed it.
func Listen(t testing.TB) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", Address(t))
	must(t, err)
	t.Cleanup(func() { _ = l.Close() })
	return l
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("reserving a port: %v", err)
	}
}
