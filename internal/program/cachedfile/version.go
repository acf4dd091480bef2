package cachedfile

import (
	"crypto/sha256"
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
	size    int64  // in bytes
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
		v.size, v.sum, v.text = info.Size(), fmt.Sprintf("%x", sum.Sum(nil)), strings.TrimSpace(head.String())
	}
	return v
}

// Original is a file of any size, as a cache has read it.
type Original struct {
	path  string
	stamp filestamp.Stamp
	sum   string
}

// OriginalOf reads a file.
func OriginalOf(path string) Original {
	v := read(path)
	return Original{path, v.stamp, v.sum}
}

// Outdated reports whether the file has other content now. A cleanup does not outdate what was read.
func (o Original) Outdated() bool {
	if o.stamp.Current() {
		return false
	}
	now := read(o.path)
	return !now.missing && now.sum != o.sum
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
