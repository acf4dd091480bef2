package sshx

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/runner/transport"
)

// hopError is the failure of one hop, before it is told as that of a host.
type hopError struct {
	hop  string // inventory name
	err  error
	hint string
}

func (e *hopError) Error() string { return e.hop + ": " + e.err.Error() }

func (e *hopError) Unwrap() error { return e.err }

// culprit names the hop that failed: a bastion that must not forward is to
// blame itself, not the host behind it.
func (h hop) culprit(err error) string {
	var refused *ssh.OpenChannelError
	var broken *bastionError
	if errors.As(err, &broken) && (!errors.As(err, &refused) || refused.Reason == ssh.Prohibited) {
		return broken.bastion
	}
	return h.host.Name
}

// bastionError is a tunnel that did not come about.
type bastionError struct {
	bastion string // inventory name
	err     error
}

func (e *bastionError) Error() string { return e.err.Error() }

func (e *bastionError) Unwrap() error { return e.err }

// refused reports whether the host rejected all credentials, or disconnected before all
// were tried, as OpenSSH does after MaxAuthTries.
func refused(err error) bool {
	return strings.Contains(err.Error(), "ssh: unable to authenticate") || strings.Contains(err.Error(), "Too many authentication failures")
}

// unready returns a hint for an error about missing credentials, or "".
func unready(err error) string {
	var authority *AuthorityError
	var certificate *CertificateError
	switch {
	case errors.As(err, new(*knownHostsError)):
		return knownHostsHint
	case errors.As(err, &authority):
		return authority.hint()
	case errors.As(err, &certificate):
		return certificate.hint()
	}
	return ""
}

// hint suggests a fix for a failed login; it may be empty.
func (l *login) hint(err error) string {
	var hostKey *transport.HostKeyError
	var stranger *transport.UnknownHostError
	var weak *weakHostError
	var disjoint *ssh.AlgorithmNegotiationError
	var unusable *unusableError
	var closed *ssh.OpenChannelError
	var lookup *net.DNSError
	switch {
	case errors.As(err, new(*knownHostsError)):
		return knownHostsHint
	case errors.As(err, &hostKey) && hostKey.File == "":
		return "if the host was recreated, update the key that HostKeys returns for it"
	case errors.As(err, &hostKey) && strings.HasPrefix(hostKey.File, commandRecords):
		return "if the host was recreated, update the key that the command prints for it"
	case errors.As(err, new(*proxyError)):
		return "test the ProxyCommand by logging in with ssh"
	case errors.As(err, &hostKey) && hostKey.Line == 0:
		return fmt.Sprintf("compare the fingerprint, then record the key: log in once with ssh, or accept new keys (UserKnownHostsFile %s)", hostKey.File)
	case errors.As(err, &hostKey):
		return fmt.Sprintf("if the host was recreated, remove its old key: ssh-keygen -R '%s' -f '%s'", hostKey.Host, hostKey.File)
	case errors.As(err, &stranger):
		port := ""
		if l.hostKeys.port != "22" {
			port = "-p " + l.hostKeys.port + " "
		}
		return fmt.Sprintf("if ssh-keygen -l shows the same key on the host itself, record it: ssh-keyscan %sHOST >>%s; to trust every new host, set host key checking to accept-new (ansible_ssh_common_args: -o StrictHostKeyChecking=accept-new)", port, stranger.File)
	case errors.As(err, &weak):
		return "update the sshd of the host, or allow them for it: ansible_ssh_common_args: -o HostKeyAlgorithms=+ssh-rsa"
	case errors.As(err, &disjoint):
		return negotiationHint(disjoint)
	case errors.As(err, &unusable), refused(err):
		return l.authHint(err)
	case errors.As(err, &closed) && closed.Reason == ssh.Prohibited:
		return "the sshd of the bastion must allow it: AllowTcpForwarding and PermitOpen in sshd_config(5)"
	case errors.As(err, &closed):
		return "the bastion resolves the name and makes the connection: test both from there"
	case errors.Is(err, syscall.ECONNREFUSED):
		return "nothing is listening: is sshd running, and is the port right?"
	case errors.As(err, &lookup):
		return "the name does not resolve on the control node: set ansible_host to an address, or use a bastion that can resolve it"
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded):
		return "no answer in time: is the host up, and does a firewall drop the connection?"
	case dropped(err):
		return "the server closed the connection before the login: check its sshd log"
	}
	return ""
}
