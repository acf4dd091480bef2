package cloudinit

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var (
	// encoded is a word of base64: of a private key, or of a file's content.
	encoded = lazyregexp.New(`^[A-Za-z0-9+/]+={0,2}$`)

	// open matches base64-like words that are not secret: lower-case paths and SSH
	// public keys.
	open = lazyregexp.New(`^(/[a-z/]+|AAAA.*)$`)

	// password is a line that sets one, hashed or not.
	password = lazyregexp.New(`^(?:- *)?(?:plain_text_passwd|hashed_passwd|passwd|password): *(.+)$`)
)

// encodedWord is the minimum length of a word that is treated as an encoded
// secret.
const encodedWord = 40

// Secrets returns the values in the seed that look secret, for masking:
// passwords, and base64 such as private keys and file contents. A task that
// writes a seed should return them too (see tasks.Secretive). It must still not
// show the seed's text, which may hold other secrets; show [Seed.Digest]
// instead.
func (s Seed) Secrets() []sh.Secret {
	var secrets []sh.Secret
	for _, f := range s.Files() {
		content, keys := withoutKeys(f.Content)
		secrets = append(secrets, keys...)
		key := false // in the lines of one
		for line := range strings.Lines(content) {
			line = strings.TrimSpace(line)
			words := strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune(` "',[]`, r) })
			for _, word := range words {
				if encoded().MatchString(word) && (key && word == line || len(word) >= encodedWord && (word == line || !open().MatchString(word))) {
					secrets = append(secrets, sh.NewSecret(word))
				}
			}
			if set := password().FindStringSubmatch(line); set != nil {
				secrets = append(secrets, sh.NewSecret(strings.Trim(set[1], `"'`)))
			}
			key = len(words) == 1 && encoded().MatchString(line) && (key || len(line) >= encodedWord)
		}
	}
	return secrets
}
