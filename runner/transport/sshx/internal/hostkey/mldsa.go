package hostkey

import (
	"encoding/base64"
	"errors"
	"strings"

	"golang.org/x/crypto/ssh"
)

// mldsaKey is a recorded key that the SSH library cannot read. It matches no key that a host shows, but
// the host is not new: an impostor could otherwise pass by showing a key of another type.
type mldsaKey struct {
	name string
	wire []byte
}

func (k mldsaKey) Type() string    { return k.name }
func (k mldsaKey) Marshal() []byte { return k.wire }

func (k mldsaKey) Verify([]byte, *ssh.Signature) error {
	return errors.New("keys of the type " + k.name + " are not supported")
}

// parseMLDSA returns the record of a line that has a host's own ML-DSA key.
func parseMLDSA(line []byte) (record, bool) {
	fields := strings.Fields(string(line))
	if len(fields) < 3 || strings.HasPrefix(fields[0], "#") || !strings.HasPrefix(fields[1], "ssh-mldsa") {
		return record{}, false
	}
	wire, err := base64.StdEncoding.DecodeString(fields[2])
	if err != nil {
		return record{}, false
	}
	names, err := parseNames(strings.Split(fields[0], ","))
	return record{names: names, key: mldsaKey{fields[1], wire}}, err == nil
}

// hasOnlyMLDSA reports whether the host has keys on record, none of which can be checked.
func (k *Checker) hasOnlyMLDSA() bool {
	for _, r := range k.known {
		if _, ok := r.key.(mldsaKey); !ok {
			return false
		}
	}
	return len(k.known) > 0
}
