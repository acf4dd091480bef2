package postgresql

import (
	"crypto/hmac"
	"crypto/md5"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var (
	md5Form   = lazyregexp.New(`^md5[0-9a-f]{32}$`)
	scramForm = lazyregexp.New(`^SCRAM-SHA-256\$(\d{1,7}):([A-Za-z0-9+/=]+)\$[A-Za-z0-9+/=]+:[A-Za-z0-9+/=]+$`)
)

func isVerifier(text string) bool {
	return md5Form().MatchString(text) || scramForm().MatchString(text)
}

// verifier returns what to set as the password. A plan cannot draw a random salt, but a salt
// only has to be unique: it follows from the server, the role and the previous verifier.
func (r Role) verifier(s roleState, old string) string {
	password := r.Password.Reveal()
	switch {
	case isVerifier(password):
		return password
	case s.Encryption == "md5":
		return md5Verifier(password, r.Name)
	case strings.ContainsFunc(password, func(r rune) bool { return r > unicode.MaxASCII }):
		return password // the server normalizes it (RFC 4013)
	}
	salt := sha256.Sum256([]byte(s.Cluster + "\x00" + r.Name + "\x00" + old))
	return scramVerifier(password, salt[:16], 4096)
}

// matches reports whether a stored verifier is that of the password.
func (r Role) matches(stored string) bool {
	password := r.Password.Reveal()
	if isVerifier(password) {
		return stored == password
	}
	m := scramForm().FindStringSubmatch(stored)
	if m == nil {
		return stored == md5Verifier(password, r.Name)
	}
	rounds, _ := strconv.Atoi(m[1]) // a few digits
	salt, err := base64.StdEncoding.DecodeString(m[2])
	return err == nil && (stored == scramVerifier(password, salt, rounds) || stored == scramVerifier(prepared(password), salt, rounds))
}

// prepared returns a password as SASLprep maps and normalizes it (RFC 4013). The server hashes that,
// unless it has a character that the RFC prohibits.
func prepared(password string) string {
	return norm.NFKC.String(strings.Map(func(r rune) rune {
		switch {
		case unicode.Is(unicode.Zs, r) || r == 0x200B:
			return ' '
		case strings.ContainsRune("\u00AD\u034F\u1806\u180B\u180C\u180D\u200C\u200D\u2060\uFEFF", r) || 0xFE00 <= r && r <= 0xFE0F:
			return -1
		}
		return r
	}, password))
}

func md5Verifier(password, role string) string {
	return fmt.Sprintf("md5%x", md5.Sum([]byte(password+role)))
}

// scramVerifier follows RFC 5802 and RFC 5803.
func scramVerifier(password string, salt []byte, rounds int) string {
	salted, err := pbkdf2.Key(sha256.New, password, salt, rounds, sha256.Size)
	if err != nil {
		return password // in FIPS mode; the server hashes it then
	}
	key := func(name string) []byte {
		mac := hmac.New(sha256.New, salted)
		mac.Write([]byte(name))
		return mac.Sum(nil)
	}
	stored, text := sha256.Sum256(key("Client Key")), base64.StdEncoding.EncodeToString
	return fmt.Sprintf("SCRAM-SHA-256$%d:%s$%s:%s", rounds, text(salt), text(stored[:]), text(key("Server Key")))
}
