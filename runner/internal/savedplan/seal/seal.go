// Package seal protects what a saved plan must not give away, with the secret that signs the plan.
package seal

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Key is that secret. The zero value stands for none: its digests still tell a change, but let a short
// text be guessed.
type Key struct{ Secret sh.Secret }

// ID tells the key from others. It is empty for none.
func (k Key) ID() string {
	if k.Secret.IsZero() {
		return ""
	}
	return k.Digest("key", "")[:16]
}

// Digest identifies a text of some kind, in 64 hex digits.
func (k Key) Digest(kind, text string) string {
	// The prefix keeps it from ever being the signature of a plan.
	h := hmac.New(sha256.New, []byte(k.Secret.Reveal()))
	h.Write([]byte("seal\x00" + kind + "\x00" + text))
	return hex.EncodeToString(h.Sum(nil))
}

// Task returns the keyed form of a task's digest.
func (k Key) Task(digest string) string { return k.Digest("task", digest) }

// Encrypt returns the values as one text, which is empty if there are none.
func (k Key) Encrypt(values map[string][]byte) string {
	if len(values) == 0 {
		return ""
	}
	plain, _ := json.Marshal(values) // never fails
	return base64.StdEncoding.EncodeToString(k.cipher().Seal(nil, nil, plain, nil))
}

// Decrypt reverses [Key.Encrypt].
func (k Key) Decrypt(text string) (values map[string][]byte, err error) {
	data, err := base64.StdEncoding.DecodeString(text)
	if err == nil {
		data, err = k.cipher().Open(nil, nil, data, nil)
	}
	if err == nil {
		err = json.Unmarshal(data, &values)
	}
	return values, err
}

func (k Key) cipher() cipher.AEAD {
	key, _ := hex.DecodeString(k.Digest("values", "")) // none of these fails with 32 bytes
	block, _ := aes.NewCipher(key)
	gcm, _ := cipher.NewGCMWithRandomNonce(block)
	return gcm
}
