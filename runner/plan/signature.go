package plan

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Signature proves that a plan was written by a holder of a key, and not altered
// since: it is an HMAC-SHA-256 of every byte of the file before it. The zero value
// is that of a plan without one.
type Signature struct {
	body []byte
	mac  string
}

// IsZero reports whether the plan has no signature.
func (s Signature) IsZero() bool { return s.mac == "" }

// By reports whether the plan was signed with the key and has not been altered.
func (s Signature) By(key sh.Secret) bool {
	return !s.IsZero() && !key.IsZero() && hmac.Equal([]byte(s.mac), []byte(mac(key, "plan", string(s.body))))
}

// Digest returns the digest of a file that a plan was made with, given the SHA-256 of its
// content. It is keyed, so that a password in the file cannot be guessed from it.
func Digest(key sh.Secret, path string, sum [sha256.Size]byte) string {
	return mac(key, "file", path, string(sum[:]))
}

// mac returns a code of the texts, none of which but the last holds a zero byte.
func mac(key sh.Secret, texts ...string) string {
	h := hmac.New(sha256.New, []byte(key.Reveal()))
	for i, text := range texts {
		if i > 0 {
			h.Write([]byte{0})
		}
		h.Write([]byte(text))
	}
	return hex.EncodeToString(h.Sum(nil))
}

// sign returns the text of a plan, which is an object in JSON, with a signature as
// its last member.
func sign(text []byte, key sh.Secret) []byte {
	body := append(bytes.TrimSuffix(text, []byte("\n}")), ",\n"...)
	return append(body, signed(mac(key, "plan", string(body)))...)
}

// signed returns what follows the body of a signed plan.
func signed(mac string) string { return `  "mac": "` + mac + "\"\n}" }

// signatureOf returns the signature of a file. One that is not at its end matches no key.
func signatureOf(text []byte, mac string) Signature {
	body, _ := bytes.CutSuffix(bytes.TrimSuffix(text, []byte("\n")), []byte(signed(mac)))
	return Signature{body, mac}
}
