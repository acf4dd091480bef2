package cachedfile

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/localos/filestamp"
)

const (
	maxText  = 1 << 20 // bytes that are kept of a file
	minWord  = 5       // bytes
	minQuote = 3       // bytes; a step may have a shorter text by chance
	maxMarks = 100
	shortSum = 7 // hex digits, as in the name of a release
)

// version is a file at some time. It may have secrets.
type version struct {
	stamp   filestamp.Stamp
	missing bool
	sum     string // empty unless it is a regular file that can be read
	text    string // without the white space around it
}

func read(path string) version {
	v := version{stamp: filestamp.Take(path)}
	info, err := os.Stat(path)
	v.missing = errors.Is(err, fs.ErrNotExist)
	if err != nil || !info.Mode().IsRegular() {
		return v
	}
	f, err := os.Open(path)
	if err != nil {
		return v
	}
	defer func() { _ = f.Close() }() // it was only read
	var head strings.Builder
	sum := sha256.New()
	kept, err := io.CopyN(io.MultiWriter(sum, &head), f, min(info.Size(), maxText))
	if err == nil {
		_, err = io.CopyN(sum, f, info.Size()-kept)
	}
	if err == nil {
		v.sum, v.text = fmt.Sprintf("%x", sum.Sum(nil)), strings.TrimSpace(head.String())
	}
	return v
}

// marks returns texts that can come from this version, but not from another: its digest, its content and its words.
func (v version) marks(other version) (all []string) {
	if v.sum == "" {
		return nil
	}
	for size := shortSum; size <= len(v.sum); size++ {
		all = append(all, v.sum[:size])
	}
	if v.text != "" && !contains(other.text, v.text) {
		all = append(all, v.text)
	}
	if !utf8.ValidString(v.text) {
		return all
	}
	seen := map[string]bool{}
	for word := range strings.FieldsFuncSeq(other.text, separates) {
		seen[word] = true
	}
	for word := range strings.FieldsFuncSeq(v.text, separates) {
		if isDistinctive(word) && !seen[word] && len(all) < maxMarks && !contains(other.text, word) {
			all = append(all, word)
		}
		seen[word] = true
	}
	return all
}

// leavesTrace reports whether some texts have what a later version has lost. It takes weaker signs than
// [version.marks], so the texts must be known to come from the file.
func (v version) leavesTrace(later version, texts []string) bool {
	if v.sum == later.sum {
		return false
	}
	quoted := func(part string) bool { return Quotes(texts, part) }
	if containsAny(texts, v.marks(later)) || slices.ContainsFunc(v.encodings(), quoted) {
		return true
	}
	old, now := strings.FieldsFunc(v.text, separates), strings.FieldsFunc(later.text, separates)
	lostLines := without(strings.Split(v.text, "\n"), strings.Split(later.text, "\n"))
	lostWords := without(old, append(now, "true", "false")) // most steps have those
	if slices.ContainsFunc(slices.Concat(lostLines, lostWords), quoted) {
		return true
	}
	lacks := func(word string) bool { return !containsAny(texts, []string{word}) }
	onlyGrew := len(old) > 0 && len(without(old, now)) == 0
	return onlyGrew && !slices.ContainsFunc(old[:min(len(old), maxMarks)], lacks) && slices.ContainsFunc(without(now, old), lacks)
}

func (v version) encodings() (all []string) {
	for _, text := range []string{v.text, v.text + "\n"} {
		all = append(all, base64.StdEncoding.EncodeToString([]byte(text)), hex.EncodeToString([]byte(text)))
	}
	return all
}

// sharesPart reports whether a step could use something that both versions have, such as a major version.
func (v version) sharesPart(other version) bool {
	between := func(r rune) bool { return !isAlphanumeric(r) }
	parts := setOf(strings.FieldsFunc(other.text, between))
	return utf8.ValidString(v.text) && slices.ContainsFunc(strings.FieldsFunc(v.text, between), func(part string) bool { return parts[part] })
}

// without returns only the first ones, since each takes a search of a step.
func without(texts, others []string) []string {
	known := setOf(others)
	rest := slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return known[text] })
	return rest[:min(len(rest), maxMarks)]
}

func setOf(texts []string) map[string]bool {
	set := map[string]bool{}
	for _, text := range texts {
		set[text] = true
	}
	return set
}

func (v version) isAmong(texts []string) bool {
	return v.text != "" && slices.ContainsFunc(texts, func(text string) bool { return strings.TrimSpace(text) == v.text })
}

// isDistinctive reports whether a step is unlikely to have a word by chance, as for a version or a key.
func isDistinctive(word string) bool {
	return len(word) >= minWord && strings.ContainsFunc(word, unicode.IsDigit)
}

// separates keeps a version number or an address in one word.
func separates(r rune) bool { return r != '.' && !isAlphanumeric(r) }

func isAlphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

func containsAny(texts, marks []string) bool {
	return slices.ContainsFunc(texts, func(text string) bool {
		return slices.ContainsFunc(marks, func(mark string) bool { return contains(text, mark) })
	})
}

// contains ignores a match within a longer word or number. The mark must not be empty.
func contains(text, mark string) bool {
	for from := 0; ; {
		i := strings.Index(text[from:], mark)
		if i < 0 {
			return false
		}
		before, _ := utf8.DecodeLastRuneInString(text[:from+i])
		from += i + len(mark)
		after, _ := utf8.DecodeRuneInString(text[from:])
		if !isAlphanumeric(before) && !isAlphanumeric(after) {
			return true
		}
	}
}
