package value

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// VaultHeader is the prefix of ansible-vault data.
const VaultHeader = "$ANSIBLE_VAULT;"

// The errors of [DecryptVault].
var (
	ErrNoVaultPassword    = errors.New("it is encrypted with ansible-vault, and no vault password was given (--vault-password-file, ANSIBLE_VAULT_PASSWORD_FILE or --ask-vault-pass)")
	ErrWrongVaultPassword = errors.New("it is encrypted with ansible-vault, and the vault password is incorrect")
	ErrVaultDamaged       = errors.New("the ansible-vault data is corrupt")
)

// DecryptVault tries each password, because the vault ID in a 1.2 header is only a hint.
// See "Format of files encrypted with Ansible Vault" in Ansible's documentation.
func DecryptVault(text string, passwords []string) (string, error) {
	header, body, _ := strings.Cut(strings.TrimSpace(text), "\n")
	fields := strings.Split(strings.TrimSpace(header), ";")
	if len(fields) < 3 || fields[1] != "1.1" && fields[1] != "1.2" || fields[2] != "AES256" {
		return "", fmt.Errorf("unsupported ansible-vault format; only 1.1 and 1.2 with AES256 are supported")
	}
	outer, err := hex.DecodeString(strings.Join(strings.Fields(body), ""))
	if err != nil {
		return "", ErrVaultDamaged
	}
	var parts [3][]byte // salt, HMAC, ciphertext
	lines := strings.Split(string(outer), "\n")
	if len(lines) != len(parts) {
		return "", ErrVaultDamaged
	}
	for i, line := range lines {
		if parts[i], err = hex.DecodeString(strings.TrimSpace(line)); err != nil {
			return "", ErrVaultDamaged
		}
	}
	if len(passwords) == 0 {
		return "", ErrNoVaultPassword
	}
	for _, p := range passwords {
		plain, fits, err := openVault(parts[0], parts[1], parts[2], p)
		if fits || err != nil {
			return plain, err
		}
	}
	return "", ErrWrongVaultPassword
}

// openVault derives two keys and a counter from the password, and reports
// whether it is the one that the ciphertext was signed with.
func openVault(salt, sum, ciphertext []byte, password string) (plain string, fits bool, err error) {
	derived, err := pbkdf2.Key(sha256.New, password, salt, 10_000, 32+32+aes.BlockSize)
	if err != nil {
		return "", false, err
	}
	mac := hmac.New(sha256.New, derived[32:64])
	mac.Write(ciphertext)
	if !hmac.Equal(mac.Sum(nil), sum) {
		return "", false, nil
	}
	block, err := aes.NewCipher(derived[:32])
	if err != nil {
		return "", true, err
	}
	padded := slices.Clone(ciphertext)
	cipher.NewCTR(block, derived[64:]).XORKeyStream(padded, padded)
	if len(padded) == 0 {
		return "", true, ErrVaultDamaged
	}
	padding := int(padded[len(padded)-1]) // RFC 5652, 6.3
	if padding == 0 || padding > aes.BlockSize || padding > len(padded) {
		return "", true, ErrVaultDamaged
	}
	return string(padded[:len(padded)-padding]), true, nil
}
