// Package algorithms selects the algorithms that hrun offers to an SSH server.
package algorithms

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/inventory"
)

// Set lists the algorithms offered to one hop.
type Set struct {
	Config     ssh.Config
	HostKeys   []string
	publicKeys []string // for logins; nil means all
}

// New applies the inventory's settings to the defaults. hostKeys are the default host key
// algorithms; nil means all.
func New(given inventory.Algorithms, hostKeys []string) (Set, error) {
	var a Set
	a.Config.SetDefaults()
	a.HostKeys = hostKeys
	modern, old := ssh.SupportedAlgorithms(), ssh.InsecureAlgorithms()
	if hostKeys == nil { // no host key is looked at
		a.HostKeys = slices.Concat(modern.HostKeys, old.HostKeys)
	}
	certificates, _ := ForHostKeys()
	publicKeys := slices.Concat(modern.PublicKeyAuths, old.PublicKeyAuths, certificates, []string{ssh.CertAlgoRSAv01, ssh.CertAlgoSKED25519v01, ssh.CertAlgoSKECDSA256v01})
	for _, list := range []struct {
		option, given string
		into          *[]string
		all           []string
	}{
		{"Ciphers", given.Ciphers, &a.Config.Ciphers, slices.Concat(modern.Ciphers, old.Ciphers)},
		{"MACs", given.MACs, &a.Config.MACs, slices.Concat(modern.MACs, old.MACs)},
		{"KexAlgorithms", given.KeyExchanges, &a.Config.KeyExchanges, slices.Concat(modern.KeyExchanges, old.KeyExchanges)},
		{"HostKeyAlgorithms", given.HostKeys, &a.HostKeys, slices.Concat(modern.HostKeys, old.HostKeys)},
		{"PubkeyAcceptedAlgorithms", given.PublicKeys, &publicKeys, publicKeys},
	} {
		if list.given == "" {
			continue
		}
		*list.into = Choose(list.given, *list.into, list.all)
		if len(*list.into) == 0 {
			return a, fmt.Errorf("the ssh option %s=%s allows none of the algorithms that hrun supports: %s", list.option, list.given, strings.Join(list.all, ", "))
		}
	}
	if given.PublicKeys != "" {
		a.publicKeys = publicKeys
	}
	return a, nil
}

// Choose applies a list of ssh_config(5) to the defaults: it replaces them, or
// adds to them, takes from them or prefers some, if it begins with +, - or ^.
// The names may be patterns. Those that are not among all are skipped.
func Choose(list string, defaults, all []string) []string {
	mode, rest := list[0], list
	if strings.ContainsRune("+-^", rune(mode)) {
		rest = list[1:]
	}
	var named []string
	for _, word := range strings.Split(rest, ",") {
		pattern := strings.ToLower(strings.TrimSpace(word))
		for _, algorithm := range slices.Concat(all, defaults) {
			if sshconfig.MatchList(pattern, algorithm) && !slices.Contains(named, algorithm) {
				named = append(named, algorithm)
			}
		}
	}
	others := slices.DeleteFunc(slices.Clone(defaults), func(a string) bool { return slices.Contains(named, a) })
	switch mode {
	case '+':
		named = slices.DeleteFunc(named, func(a string) bool { return slices.Contains(defaults, a) })
		return slices.Concat(defaults, named)
	case '-':
		return others
	case '^':
		return slices.Concat(named, others)
	}
	return named
}

// Restrict returns the keys that may be used, each with the algorithms that may
// be.
func (a Set) Restrict(signers []ssh.Signer) []ssh.Signer {
	if a.publicKeys == nil {
		return signers
	}
	var all []ssh.Signer
	for _, signer := range signers {
		var accepted []string
		for _, algorithm := range a.publicKeys {
			if KeyType(algorithm) == signer.PublicKey().Type() {
				accepted = append(accepted, strings.Replace(algorithm, "-cert-v01@openssh.com", "", 1))
			}
		}
		if len(accepted) == 0 {
			continue
		}
		if able, ok := signer.(ssh.AlgorithmSigner); ok {
			if restricted, err := ssh.NewSignerWithAlgorithms(able, accepted); err == nil {
				signer = restricted
			}
		}
		all = append(all, signer)
	}
	return all
}

// KeyType is the type of the keys that an algorithm signs with (RFC 8332).
func KeyType(algorithm string) string {
	switch algorithm {
	case ssh.KeyAlgoRSASHA256, ssh.KeyAlgoRSASHA512:
		return ssh.KeyAlgoRSA
	case ssh.CertAlgoRSASHA256v01, ssh.CertAlgoRSASHA512v01:
		return ssh.CertAlgoRSAv01
	}
	return algorithm
}

// ForHostKeys returns the algorithms for host keys, as ssh(1) orders them, Ed25519
// first. Those with SHA-1 are only used if an ssh option names them.
func ForHostKeys() (certificates, plain []string) {
	modern := ssh.SupportedAlgorithms().HostKeys
	slices.Reverse(modern)
	for _, algorithm := range modern {
		if strings.Contains(algorithm, "-cert-") {
			certificates = append(certificates, algorithm)
		} else {
			plain = append(plain, algorithm)
		}
	}
	return certificates, plain
}
