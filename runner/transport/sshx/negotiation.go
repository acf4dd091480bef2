package sshx

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"
)

// negotiationHint says which side has to allow which algorithm, if they have none in common.
func negotiationHint(e *ssh.AlgorithmNegotiationError) string {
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
