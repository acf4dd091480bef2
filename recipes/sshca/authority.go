package sshca

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"strings"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// CA is an SSH certificate authority: the key that signs user certificates. The zero
// value is not usable; call [NewCA].
type CA struct{ signer ssh.Signer }

// NewCA returns the SSH CA whose key is in secret. A 32-byte secret, which is
// what a secret store generates, is an Ed25519 seed (RFC 8032, 5.1.5).
// "ssh-agent PUBLIC-KEY" refers to that key in the agent at $SSH_AUTH_SOCK,
// which then makes each signature. Anything else must be a private key from
// ssh-keygen(1), without a passphrase. Errors never quote the secret.
func NewCA(secret sh.Secret) (CA, error) {
	signer, err := signer(secret)
	return CA{signer}, err
}

func signer(secret sh.Secret) (ssh.Signer, error) {
	switch secret.Len() {
	case 0:
		return nil, errors.New("the key is empty")
	case ed25519.SeedSize:
		return ssh.NewSignerFromKey(ed25519.NewKeyFromSeed([]byte(secret.Reveal())))
	}
	signer, err := parseSigner(secret.Reveal())
	var locked *ssh.PassphraseMissingError
	switch {
	case errors.As(err, &locked):
		return nil, errors.New("the key is protected by a passphrase; load it into ssh-agent (https://github.com/hrun-dev/hrun/blob/main/docs/operate/ssh-ca.md), or remove the passphrase from a copy with: ssh-keygen -p -N '' -f COPY")
	case err != nil: // it is not shown: it may quote the secret
		return nil, fmt.Errorf("the key (%d bytes) is not a %d-byte seed, an OpenSSH private key or \"ssh-agent PUBLIC-KEY\"", secret.Len(), ed25519.SeedSize)
	}
	if _, err := parseKey(string(ssh.MarshalAuthorizedKey(signer.PublicKey()))); err != nil {
		return nil, err
	}
	return signer, nil
}

func parseSigner(text string) (ssh.Signer, error) {
	if public, ok := strings.CutPrefix(text, "ssh-agent "); ok {
		key, _, err := publicKey(public)
		return agentSigner{key}, err
	}
	return ssh.ParsePrivateKey([]byte(text))
}

// PublicKey returns the CA's public key for [Trust].CA: an authorized_keys line
// (sshd(8)) without options or comment, ending in a newline.
func (a CA) PublicKey() string { return string(ssh.MarshalAuthorizedKey(a.signer.PublicKey())) }

// Signer returns the CA's key, for callers that sign certificates themselves.
func (a CA) Signer() ssh.Signer { return a.signer }
