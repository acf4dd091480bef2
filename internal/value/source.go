package value

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/secret"
)

// sourceKinds are the keys that mark a value source. The last is how ansible-inventory
// prints a !vault value.
var sourceKinds = []string{"env", "file", "command", "prompt", "secret", "__ansible_vault"}

// IsSource reports whether the node is a value source.
func (n Node) IsSource() bool {
	return n.Kind == Vault || n.Kind == Mapping && n.Form != Computed && len(n.Pairs) == 1 && slices.Contains(sourceKinds, n.Pairs[0].Key)
}

// Ciphertext returns a value that ansible-vault has encrypted, and whether n is one.
func (n Node) Ciphertext() (string, bool) {
	if n.Kind == Mapping && n.IsSource() && n.Pairs[0].Key == "__ansible_vault" {
		return n.Pairs[0].Value.Text, true
	}
	return n.Text, n.Kind == Vault
}

// nearSource returns a hint if a mapping looks like an attempted value source.
func (n Node) nearSource() string {
	if n.IsSource() {
		return "; only passwords and recipe parameters can be read from a value source"
	}
	for _, e := range n.Pairs {
		if slices.Contains(sourceKinds, e.Key) {
			return "; a value source must be exactly one of {env: NAME}, {file: PATH}, {command: [PROGRAM, ARGUMENT]}, {prompt: TEXT} or {secret: NAME}"
		}
	}
	return ""
}

// IsSealed reports whether a variable is secret because its file is encrypted. Connection
// settings are not, since they appear throughout the output.
func (n Node) IsSealed(name string) bool {
	return n.Place.Sealed && (!IsConnectionVariable(name) || secret.IsCoreName(name))
}

// IsConnectionVariable reports whether a variable has the prefix of a connection variable.
func IsConnectionVariable(name string) bool {
	return strings.HasPrefix(name, "ansible_") || strings.HasPrefix(name, "hrun_")
}
