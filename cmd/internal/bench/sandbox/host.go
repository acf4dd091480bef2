//go:build linux

// Package sandbox starts throwaway SSH hosts, and counts the processes that run on them.
//
// A host is OpenSSH's sshd in an overlay of this machine, with its own namespaces and no
// network. It gets its connections from a loopback port of this process, and ends with
// this process at the latest. Starting one requires root.
package sandbox

import (
	"bufio"
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"github.com/hrun-dev/hrun/cmd/internal/bench/cputime"
)

// User is the login of every host. It owns /srv, and may use sudo without a password.
const User = "hrun-bench"

// Storage is where a host keeps /srv, /tmp, /home and hrun's state.
type Storage string

const (
	Disk   Storage = "disk"   // in the temporary directory, so that syncing has its real cost
	Memory Storage = "memory" // in a tmpfs
)

//go:embed host.sh
var script string

// Host is a running sandbox.
type Host struct {
	Address string // a loopback address and port
	Key     string // path of User's private key

	dir      string
	meter    *cputime.Meter // may be nil
	pid      string         // of the first process, as seen from outside
	keeper   *exec.Cmd
	keep     io.Closer // the host ends when this is closed
	listener net.Listener
	serving  sync.WaitGroup
}

// Start starts a host, which the caller must close.
func Start(storage Storage) (*Host, error) { return StartMetered(storage, nil) }

// StartMetered is like [Start], and adds the host's logins to a meter.
func StartMetered(storage Storage, meter *cputime.Meter) (*Host, error) {
	dir, err := os.MkdirTemp("", "hrun-sandbox-")
	if err != nil {
		return nil, err
	}
	h := &Host{dir: dir, meter: meter, Key: filepath.Join(dir, "key")}
	if err := h.start(storage); err != nil {
		return nil, errors.Join(fmt.Errorf("start a sandbox: %w", err), h.Close())
	}
	return h, nil
}

func (h *Host) start(storage Storage) error {
	for _, key := range []string{h.Key, filepath.Join(h.dir, "host_key")} {
		if out, err := exec.Command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key).CombinedOutput(); err != nil {
			return fmt.Errorf("ssh-keygen: %w: %s", err, out)
		}
	}
	keeper := exec.Command("unshare", "--mount", "--net", "--uts", "--ipc", "--pid", "--kill-child",
		"sh", "-c", script, "host.sh", h.dir, string(storage), strconv.Itoa(syscall.SYS_ACCT))
	var stderr strings.Builder
	keeper.Env, keeper.Stderr = environment(), &stderr
	stdin, inErr := keeper.StdinPipe()
	stdout, outErr := keeper.StdoutPipe()
	if err := cmp.Or(inErr, outErr); err != nil {
		return err
	}
	if err := keeper.Start(); err != nil {
		return err
	}
	line, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		err = keeper.Wait()
		return fmt.Errorf("%v: %s", err, &stderr)
	}
	h.keeper, h.keep, h.pid = keeper, stdin, strings.TrimSpace(line)
	h.listener, err = net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	h.Address = h.listener.Addr().String()
	h.serving.Go(h.serve)
	return nil
}

func environment() []string { return []string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin"} }

// serve starts an sshd for each connection, as the daemon would.
func (h *Host) serve() {
	for {
		conn, err := h.listener.Accept()
		if err != nil {
			return
		}
		socket, err := conn.(*net.TCPConn).File()
		_ = conn.Close()
		if err != nil {
			continue // the client reports the closed connection
		}
		sshd := h.command("/usr/sbin/sshd", "-i", "-e", "-f", "/run/sshd_config")
		sshd.Stdin, sshd.Stdout = socket, socket
		h.meter.Add(sshd)
		if sshd.Start() == nil {
			h.serving.Go(func() { _ = sshd.Wait() })
		}
		_ = socket.Close()
	}
}

func (h *Host) command(words ...string) *exec.Cmd {
	cmd := exec.Command("nsenter", append([]string{"--target", h.pid, "--mount", "--net", "--uts", "--ipc", "--pid", "--root", "--wd"}, words...)...)
	cmd.Env = environment()
	return cmd
}

// FreezeUptime stops the clock by which hrun ends a chain that takes long, so that the number
// of round trips does not depend on this machine's load.
func (h *Host) FreezeUptime() error {
	const freeze = "cp /proc/uptime /run/uptime && mount --bind /run/uptime /proc/uptime"
	if out, err := h.command("sh", "-c", freeze).CombinedOutput(); err != nil {
		return fmt.Errorf("freeze the uptime: %w: %s", err, out)
	}
	return nil
}

// Root returns the path of the host's root directory on this machine.
func (h *Host) Root() string { return "/proc/" + h.pid + "/root" }

// Close ends the host's processes, and removes its files. It may be called again.
func (h *Host) Close() error {
	var err error
	if h.listener != nil {
		_ = h.listener.Close()
	}
	if h.keeper != nil {
		_ = h.keep.Close()
		err, h.keeper = h.keeper.Wait(), nil
	}
	h.serving.Wait()
	return errors.Join(err, os.RemoveAll(h.dir))
}

// Inventory returns an INI inventory of the hosts, named host1, host2 and so on, that
// both hrun and Ansible can use. It records host keys in the file knownHosts.
func Inventory(knownHosts string, hosts ...*Host) string {
	var b strings.Builder
	for i, h := range hosts {
		address, port, _ := net.SplitHostPort(h.Address)
		fmt.Fprintf(&b, "host%d ansible_host=%s ansible_port=%s ansible_private_key_file=%s\n", i+1, address, port, h.Key)
	}
	fmt.Fprintf(&b, `[all:vars]
ansible_user=%s
ansible_python_interpreter=/usr/bin/python3
ansible_ssh_common_args=-F none -o IdentitiesOnly=yes -o StrictHostKeyChecking=accept-new -o UserKnownHostsFile=%s
`, User, knownHosts)
	return b.String()
}
