package sshx

import (
	"context"
	"errors"
	"net"
	"os"
	"strings"
	"syscall"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/algorithms"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/hostkey"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/identity"
	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/stream"
)

// hopError is the failure of one hop, before it is reported as that of a host.
type hopError struct {
	hop  string // inventory name
	err  error
	hint string
}

func (e *hopError) Error() string { return e.hop + ": " + e.err.Error() }

func (e *hopError) Unwrap() error { return e.err }

// blame names the hop that failed: a bastion that must not forward is to
// blame itself, not the host behind it.
func (h hop) blame(err error) string {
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

// setupHint returns a hint for an error about missing credentials, or "".
func setupHint(err error) string {
	var authority *AuthorityError
	var certificate *CertificateError
	switch {
	case errors.As(err, new(*hostkey.FileError)):
		return hostkey.FileHint
	case errors.As(err, &authority):
		return authority.hint()
	case errors.As(err, &certificate):
		return (*identity.ValidityError)(certificate).Hint()
	}
	return ""
}

// hint suggests a fix for a failed login; it may be empty.
func (l *login) hint(err error) string {
	if hint := l.hostKeys.Hint(err); hint != "" {
		return hint
	}
	var weak *algorithms.SHA1OnlyError
	var disjoint *ssh.AlgorithmNegotiationError
	var unusable *identity.UnusableError
	var closed *ssh.OpenChannelError
	var lookup *net.DNSError
	switch {
	case errors.As(err, new(*stream.ProxyError)):
		return "test the ProxyCommand by logging in with ssh"
	case errors.As(err, &weak):
		return "update the sshd of the host, or allow them for it: ansible_ssh_common_args: -o HostKeyAlgorithms=+ssh-rsa"
	case errors.As(err, &disjoint):
		return strings.TrimPrefix(algorithms.Hint(disjoint)+"; "+sshconfig.UseSystem, "; ")
	case errors.As(err, &unusable), refused(err):
		return l.authHint(err) + l.lackingHint()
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
	case stream.Dropped(err):
		return "the server closed the connection before the login: check its sshd log"
	}
	return ""
}
