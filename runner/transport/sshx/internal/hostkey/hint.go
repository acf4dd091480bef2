package hostkey

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/runner/transport"
)

// Hint suggests a fix for an error about the host key, and returns "" for any other.
func (k *Checker) Hint(err error) string {
	var hostKey *transport.HostKeyError
	var unconfirmed *transport.UnknownHostError
	switch {
	case errors.As(err, new(*FileError)):
		return FileHint
	case errors.As(err, &hostKey) && k.hasOnlyMLDSA():
		return "the host has only an ML-DSA key on record, which hrun's own client cannot check; " + sshconfig.UseSystem
	case errors.As(err, &hostKey) && hostKey.File == "":
		return "if the host was recreated, update the key that HostKeys returns for it"
	case errors.As(err, &hostKey) && strings.HasPrefix(hostKey.File, commandRecords):
		return "if the host was recreated, update the key that the command prints for it"
	case errors.As(err, &hostKey) && hostKey.Line == 0:
		return fmt.Sprintf("compare the fingerprint, then record the key: log in once with ssh, or accept new keys (UserKnownHostsFile %s)", hostKey.File)
	case errors.As(err, &hostKey):
		return fmt.Sprintf("if the host was recreated, remove its old key: ssh-keygen -R '%s' -f '%s'", hostKey.Host, hostKey.File)
	case errors.As(err, &unconfirmed):
		port := ""
		if k.port != "22" {
			port = "-p " + k.port + " "
		}
		return fmt.Sprintf("if ssh-keygen -l shows the same key on the host itself, record it: ssh-keyscan %sHOST >>%s; to trust every new host, set host key checking to accept-new (ansible_ssh_common_args: -o StrictHostKeyChecking=accept-new)", port, unconfirmed.File)
	}
	return ""
}
