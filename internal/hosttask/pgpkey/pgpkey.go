// Package pgpkey splits OpenPGP keyrings into public keys (RFC 9580). It verifies nothing.
package pgpkey

import (
	"bytes"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Key is a public key with its user IDs, signatures and subkeys.
type Key struct {
	Packets      []byte
	Fingerprints []string // in upper case; the primary key's, then those of the subkeys
}

// Has reports whether the key or a subkey has an ID or a fingerprint, in upper case.
func (k Key) Has(id string) bool {
	return slices.ContainsFunc(k.Fingerprints, func(f string) bool { return strings.HasSuffix(f, id) })
}

// Armor returns the key as text. Older versions of rpm need the checksum.
func (k Key) Armor() string {
	crc := uint32(0xb704ce)
	for _, b := range k.Packets {
		crc ^= uint32(b) << 16
		for range 8 {
			crc <<= 1
			if crc&0x1000000 != 0 {
				crc ^= 0x1864cfb
			}
		}
	}
	var text strings.Builder
	for line := range slices.Chunk(k.Packets, 48) {
		text.WriteString(base64.StdEncoding.EncodeToString(line) + "\n")
	}
	sum := base64.StdEncoding.EncodeToString(binary.BigEndian.AppendUint32(nil, crc)[1:])
	return "-----BEGIN PGP PUBLIC KEY BLOCK-----\n\n" + text.String() + "=" + sum + "\n-----END PGP PUBLIC KEY BLOCK-----\n"
}

var block = lazyregexp.New(`(?s)-----BEGIN PGP PUBLIC KEY BLOCK-----(.*?)-----END PGP PUBLIC KEY BLOCK-----`)

// Armored reports whether data has a key as text.
func Armored(data []byte) bool { return block().Match(data) }

func dearmor(data []byte) (packets []byte, err error) {
	for _, m := range block().FindAllSubmatch(data, -1) {
		var text []byte
		for line := range bytes.Lines(m[1]) {
			line = bytes.TrimSpace(line)
			if !bytes.Contains(line, []byte(":")) && (len(line) != 5 || line[0] != '=') {
				text = append(text, line...)
			}
		}
		if packets, err = base64.StdEncoding.AppendDecode(packets, text); err != nil {
			return nil, errDamaged
		}
	}
	return packets, nil
}

var errDamaged = errors.New("it is not an OpenPGP public key, or is damaged")

// Parse returns the keys in a keyring, which is binary or has blocks of ASCII armor.
func Parse(data []byte) (keys []Key, err error) {
	const publicKey, publicSubkey = 6, 14
	if Armored(data) {
		if data, err = dearmor(data); err != nil {
			return nil, err
		}
	}
	for len(data) > 0 {
		tag, body, rest, ok := Packet(data)
		if tag == publicKey {
			keys = append(keys, Key{})
		}
		if !ok || keys == nil {
			return nil, errDamaged
		}
		k := &keys[len(keys)-1]
		k.Packets = append(k.Packets, data[:len(data)-len(rest)]...)
		if tag == publicKey || tag == publicSubkey {
			k.Fingerprints = append(k.Fingerprints, fingerprint(body))
		}
		data = rest
	}
	return keys, nil
}

func fingerprint(body []byte) string {
	if len(body) > 0 && body[0] > 4 {
		return fmt.Sprintf("%X", sha256.Sum256(append(binary.BigEndian.AppendUint32([]byte{0x95 + body[0]}, uint32(len(body))), body...)))
	}
	return fmt.Sprintf("%X", sha1.Sum(append(binary.BigEndian.AppendUint16([]byte{0x99}, uint16(len(body))), body...)))
}

// Packet splits off the first packet (section 4.2). Key packets always have a definite length.
func Packet(b []byte) (tag byte, body, rest []byte, ok bool) {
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
		return 0, nil, nil, false
	}
	return tag, b[skip:end], b[end:], true
}
