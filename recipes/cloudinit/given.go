package cloudinit

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
)

// Text is a user-supplied file. The zero value means none.
type Text struct {
	Name string // of the file, for errors
	Text string
}

func (t Text) given() bool { return t != Text{} }

// Files holds user-supplied files. They may contain placeholders for
// per-machine values:
//
//	#HOSTNAME#     in all of them      the machine's name, in lower case
//	#UUID#         in meta-data and    a number that changes only when the
//	               network-config      content of the seed does
//	#SSH-PUB-KEY#  in user-data        the user's public key
//
// It is an error if a placeholder remains, if the user-data has no valid
// header, or if a YAML file cannot be parsed.
type Files struct {
	UserData, MetaData, NetworkConfig Text
}

// The placeholders.
const (
	hostnamePlaceholder = "#HOSTNAME#"
	uuidPlaceholder     = "#UUID#"
	keyPlaceholder      = "#SSH-PUB-KEY#"
)

// errNoKey reports that user-data needs a public key, but none is set.
var errNoKey = errors.New("the file has the placeholder " + keyPlaceholder + ", but no public key is set to replace it")

// filled replaces the placeholders in the user's files, and validates the
// result.
func (f Files) filled(s Seed, i Instance) (Seed, error) {
	host := func(given Text, text string) string {
		if !given.given() {
			return text
		}
		return strings.ReplaceAll(text, hostnamePlaceholder, i.hostname())
	}
	s.UserData, s.MetaData, s.NetworkConfig = host(f.UserData, s.UserData), host(f.MetaData, s.MetaData), host(f.NetworkConfig, s.NetworkConfig)
	if f.UserData.given() && strings.Contains(s.UserData, keyPlaceholder) {
		key := strings.TrimSpace(i.Key)
		if key == "" {
			return s, fmt.Errorf("%s: %w", f.UserData.Name, errNoKey)
		}
		s.UserData = strings.ReplaceAll(s.UserData, keyPlaceholder, key)
	}
	number := uuid(i.Name, s)
	if f.MetaData.given() {
		s.MetaData = strings.ReplaceAll(s.MetaData, uuidPlaceholder, number)
	}
	if f.NetworkConfig.given() {
		s.NetworkConfig = strings.ReplaceAll(s.NetworkConfig, uuidPlaceholder, number)
	}
	return s, errors.Join(
		f.UserData.check(s.UserData, checkUserData),
		f.MetaData.check(s.MetaData, checkMapping),
		f.NetworkConfig.check(s.NetworkConfig, checkMapping),
	)
}

// uuid derives a version 8 UUID (RFC 9562, 5.8) from the machine's name and
// seed.
func uuid(machine string, s Seed) string {
	sum := sha256.Sum256([]byte(machine + "\n" + s.Digest()))
	b := sum[:16]
	b[6] = b[6]&0x0f | 0x80
	b[8] = b[8]&0x3f | 0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}
