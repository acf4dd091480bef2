// Package pwhash hashes passwords in the formats of crypt(3), with the defaults of
// Ansible's password_hash. Errors never quote the password or the salt.
package pwhash

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/secret/pwhash/unixcrypt"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

const alphabet = unixcrypt.Alphabet

// Options say how to hash. Only Scheme is required.
type Options struct {
	Scheme   string // sha512, sha256 or md5, each with or without _crypt, or bcrypt or blowfish
	Salt     string // empty for a random one
	SaltSize int    // characters of a random salt; zero for the most that the scheme takes
	Rounds   int    // for bcrypt, their logarithm; zero for the default
	Ident    string // the version of bcrypt; empty for 2b
}

type scheme struct {
	saltSize, rounds, minRounds, maxRounds int

	hash func(ctx context.Context, password []byte, o Options) string
}

func find(name string) (scheme, error) {
	switch strings.TrimSuffix(name, "_crypt") {
	case "sha512":
		return scheme{16, 656_000, 1000, 999_999_999, sha512Crypt}, nil
	case "sha256":
		return scheme{16, 535_000, 1000, 999_999_999, sha256Crypt}, nil
	case "md5":
		return scheme{8, 1000, 1000, 1000, md5Crypt}, nil
	case "bcrypt", "blowfish":
		return scheme{bcryptSaltSize, 12, 4, 31, bcrypt}, nil
	}
	err := errors.New("hrun does not support this hash type; use sha512_crypt, sha256_crypt, md5_crypt or bcrypt")
	if passlibScheme().MatchString(name) {
		err = unmet.Mark(err)
	}
	return scheme{}, err
}

// passlibScheme matches the names that Ansible may find in passlib. It fails for any other, too.
var passlibScheme = lazyregexp.New(`_|crypt|^(?:argon2|fshp|htdigest|lmhash|msdcc|mssql|mysql|nthash|oracle|phpass|plaintext|scram)\d*$`)

// NewSalt returns a random salt for a scheme.
func NewSalt(scheme string) (string, error) {
	s, err := find(scheme)
	return randomSalt(s.saltSize), err
}

func randomSalt(size int) string {
	salt := make([]byte, size)
	rand.Read(salt)
	for i, b := range salt {
		salt[i] = alphabet[b%64]
	}
	return string(salt)
}

// Hash returns the hash of a password as /etc/shadow has it.
func Hash(ctx context.Context, password string, o Options) (string, error) {
	s, err := find(o.Scheme)
	if err != nil {
		return "", err
	}
	if o.Salt == "" {
		o.Salt = randomSalt(min(max(0, cmp.Or(o.SaltSize, s.saltSize)), s.saltSize))
	}
	o.Rounds, o.Ident = cmp.Or(o.Rounds, s.rounds), cmp.Or(o.Ident, "2b")
	switch isBcrypt := s.saltSize == bcryptSaltSize; {
	case strings.Trim(o.Salt, alphabet) != "":
		return "", errors.New("a salt may only have letters, digits, dots and slashes")
	case isBcrypt && len(o.Salt) != s.saltSize:
		return "", fmt.Errorf("the salt must have exactly %d characters", s.saltSize)
	case len(o.Salt) > s.saltSize:
		return "", fmt.Errorf("the salt may have at most %d characters", s.saltSize)
	case o.Rounds < s.minRounds || o.Rounds > s.maxRounds:
		return "", fmt.Errorf("the rounds must be from %d to %d", s.minRounds, s.maxRounds)
	case isBcrypt && !slices.Contains([]string{"2a", "2b", "2y"}, o.Ident):
		return "", errors.New("the ident must be 2a, 2b or 2y")
	case len(password) > 4096 || strings.Contains(password, "\x00"):
		return "", errors.New("a password may have at most 4096 bytes, and no null byte")
	}
	hash := s.hash(ctx, []byte(password), o)
	if ctx.Err() != nil {
		return "", context.Cause(ctx)
	}
	return hash, nil
}
