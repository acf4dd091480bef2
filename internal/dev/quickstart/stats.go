package quickstart

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"strings"
)

// OpenStats opens the HAProxy stats page in a browser, through an SSH tunnel that lasts
// until Ctrl-C. binary is the hrun that signs the certificate for the tunnel.
func OpenStats(binary string) error {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	local := listener.Addr().String()
	if err := listener.Close(); err != nil {
		return err
	}
	tunnel, err := openTunnel(binary, local+":"+inventoryValue("vip")+":32700")
	if err != nil {
		return fmt.Errorf("cannot open a tunnel to the bastion (is the lab up?): %w", err)
	}
	page := "http://" + local + "/"
	fmt.Printf("The stats page is at %s until you press Ctrl-C. The default login is admin, password admin.\n", page)
	opener := "xdg-open"
	if runtime.GOOS == "darwin" {
		opener = "open"
	}
	signal.Reset(os.Interrupt) // mage would report Ctrl-C as an error
	interrupted, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	go func() {
		if err := exec.Command(cmp.Or(os.Getenv("BROWSER"), opener), page).Run(); err != nil {
			fmt.Printf("Could not start a browser (%v); open the address yourself.\n", err)
		}
	}()
	closed := make(chan error, 1)
	go func() { closed <- tunnel.Wait() }()
	select {
	case <-interrupted.Done():
		return nil
	case err := <-closed:
		return err
	}
}

// openTunnel forwards a port through the bastion, as ssh -L does, with a throwaway key.
// The tunnel ends with this process, which holds its standard input.
func openTunnel(binary, forward string) (*exec.Cmd, error) {
	dir, err := os.MkdirTemp("", "hrun-stats-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	key := filepath.Join(dir, "key")
	if out, err := exec.Command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("ssh-keygen: %w: %s", err, out)
	}
	var messages strings.Builder // on success, only advice on where to save the certificate
	sign := exec.Command(binary, "certificate", key+".pub", "-i", Inventory, "--valid", "5m")
	sign.Stderr = &messages
	certificate, err := sign.Output()
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, &messages)
	}
	if err := os.WriteFile(key+"-cert.pub", certificate, 0o600); err != nil {
		return nil, err
	}
	// With SIGINT ignored, Ctrl-C does not look like a broken tunnel.
	ssh := exec.Command("sh", "-c", `trap '' INT; exec ssh "$@"`, "sh", "-F", "none", "-i", key, "-o", "IdentitiesOnly=yes", "-o", "BatchMode=yes",
		"-o", "UserKnownHostsFile=examples/.hrun/known_hosts", "-o", "ExitOnForwardFailure=yes", "-L", forward,
		"-p", inventoryValue("ansible_port"), inventoryValue("ansible_user")+"@127.0.0.1", "echo; cat")
	ssh.Stderr = os.Stderr
	if _, err := ssh.StdinPipe(); err != nil {
		return nil, err
	}
	ready, err := ssh.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := ssh.Start(); err != nil {
		return nil, err
	}
	if _, err := ready.Read(make([]byte, 1)); err != nil {
		return nil, cmp.Or(ssh.Wait(), err)
	}
	return ssh, nil
}
