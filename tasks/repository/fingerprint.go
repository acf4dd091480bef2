package repository

import (
	"crypto/sha1"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
)

const (
	keyBegin = "-----BEGIN PGP PUBLIC KEY BLOCK-----"
	keyEnd   = "-----END PGP PUBLIC KEY BLOCK-----"
)

// fingerprint returns the lower-case fingerprint of an ASCII-armoured OpenPGP
// public key (RFC 9580, sections 5.5.4 and 6). It fails if there is more than
// one key.
func fingerprint(armoured string) (string, error) {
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
		tag, body, rest, err := packet(packets)
		switch {
		case err != nil:
			return "", err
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

// packet splits off the first packet (RFC 9580, section 4.2). Key packets
// always have a definite length.
func packet(b []byte) (tag byte, body, rest []byte, err error) {
	var head [6]byte
	copy(head[:], b)
	var skip, length int64
	switch first := head[0]; {
	case first&0xc0 == 0x80 && first&3 < 3: // the older format
		tag, skip = first>>2&0xf, 1+int64(1)<<(first&3)
		for _, digit := range head[1:skip] {
			length = length<<8 | int64(digit)
		}
	case first&0xc0 == 0xc0 && head[1] < 192:
		tag, skip, length = first&0x3f, 2, int64(head[1])
	case first&0xc0 == 0xc0 && head[1] < 224:
		tag, skip, length = first&0x3f, 3, int64(head[1]-192)<<8+int64(head[2])+192
	case first&0xc0 == 0xc0 && head[1] == 255:
		tag, skip, length = first&0x3f, 6, int64(binary.BigEndian.Uint32(head[2:]))
	}
	end := skip + length
	if skip == 0 || int64(len(b)) < end {
		return 0, nil, nil, errors.New("repository: Key is truncated or damaged")
	}
	return tag, b[skip:end], b[end:], nil
}
