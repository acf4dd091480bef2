package algorithms

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"
)

// Hint says which side has to allow which algorithm, if they have none in common.
func Hint(e *ssh.AlgorithmNegotiationError) string {
	modern, old := ssh.SupportedAlgorithms(), ssh.InsecureAlgorithms()
	var option string // the same in ssh_config(5) and sshd_config(5)
	var known, suggested []string
	switch {
	case e.What == "key exchange":
		option, known = "KexAlgorithms", slices.Concat(modern.KeyExchanges, old.KeyExchanges)
		suggested = []string{ssh.KeyExchangeMLKEM768X25519 + " (OpenSSH 9.9 and later)", ssh.KeyExchangeCurve25519}
	case e.What == "host key":
		option, known, suggested = "HostKeyAlgorithms", slices.Concat(modern.HostKeys, old.HostKeys), []string{ssh.KeyAlgoED25519}
	case strings.HasSuffix(e.What, "cipher"):
		option, known, suggested = "Ciphers", slices.Concat(modern.Ciphers, old.Ciphers), []string{ssh.CipherAES256GCM}
	case strings.HasSuffix(e.What, "MAC"):
		option, known, suggested = "MACs", slices.Concat(modern.MACs, old.MACs), []string{ssh.HMACSHA256ETM}
	default:
		return ""
	}
	var offered []string
	for _, algorithm := range e.RequestedAlgorithms {
		if slices.Contains(known, algorithm) {
			return fmt.Sprintf("allow one of the host's algorithms: ansible_ssh_common_args: -o %s=+%s", option, algorithm)
		}
		if !strings.HasPrefix(algorithm, "kex-strict-") && !strings.HasPrefix(algorithm, "ext-info-") { // these only announce features
			offered = append(offered, algorithm)
		}
	}
	return fmt.Sprintf("hrun does not implement %s: add %s to %s in the host's sshd_config(5)", strings.Join(offered, ", "), strings.Join(suggested, " or "), option)
}

// SHA1OnlyError says that a host signs only with SHA-1.
type SHA1OnlyError struct{ err error }

func (e *SHA1OnlyError) Error() string {
	return "the host only supports ssh-rsa signatures, which use SHA-1 and can be forged"
}

func (e *SHA1OnlyError) Unwrap() error { return e.err }

// SHA1Only returns a [*SHA1OnlyError] if that is why the handshake has failed, or nil.
func SHA1Only(err error) error {
	var none *ssh.AlgorithmNegotiationError
	if !errors.As(err, &none) || none.What != "host key" || !slices.Contains(none.RequestedAlgorithms, ssh.KeyAlgoRSA) {
		return nil
	}
	for _, algorithm := range ssh.SupportedAlgorithms().HostKeys {
		if slices.Contains(none.RequestedAlgorithms, algorithm) {
			return nil // an ssh option has ruled it out
		}
	}
	return &SHA1OnlyError{err}
}
