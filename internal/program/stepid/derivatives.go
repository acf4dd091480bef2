package stepid

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"encoding/hex"
	"slices"
	"strings"

	"golang.org/x/crypto/bcrypt"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

const (
	unmistakable = 8  // characters, from which two random values are not equal by chance
	maxBcrypts   = 16 // each comparison is slow by design
)

var (
	token      = lazyregexp.New(`[\w+/-]{8,}=*`)
	bcryptHash = lazyregexp.New(`\$2[aby]\$\d\d\$[./[:alnum:]]{53}`)
)

// derivatives recognizes the new values of steps, and their usual digests and encodings.
type derivatives struct {
	whole, begun map[string]*difference // by a value or a token, and by the beginning of what is made from one
	tokens       []string
	bcrypts      int
}

func (all *derivatives) add(d *difference, isFresh func(string) bool) {
	if all.whole == nil {
		all.whole, all.begun = map[string]*difference{}, map[string]*difference{}
	}
	for _, v := range d.added {
		if len(v) >= unmistakable && isFresh(v) {
			all.whole[v] = d
		}
	}
	for _, text := range slices.Concat(d.tokens(), d.Texts) {
		if !isFresh(text) || len(text) < unmistakable {
			continue
		}
		all.whole[text] = d
		all.tokens = append(all.tokens, text)
		data := []byte(text)
		all.whole[base64.StdEncoding.EncodeToString(data)] = d
		for _, sum := range [][]byte{new(md5.Sum(data))[:], new(sha1.Sum(data))[:], new(sha256.Sum256(data))[:], new(sha512.Sum512(data))[:]} {
			all.begun[hex.EncodeToString(sum)[:unmistakable]] = d
			all.whole[base64.StdEncoding.EncodeToString(sum)] = d
		}
	}
}

// sourceOf returns the step from which the content has something, or nil.
func (all *derivatives) sourceOf(c Content) *difference {
	for _, v := range slices.Concat(c.values(), c.tokens(), c.words()) {
		if d := all.whole[v]; d != nil {
			return d
		}
		if d := all.begun[strings.ToLower(v[:min(len(v), unmistakable)])]; d != nil {
			return d
		}
	}
	for _, hash := range bcryptHash().FindAllString(strings.Join(c.Texts, " "), -1) {
		for _, text := range all.tokens[:min(len(all.tokens), maxBcrypts-all.bcrypts)] {
			all.bcrypts++
			if bcrypt.CompareHashAndPassword([]byte(hash), []byte(text)) == nil {
				return all.whole[text]
			}
		}
	}
	return nil
}

func (c Content) tokens() []string { return token().FindAllString(strings.Join(c.Texts, " "), -1) }
