package sshca

import (
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/pem"
	"errors"
	"fmt"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// KeyPair is an Ed25519 key pair in OpenSSH's file formats.
type KeyPair struct {
	Private sh.Secret // openssh-key-v1 in PEM, without passphrase
	Public  string    // type, base64 and comment, ending in a line feed
}

// DeriveKey derives a key from a secret and a purpose, which also becomes the
// key's comment. The seed is HKDF-SHA256 (RFC 5869) of the secret, with no salt
// and the purpose as info. The result is deterministic, and reveals nothing
// about the secret or other derived keys, so only the secret needs to be
// stored.
//
// The secret must be at least 16 random bytes, and the purpose must be
// printable.
func DeriveKey(secret sh.Secret, purpose string) (KeyPair, error) {
	switch {
	case secret.Len() < 16:
		return KeyPair{}, fmt.Errorf("the key for %q: a secret of %d bytes is too short, want at least 16", purpose, secret.Len())
	case !plain(purpose):
		return KeyPair{}, errors.New("the purpose of a key is empty or has control characters")
	}
	seed, err := hkdf.Key(sha256.New, []byte(secret.Reveal()), nil, purpose, ed25519.SeedSize)
	if err != nil {
		return KeyPair{}, fmt.Errorf("the key for %q: %w", purpose, err)
	}
	private := ed25519.NewKeyFromSeed(seed)
	return KeyPair{
		Private: sh.NewSecret(string(pem.EncodeToMemory(&pem.Block{Type: "OPENSSH PRIVATE KEY", Bytes: wirePrivate(private, purpose)}))),
		Public:  ssh.KeyAlgoED25519 + " " + base64.StdEncoding.EncodeToString(wirePublic(private)) + " " + purpose + "\n",
	}, nil
}

// wirePublic encodes the public key in SSH wire format (RFC 8709, 4).
func wirePublic(key ed25519.PrivateKey) []byte {
	return ssh.Marshal(struct {
		Type string
		Key  []byte
	}{ssh.KeyAlgoED25519, key.Public().(ed25519.PublicKey)})
}

// wirePrivate encodes the private key in OpenSSH's format (PROTOCOL.key).
// Unlike ssh.MarshalPrivateKey it is deterministic: the check number only
// detects a wrong passphrase, so it need not be random here.
func wirePrivate(key ed25519.PrivateKey, comment string) []byte {
	public := wirePublic(key)
	check := binary.BigEndian.Uint32(public[len(public)-4:])
	list := ssh.Marshal(struct {
		Check, Again    uint32
		Type            string
		Public, Private []byte
		Comment         string
	}{check, check, ssh.KeyAlgoED25519, key.Public().(ed25519.PublicKey), key, comment})
	for i := byte(1); len(list)%8 != 0; i++ {
		list = append(list, i)
	}
	return append([]byte("openssh-key-v1\x00"), ssh.Marshal(struct {
		Cipher, KDF, Options string
		Keys                 uint32
		Public, List         []byte
	}{"none", "none", "", 1, public, list})...)
}
