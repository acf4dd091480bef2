package inventory

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/input"
)

// unseal decrypts a file if it is an ansible-vault file, and marks its place as sealed.
func (k *keeper) unseal(data []byte, at place) ([]byte, place, error) {
	if !strings.HasPrefix(string(data), vaultHeader) {
		return data, at, nil
	}
	text, err := k.decrypt(string(data))
	if err != nil {
		return nil, at, at.faultf("%w", err)
	}
	at.sealed = true
	return input.Text([]byte(text)), at, nil
}

// isSealed reports whether a variable is secret because its file is encrypted. Connection
// settings are not, since they appear throughout the output.
func (n node) isSealed(name string) bool { return n.place.sealed && (!isOurs(name) || isSecret(name)) }

// knowSealed registers the values of an encrypted file for masking.
func (k *keeper) knowSealed(name string, n node) {
	if !n.isSealed(name) {
		return
	}
	if n.kind == text || n.kind == verbatim || n.kind == number {
		k.know(n.text)
	}
	for _, item := range n.items {
		k.knowSealed(name, item)
	}
	for _, e := range n.pairs {
		k.knowSealed(name, e.value)
	}
}
