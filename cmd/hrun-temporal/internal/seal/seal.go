// Package seal encrypts what hrun stores in Temporal, with the key that clients and workers
// share.
package seal

import (
	"crypto/cipher"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"golang.org/x/crypto/chacha20poly1305"
)

const (
	keyPrefix = "HRUN-TEMPORAL-KEY-1:"
	version   = 1 // the first byte of sealed data
)

// ErrKey says that data was sealed with another key or label, or was altered.
var ErrKey = errors.New("sealed with another key, or altered")

// Key is an XChaCha20-Poly1305 key.
type Key struct{ aead cipher.AEAD }

// Generate writes a new key to a file that only its owner can read. The file must not exist.
func Generate(path string) error {
	secret := make([]byte, chacha20poly1305.KeySize)
	rand.Read(secret)
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s already exists; remove it first if no run needs its key", path)
	} else if err != nil {
		return fmt.Errorf("cannot create the key file: %w", err)
	}
	_, err = fmt.Fprintln(f, keyPrefix+base64.RawURLEncoding.EncodeToString(secret))
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}

// Load reads a file that [Generate] has written. Editors may have added white space or a byte
// order mark.
func Load(path string) (*Key, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("cannot read the key file: %w", err)
	}
	encoded, ok := strings.CutPrefix(strings.TrimSpace(strings.TrimPrefix(string(text), "\ufeff")), keyPrefix)
	secret, undecodable := base64.RawURLEncoding.DecodeString(encoded)
	aead, err := chacha20poly1305.NewX(secret)
	if !ok || undecodable != nil || err != nil {
		return nil, fmt.Errorf("%s does not hold a key from the keygen command", path)
	}
	return &Key{aead}, nil
}

// Seal encrypts data. The label says where it belongs, and is needed to open it.
func (k *Key) Seal(label string, data []byte) []byte {
	head := make([]byte, 1+k.aead.NonceSize(), 1+k.aead.NonceSize()+len(data)+k.aead.Overhead())
	head[0] = version
	rand.Read(head[1:])
	return k.aead.Seal(head, head[1:], data, []byte(label))
}

// Open reverses [Key.Seal].
func (k *Key) Open(label string, sealed []byte) ([]byte, error) {
	head := 1 + k.aead.NonceSize()
	if len(sealed) < head {
		return nil, ErrKey
	}
	if sealed[0] != version {
		return nil, fmt.Errorf("sealed in format %d, which needs a newer release of hrun", sealed[0])
	}
	data, err := k.aead.Open(nil, sealed[1:head], sealed[head:], []byte(label))
	if err != nil {
		return nil, ErrKey
	}
	return data, nil
}
