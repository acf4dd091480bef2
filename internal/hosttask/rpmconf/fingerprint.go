package rpmconf

import (
	"crypto/sha1"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/pgpkey"
)

const (
	keyBegin = "-----BEGIN PGP PUBLIC KEY BLOCK-----"
	keyEnd   = "-----END PGP PUBLIC KEY BLOCK-----"
)

// Fingerprint returns the lower-case fingerprint of an ASCII-armoured OpenPGP
// public key (RFC 9580, sections 5.5.4 and 6). It fails if there is more than
// one key.
func Fingerprint(armoured string) (string, error) {
	text := strings.TrimSpace(strings.ReplaceAll(armoured, "\r\n", "\n"))
	if strings.Contains(text, "PRIVATE KEY") {
		return "", errors.New("repository: Key is a private key; use the public key")
	}
	text, begins := strings.CutPrefix(text, keyBegin+"\n")
	text, ends := strings.CutSuffix(text, "\n"+keyEnd)
	_, text, separated := strings.Cut("\n"+text, "\n\n") // after the headers
	if !begins || !ends || !separated || strings.Contains(text, "-----") {
		return "", errors.New("repository: Key must be a single complete ASCII-armoured OpenPGP public key block")
	}
	text, _, _ = strings.Cut(text, "\n=") // before the checksum
	packets, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(text), ""))
	if err != nil {
		return "", fmt.Errorf("repository: the Key cannot be read: %w", err)
	}
	return fingerprintOf(packets)
}

// fingerprintOf returns the fingerprint of the only key in packets.
func fingerprintOf(packets []byte) (string, error) {
	const publicKey = 6
	found := ""
	for len(packets) > 0 {
		tag, body, rest, ok := pgpkey.Packet(packets)
		switch {
		case !ok:
			return "", errors.New("repository: Key is truncated or damaged")
		case found == "" && tag != publicKey:
			return "", errors.New("repository: the Key is not an OpenPGP public key")
		case tag == publicKey && found != "":
			return "", errors.New("repository: Key contains several keys: use one task per key")
		case tag == publicKey && (len(body) == 0 || body[0] != 4):
			return "", errors.New("repository: Key is not a version 4 key, which rpm requires")
		case tag == publicKey:
			digest := sha1.Sum(append(binary.BigEndian.AppendUint16([]byte{0x99}, uint16(len(body))), body...))
			found = hex.EncodeToString(digest[:])
		}
		packets = rest
	}
	if found == "" {
		return "", errors.New("repository: the Key is empty")
	}
	return found, nil
}
