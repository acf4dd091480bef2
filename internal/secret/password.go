package secret

import (
	"crypto/sha256"
	"fmt"
	"math/big"
	"strings"
	"unicode"
	"unicode/utf8"
)

// PasswordLength is the number of letters and digits in a generated password.
const PasswordLength = 32

// Password returns a stored secret as text: itself if it is text, and otherwise letters and digits
// that are derived from it. Hosts keep the result, so the derivation must never change.
func Password(stored string) string {
	isBinary := func(r rune) bool { return unicode.IsControl(r) && !unicode.IsSpace(r) }
	if utf8.ValidString(stored) && !strings.ContainsFunc(stored, isBinary) {
		return stored
	}
	sum := sha256.Sum256([]byte("hrun password\n" + stored))
	digits := fmt.Sprintf("%0*s", PasswordLength, new(big.Int).SetBytes(sum[:]).Text(62))
	return digits[len(digits)-PasswordLength:]
}

// CheckStoredName rejects names that could collide with another secret or with a store's own files.
func CheckStoredName(name string) error {
	if name == "" || name[0] == '.' || strings.HasSuffix(name, ".age") {
		return fmt.Errorf("invalid secret name %q: it must not be empty, start with a dot or end in .age", name)
	}
	return nil
}
