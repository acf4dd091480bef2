// Package sshkey compares and inspects SSH public keys.
package sshkey

import (
	"bytes"
	"crypto/rsa"

	"golang.org/x/crypto/ssh"
)

// Equal reports whether two keys are equal.
func Equal(a, b ssh.PublicKey) bool { return bytes.Equal(a.Marshal(), b.Marshal()) }

// Plain returns the key that a certificate is about, or the key itself.
func Plain(key ssh.PublicKey) ssh.PublicKey {
	if certificate, ok := key.(*ssh.Certificate); ok {
		return certificate.Key
	}
	return key
}

// ShortRSA reports whether the key is an RSA key with fewer bits.
func ShortRSA(key ssh.PublicKey, bits int) bool {
	public, ok := Plain(key).(ssh.CryptoPublicKey)
	if !ok {
		return false
	}
	k, ok := public.CryptoPublicKey().(*rsa.PublicKey)
	return ok && k.N.BitLen() < bits
}
