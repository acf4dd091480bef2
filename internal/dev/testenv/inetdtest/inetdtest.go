// Package inetdtest runs a server such as "sshd -i" as inetd does, with one process for each connection.
package inetdtest

import (
	"io"
	"net"
	"os/exec"
	"sync"
	"testing"
)

// Serve listens on a free port of the loopback interface until the test ends, and then waits for the
// processes. They write to stderr concurrently; it may be nil.
func Serve(t testing.TB, stderr io.Writer, argv ...string) *net.TCPAddr {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	running.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			cmd := exec.Command(argv[0], argv[1:]...)
			cmd.Stderr = stderr
			err = start(cmd, conn.(*net.TCPConn))
			if err != nil {
				t.Errorf("starting %s: %v", argv[0], err)
				continue
			}
			running.Go(func() { _ = cmd.Wait() }) // its status is that of a login, which may be refused
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		running.Wait()
	})
	return listener.Addr().(*net.TCPAddr)
}

// start hands the connection over to a new process.
func start(cmd *exec.Cmd, conn *net.TCPConn) error {
	socket, err := conn.File()
	_ = conn.Close()
	if err != nil {
		return err
	}
	defer socket.Close()
	cmd.Stdin = socket
	cmd.Stdout = socket
	return cmd.Start()
}
