package systemssh

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/dev/testenv/porttest"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func script(t *testing.T, dir, text string) {
	t.Helper()
	cmd := exec.Command("sh", "-ec", text)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", text, err, out)
	}
}

// newDialer has a built-in client that reaches no host.
func newDialer(bastions ...inventory.Host) *Dialer {
	return &Dialer{BuiltIn: transport.ByKind{}, Timeout: time.Minute, Bastion: func(name string) (inventory.Host, bool) {
		for _, h := range bastions {
			if h.Name == name {
				return h, true
			}
		}
		return inventory.Host{}, false
	}}
}

// hostAt uses none of the user's files.
func hostAt(t *testing.T, port int) inventory.Host {
	testenv.NeedPrograms(t, "ssh")
	return inventory.Host{Name: fmt.Sprint("host", port), Connection: inventory.Connection{
		SSHProgram: "ssh", Address: "127.0.0.1", Port: port, SSHConfig: "none", Agent: "none", KeyFiles: []string{"/nonexistent"},
		KnownHosts: []string{filepath.Join(t.TempDir(), "known 100%")}, Algorithms: inventory.Algorithms{KeyExchanges: "ecdh-sha2-nistp256"},
	}}
}

func with(h inventory.Host, options ...string) inventory.Host {
	for _, o := range options {
		name, value, _ := strings.Cut(o, "=")
		h.Connection.SSHOptions = append(h.Connection.SSHOptions, inventory.SSHOption{Name: name, Value: value})
	}
	return h
}

// serve handles the connections to a new host.
func serve(t *testing.T, handle func(*net.TCPConn)) inventory.Host {
	listener := porttest.Listen(t)
	h := hostAt(t, listener.Addr().(*net.TCPAddr).Port)
	var running sync.WaitGroup
	running.Go(func() {
		for {
			c, err := listener.Accept()
			if err != nil {
				return
			}
			running.Go(func() {
				defer c.Close()
				handle(c.(*net.TCPConn))
			})
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		running.Wait()
	})
	return h
}

// sshd is a real server. Its sudo wants the password "right", and stays the user it is.
type sshd struct {
	host   inventory.Host
	dir    string
	logins atomic.Int64
	last   atomic.Pointer[net.TCPConn]
}

func newSSHD(t *testing.T, lines ...string) *sshd {
	testenv.NeedPrograms(t, "/usr/sbin/sshd", "ssh-keygen")
	if os.Geteuid() == 0 {
		must(t, os.MkdirAll("/run/sshd", 0o755))
	}
	s := &sshd{dir: t.TempDir()}
	lines = append(lines, "HostKey @/key", "AuthorizedKeysFile @/key.pub", "StrictModes no", "UsePAM no", "PasswordAuthentication no",
		"SetEnv HOME=@ PATH=@:/usr/bin:/bin", "")
	must(t, os.WriteFile(s.dir+"/config", []byte(strings.ReplaceAll(strings.Join(lines, "\n"), "@", s.dir)), 0o600))
	script(t, s.dir, `ssh-keygen -q -t ecdsa -N '' -f key; cp key user
printf '%s\n' '#!/bin/sh' 'printf %s "$3" >&2; read -r word; [ "$word" = right ] || exit 1' 'while [ "$1" != -- ]; do shift; done; shift; exec "$@"' >sudo
chmod +x sudo`)
	s.host = serve(t, func(c *net.TCPConn) {
		s.logins.Add(1)
		s.last.Store(c)
		socket, err := c.File()
		if err != nil {
			t.Error(err)
			return
		}
		defer socket.Close()
		cmd := exec.Command("/usr/sbin/sshd", "-i", "-e", "-f", s.dir+"/config")
		cmd.Stdin, cmd.Stdout = socket, socket
		_ = cmd.Run() // it fails whenever the client hangs up
	})
	s.host.Connection.KeyFiles = []string{s.dir + "/user"}
	return s
}

func dial(t *testing.T, d *Dialer, h inventory.Host) transport.Conn {
	t.Helper()
	c, err := d.Dial(t.Context(), h)
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// connectionOf identifies the TCP connection that a new shell uses.
func connectionOf(ctx context.Context, t *testing.T, c transport.Conn) string {
	t.Helper()
	shell, err := c.Shell(ctx)
	must(t, err)
	defer shell.Close()
	_, err = io.WriteString(shell.Stdin, "echo ${SSH_CONNECTION:?}; exit\n")
	must(t, err)
	out, err := io.ReadAll(shell.Stdout)
	must(t, err)
	must(t, shell.Wait())
	return strings.TrimSpace(string(out))
}
