package inventory

import "strings"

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
	return asUTF8([]byte(text)), at, nil
}

// knowSealed registers the values of an encrypted file for masking. It skips connection
// settings, which appear throughout the output.
func (k *keeper) knowSealed(name string, n node) {
	if !n.place.sealed || isOurs(name) && !isSecret(name) {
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
