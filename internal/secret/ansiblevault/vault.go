// Package ansiblevault reads and writes the format of ansible-vault.
package ansiblevault

import (
	"bytes"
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

// Header is the prefix of ansible-vault data.
const Header = "$ANSIBLE_VAULT;"

// The errors of [Decrypt].
var (
	ErrNoPassword    = errors.New("it is encrypted with ansible-vault, and no vault password was given (--vault-password-file, ANSIBLE_VAULT_PASSWORD_FILE or --ask-vault-pass)")
	ErrWrongPassword = errors.New("it is encrypted with ansible-vault, and the vault password is incorrect")
	ErrDamaged       = errors.New("the ansible-vault data is corrupt")
)

// Decrypt tries each password, because the vault ID in a 1.2 header is only a hint.
// See "Format of files encrypted with Ansible Vault" in Ansible's documentation.
func Decrypt(text string, passwords []string) (string, error) {
	header, body, _ := strings.Cut(strings.TrimSpace(text), "\n")
	fields := strings.Split(strings.TrimSpace(header), ";")
	if len(fields) < 3 || fields[1] != "1.1" && fields[1] != "1.2" || fields[2] != "AES256" {
		return "", fmt.Errorf("unsupported ansible-vault format; only 1.1 and 1.2 with AES256 are supported")
	}
	outer, err := hex.DecodeString(strings.Join(strings.Fields(body), ""))
	if err != nil {
		return "", ErrDamaged
	}
	var parts [3][]byte // salt, HMAC, ciphertext
	lines := strings.Split(string(outer), "\n")
	if len(lines) != len(parts) {
		return "", ErrDamaged
	}
	for i, line := range lines {
		parts[i], err = hex.DecodeString(strings.TrimSpace(line))
		if err != nil {
			return "", ErrDamaged
		}
	}
	if len(passwords) == 0 {
		return "", ErrNoPassword
	}
	for _, p := range passwords {
		plain, fits, err := openVault(parts[0], parts[1], parts[2], p)
		if fits || err != nil {
			return plain, err
		}
	}
	return "", ErrWrongPassword
}

// ID returns the vault ID in the header of a text, or "".
func ID(text string) string {
	header, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	if fields := strings.Split(header, ";"); len(fields) > 3 {
		return strings.TrimSpace(fields[3])
	}
	return ""
}

// Encrypt returns text as ansible-vault writes it. The ID may be empty.
func Encrypt(text, password string, salt []byte, id string) (string, error) {
	sign, stream, err := derive(password, salt)
	if err != nil {
		return "", err
	}
	padding := aes.BlockSize - len(text)%aes.BlockSize
	data := append([]byte(text), bytes.Repeat([]byte{byte(padding)}, padding)...)
	stream.XORKeyStream(data, data)
	out := []byte(Header + "1.1;AES256\n")
	if id != "" && id != "default" {
		out = []byte(Header + "1.2;AES256;" + id + "\n")
	}
	for line := range slices.Chunk(hex.AppendEncode(nil, fmt.Appendf(nil, "%x\n%x\n%x", salt, sign(data), data)), 80) {
		out = append(append(out, line...), '\n')
	}
	return string(out), nil
}

// derive makes two keys and a counter of the password.
func derive(password string, salt []byte) (sign func([]byte) []byte, stream cipher.Stream, err error) {
	derived, err := pbkdf2.Key(sha256.New, password, salt, 10_000, 32+32+aes.BlockSize)
	if err != nil {
		return nil, nil, err
	}
	block, err := aes.NewCipher(derived[:32])
	if err != nil {
		return nil, nil, err
	}
	return func(data []byte) []byte {
		mac := hmac.New(sha256.New, derived[32:64])
		mac.Write(data)
		return mac.Sum(nil)
	}, cipher.NewCTR(block, derived[64:]), nil
}

// openVault reports whether the password is the one that the ciphertext was signed with.
func openVault(salt, sum, ciphertext []byte, password string) (plain string, fits bool, err error) {
	sign, stream, err := derive(password, salt)
	if err != nil || !hmac.Equal(sign(ciphertext), sum) {
		return "", false, err
	}
	padded := slices.Clone(ciphertext)
	stream.XORKeyStream(padded, padded)
	if len(padded) == 0 {
		return "", true, ErrDamaged
	}
	padding := int(padded[len(padded)-1]) // RFC 5652, 6.3
	if padding == 0 || padding > aes.BlockSize || padding > len(padded) {
		return "", true, ErrDamaged
	}
	return string(padded[:len(padded)-padding]), true, nil
}
