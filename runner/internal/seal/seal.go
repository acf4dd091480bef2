// Package seal protects what a saved plan must not give away, with the secret that signs the plan.
package seal

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"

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
