package hostkey

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/runner/transport/sshx/internal/algorithms"
)

// Algorithms returns the host key algorithms in order of preference; nil means that the key
// is not checked.
func (k *Checker) Algorithms() []string { return k.algorithms }

// preferred returns the algorithms for host keys, those first of which a key
// is on record, so that the host shows the key that can be checked. A
// certificate is only asked for if a CA is on record, or a revoked key, which may be that
// of a CA: otherwise a certificate could not be checked, but the plain key could.
func preferred(known []record) []string {
	certificates, plain := algorithms.ForHostKeys()
	has := func(marker string) bool {
		return slices.ContainsFunc(known, func(r record) bool { return r.marker == marker })
	}
	var order []string
	add := func(offered []string, keyTypes ...string) {
		for _, algorithm := range offered {
			if !slices.Contains(order, algorithm) && (keyTypes == nil || slices.Contains(keyTypes, algorithms.KeyType(algorithm))) {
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

// KnownFirst moves the algorithms that a record can verify to the front.
func (k *Checker) KnownFirst(offered []string) []string {
	var first, rest []string
	for _, a := range offered {
		if slices.ContainsFunc(k.known, func(r record) bool {
			return r.marker == certAuthority && strings.Contains(a, "-cert-") || r.marker == "" && r.key.Type() == algorithms.KeyType(a)
		}) {
			first = append(first, a)
		} else {
			rest = append(rest, a)
		}
	}
	return append(first, rest...)
}
