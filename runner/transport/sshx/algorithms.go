package sshx

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/inventory"
)

// algorithms lists the algorithms offered to one hop.
type algorithms struct {
	config     ssh.Config
	hostKeys   []string
	publicKeys []string // for logins; nil means all
}

// newAlgorithms applies what the inventory says to the defaults.
func newAlgorithms(given inventory.Algorithms, hostKeys []string) (algorithms, error) {
	var a algorithms
	a.config.SetDefaults()
	a.hostKeys = hostKeys
	modern, old := ssh.SupportedAlgorithms(), ssh.InsecureAlgorithms()
	if hostKeys == nil { // no host key is looked at
		a.hostKeys = slices.Concat(modern.HostKeys, old.HostKeys)
	}
	certificates, _ := supported()
	publicKeys := slices.Concat(modern.PublicKeyAuths, old.PublicKeyAuths, certificates, []string{ssh.CertAlgoRSAv01, ssh.CertAlgoSKED25519v01, ssh.CertAlgoSKECDSA256v01})
	for _, list := range []struct {
		option, given string
		into          *[]string
		all           []string
	}{
		{"Ciphers", given.Ciphers, &a.config.Ciphers, slices.Concat(modern.Ciphers, old.Ciphers)},
		{"MACs", given.MACs, &a.config.MACs, slices.Concat(modern.MACs, old.MACs)},
		{"KexAlgorithms", given.KeyExchanges, &a.config.KeyExchanges, slices.Concat(modern.KeyExchanges, old.KeyExchanges)},
		{"HostKeyAlgorithms", given.HostKeys, &a.hostKeys, slices.Concat(modern.HostKeys, old.HostKeys)},
		{"PubkeyAcceptedAlgorithms", given.PublicKeys, &publicKeys, publicKeys},
	} {
		if list.given == "" {
			continue
		}
		*list.into = choose(list.given, *list.into, list.all)
		if len(*list.into) == 0 {
			return a, fmt.Errorf("the ssh option %s=%s allows none of the algorithms that hrun supports: %s", list.option, list.given, strings.Join(list.all, ", "))
		}
	}
	if given.PublicKeys != "" {
		a.publicKeys = publicKeys
	}
	return a, nil
}

// choose applies a list of ssh_config(5) to the defaults: it replaces them, or
// adds to them, takes from them or prefers some, if it begins with +, - or ^.
// The names may be patterns. Those that are not among all are skipped.
func choose(list string, defaults, all []string) []string {
	mode, rest := list[0], list
	if strings.ContainsRune("+-^", rune(mode)) {
		rest = list[1:]
	}
	var named []string
	for _, word := range strings.Split(rest, ",") {
		wanted, err := parseNames([]string{strings.TrimSpace(word)})
		for _, algorithm := range slices.Concat(all, defaults) {
			if err == nil && wanted.match(algorithm) && !slices.Contains(named, algorithm) {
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

// restrict returns the keys that may be used, each with the algorithms that may
// be.
func (a algorithms) restrict(signers []ssh.Signer) []ssh.Signer {
	if a.publicKeys == nil {
		return signers
	}
	var all []ssh.Signer
	for _, signer := range signers {
		var accepted []string
		for _, algorithm := range a.publicKeys {
			if keyType(algorithm) == signer.PublicKey().Type() {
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

// preferred returns the algorithms for host keys, those first of which a key
// is on record, so that the host shows the key that can be checked. A
// certificate is only asked for if a CA is on record, or a revoked key, which may be that
// of a CA: otherwise a certificate could not be checked, but the plain key could.
func preferred(known []record) []string {
	certificates, plain := supported()
	has := func(marker string) bool {
		return slices.ContainsFunc(known, func(r record) bool { return r.marker == marker })
	}
	var order []string
	add := func(algorithms []string, keyTypes ...string) {
		for _, algorithm := range algorithms {
			if !slices.Contains(order, algorithm) && (keyTypes == nil || slices.Contains(keyTypes, keyType(algorithm))) {
				order = append(order, algorithm)
			}
		}
	}
	if has(certAuthority) {
		add(certificates)
	}
	for _, r := range known {
		if r.marker != "" {
			continue
		}
		if has(revoked) {
			add(certificates, r.key.Type()+"-cert-v01@openssh.com")
		}
		add(plain, r.key.Type())
	}
	if has(revoked) {
		add(certificates)
	}
	add(plain)
	return order
}

// knownFirst moves the algorithms that a record can verify to the front.
func knownFirst(algorithms []string, known []record) []string {
	var first, rest []string
	for _, a := range algorithms {
		if slices.ContainsFunc(known, func(r record) bool {
			return r.marker == certAuthority && strings.Contains(a, "-cert-") || r.marker == "" && r.key.Type() == keyType(a)
		}) {
			first = append(first, a)
		} else {
			rest = append(rest, a)
		}
	}
	return append(first, rest...)
}

// keyType is the type of the keys that an algorithm signs with (RFC 8332).
func keyType(algorithm string) string {
	switch algorithm {
	case ssh.KeyAlgoRSASHA256, ssh.KeyAlgoRSASHA512:
		return ssh.KeyAlgoRSA
	case ssh.CertAlgoRSASHA256v01, ssh.CertAlgoRSASHA512v01:
		return ssh.CertAlgoRSAv01
	}
	return algorithm
}

// supported returns the algorithms for host keys, as ssh(1) orders them, Ed25519
// first. Those with SHA-1 are only used if an ssh option names them.
func supported() (certificates, plain []string) {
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

// weakHostError says that a host signs only with SHA-1.
type weakHostError struct{ err error }

func (e *weakHostError) Error() string {
	return "the host only supports ssh-rsa signatures, which use SHA-1 and can be forged"
}

func (e *weakHostError) Unwrap() error { return e.err }

// onlyWeak returns a [*weakHostError] if the handshake has failed because of
// that, otherwise nil.
func onlyWeak(err error) error {
	var none *ssh.AlgorithmNegotiationError
	if !errors.As(err, &none) || none.What != "host key" || !slices.Contains(none.RequestedAlgorithms, ssh.KeyAlgoRSA) {
		return nil
	}
	for _, algorithm := range ssh.SupportedAlgorithms().HostKeys {
		if slices.Contains(none.RequestedAlgorithms, algorithm) {
			return nil // an ssh option has ruled it out
		}
	}
	return &weakHostError{err}
}
