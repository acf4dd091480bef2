package sshca

import (
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/recipes"
)

// MachineKeys names the secret from which hrun derives the host keys of the
// machines that it creates.
const MachineKeys = "machine-keys"

// Renewed returns the name from which the given generation of a machine's keys
// is derived. Both 0 and 1 mean the first generation, which uses the machine's
// name.
func Renewed(machine string, keys int) string {
	if keys <= 1 {
		return machine
	}
	return fmt.Sprintf("%s %d", machine, keys)
}

// HostKey derives the host key of a lab machine, so that it is known before the
// machine exists. A recreated machine gets the same key, unless its name is
// [Renewed].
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
