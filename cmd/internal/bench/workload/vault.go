package workload

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/secret/ansiblevault"
)

const (
	// VaultPassword decrypts a [Vault].
	VaultPassword = "benchmark"

	// VaultLoop is a task that derives another secret from each value of a [Vault].
	VaultLoop = `{set_fact: {encoded: "{{ item | b64encode }}"}, loop: "{{ passwords }}"}`
)

// Vault returns an encrypted file of variables with n values.
func Vault(n int) (string, error) {
	var text strings.Builder
	text.WriteString("passwords:\n")
	for i := range n {
		fmt.Fprintf(&text, "- secret-number-%d\n", i)
	}
	return ansiblevault.Encrypt(text.String(), VaultPassword, make([]byte, 32), "")
}
