package sshca

import (
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/recipes"
)

// MachineKeys is the name of the secret that the host keys of machines that
// hrun makes are derived from.
const MachineKeys = "machine-keys"

// Renewed returns the name by which a machine's keys are derived once they have
// been replaced: keys is which ones it has by now. Those of 0 and 1 are the
// first, which go by its own name.
func Renewed(machine string, keys int) string {
	if keys <= 1 {
		return machine
	}
	return fmt.Sprintf("%s %d", machine, keys)
}

// HostKey returns the host key of a machine of a lab. Whoever makes the machine
// gives it this key, and whoever is to know it is told of the public half: so
// both do before there is a machine, and a machine that is made anew has the
// same, unless it is [Renewed].
func HostKey(secrets recipes.Secrets, lab, machine string) (KeyPair, error) {
	if secrets == nil {
		return KeyPair{}, errors.New("host keys are derived from a secret, but there is no secret store")
	}
	secret, err := secrets.Secret(MachineKeys, 32)
	if err != nil {
		return KeyPair{}, err
	}
	return DeriveKey(secret, "host key "+lab+"/"+machine)
}
