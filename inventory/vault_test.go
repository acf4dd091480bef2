package inventory

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/value"
)

const (
	sealedText = "it's \"quoted\" %s $x \\ ünd {{ braces }}\nsecond line\n"
	sealedVar  = `it's "two" %s $x \ ünd`
)

func vaultWith(passwords ...Password) Sources {
	return Sources{VaultPasswords: func() ([]Password, error) { return passwords, nil }}
}

// The files in testdata/vault were made by ansible-vault itself.
func TestVault(t *testing.T) {
	inv, err := vaultWith("wrong", "second", `vault-pass "1" %`).Load("testdata/vault/hosts")
	if err != nil {
		t.Fatal(err)
	}
	h, _ := inv.Host("web1")
	if h.Connection.Password != "Sealed-Login" || h.Connection.Port != 2222 || h.Connection.Become.Password != "" {
		t.Errorf("connection %+v", h.Connection)
	}
	var whole struct {
		URL string
		Pin int
	}
	var text, lines string
	for name, into := range map[string]any{"api": &whole, "vaulted_text": &text, "lines": &lines} {
		if err := h.Decode(name, into); err != nil {
			t.Error(err)
		}
	}
	if text != sealedVar || whole.Pin != 48151623 || lines != "first line of it\nsecond line of it\n" {
		t.Errorf("%q %+v %q", text, whole, lines)
	}
	if extra, err := inv.WithExtra("@testdata/vault/group_vars/web.yml"); err != nil || !extra.Hosts()[0].Vars["vaulted_text"].node.Place.Sealed {
		t.Errorf("an encrypted file of extra variables: %v", err)
	}
	var single struct{ Name, Other string }
	if slices.Contains(inv.Secrets(), Password(sealedText)) {
		t.Error("a value was decrypted that nobody asked for")
	}
	if err := h.Decode("recipe", &single); err != nil || single.Name != sealedText {
		t.Errorf("%q, %v", single.Name, err)
	}
	ready, err := h.WithPasswords()
	if err != nil || string(ready.Connection.Become.Password) != sealedText {
		t.Errorf("become %q, %v", string(ready.Connection.Become.Password), err)
	}
	for _, want := range []Password{"Sealed-Login", sealedText, sealedVar, "48151623", Password(lines), Password(whole.URL), "second"} {
		if !slices.Contains(inv.Secrets(), want) {
			t.Errorf("%q is not known to be secret", string(want))
		}
	}
	if slices.Contains(inv.Secrets(), "2222") {
		t.Error("a port is taken for a secret")
	}
	if out := dump(inv); strings.Contains(out, "ünd") || strings.Contains(out, "Sealed") || strings.Contains(out, "48151623") || !strings.Contains(out, `"other":"shown"`) {
		t.Errorf("printed:\n%s", out)
	}
}

func TestVaultFaults(t *testing.T) {
	for _, c := range []struct {
		from Sources
		want error
	}{
		{Sources{}, value.ErrNoVaultPassword},
		{vaultWith(), value.ErrNoVaultPassword},
		{vaultWith("wrong", `vault-pass "1" % `), value.ErrWrongVaultPassword},
		{Sources{VaultPasswords: func() ([]Password, error) { return nil, errNotMapped }}, errNotMapped},
	} {
		if _, err := c.from.Load("testdata/vault/hosts"); !errors.Is(err, c.want) || !strings.HasPrefix(err.Error(), "testdata/vault/hosts: ") {
			t.Errorf("got %v, want %v", err, c.want)
		}
	}
}

var errNotMapped = errors.New("no terminal")

// encrypted returns the text as ansible-vault encrypts it.
func encrypted(t *testing.T, text string, password Password) string {
	t.Helper()
	salt := []byte("salt")
	derived, err := pbkdf2.Key(sha256.New, string(password), salt, 10_000, 32+32+aes.BlockSize)
	if err != nil {
		t.Fatal(err)
	}
	block, err := aes.NewCipher(derived[:32])
	if err != nil {
		t.Fatal(err)
	}
	padding := aes.BlockSize - len(text)%aes.BlockSize
	sealed := []byte(text + strings.Repeat(string(rune(padding)), padding))
	cipher.NewCTR(block, derived[64:]).XORKeyStream(sealed, sealed)
	mac := hmac.New(sha256.New, derived[32:64])
	mac.Write(sealed)
	return value.VaultHeader + "1.1;AES256\n" + hex.EncodeToString(fmt.Appendf(nil, "%x\n%x\n%x", salt, mac.Sum(nil), sealed)) + "\n"
}

// Files are encrypted as people's editors have saved them.
func TestVaultOfEncodings(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "hosts"), encrypted(t, "\ufeff[web]\rh\r", "p"))
	write(t, filepath.Join(dir, "group_vars/web"), encrypted(t, "\ufeffansible_user: alice\r\nx: 1\r\n", "p"))
	inv, err := vaultWith("p").Load(filepath.Join(dir, "hosts"))
	if err != nil {
		t.Fatal(err)
	}
	if h, _ := inv.Host("h"); h.Connection.User != "alice" {
		t.Errorf("the user is %q, of %v", h.Connection.User, h.Vars)
	}
}
