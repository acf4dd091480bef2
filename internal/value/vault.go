package value

import "github.com/hrun-dev/hrun/internal/secret/ansiblevault"

// VaultHeader is the prefix of ansible-vault data.
const VaultHeader = ansiblevault.Header

// The errors of [DecryptVault].
var (
	ErrNoVaultPassword    = ansiblevault.ErrNoPassword
	ErrWrongVaultPassword = ansiblevault.ErrWrongPassword
)

// DecryptVault returns the text that one of the passwords opens.
func DecryptVault(text string, passwords []string) (string, error) {
	return ansiblevault.Decrypt(text, passwords)
}
