package buildwrites

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

const maxFile = 1 << 20 // bytes

// file is one that has changed during the running build.
type file struct {
	kept, seen []byte // as that build and the latest one have left it; see [read]
	modified   time.Time

	mayBeOutdated bool // see [Guard.NoteChange]
	pinned        bool
}

// read returns nil if the file is missing, or too large to keep.
func read(path string) []byte {
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() > maxFile {
		return nil
	}
	content, _ := os.ReadFile(path) // nil on failure
	return content
}

func (f *file) wasWrittenAgain(path string) bool {
	info, err := os.Lstat(path)
	return err == nil && !info.ModTime().Equal(f.modified)
}

func wordsOf(content []byte) map[string]bool {
	words := map[string]bool{}
	for word := range bytes.FieldsFuncSeq(content, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`"',:;=@`, r) }) {
		words[string(word)] = true
	}
	return words
}

func (f *file) lostWords() (lost []string) {
	now := wordsOf(f.seen)
	for word := range wordsOf(f.kept) {
		if !now[word] {
			lost = append(lost, word)
		}
	}
	return lost
}

// sharesNewWord reports whether the latest build agrees with another on a word that the running one has not written.
func (f *file) sharesNewWord(other []byte) bool {
	old, others := wordsOf(f.kept), wordsOf(other)
	for word := range wordsOf(f.seen) {
		if others[word] && !old[word] {
			return true
		}
	}
	return other != nil && bytes.Equal(other, f.seen)
}

func (f *file) restore(path string) error {
	if mayBeDatabase(f.seen) {
		return errors.New("another program may have it open")
	}
	err := os.WriteFile(path, f.kept, 0o600) // it exists, and so keeps its mode
	if err != nil {
		return err
	}
	f.seen = f.kept
	return os.Chtimes(path, time.Time{}, f.modified)
}

func mayBeDatabase(content []byte) bool {
	const smallestPage = 512
	isText := utf8.Valid(content) && bytes.IndexByte(content, 0) < 0
	return !isText && len(content)%smallestPage == 0
}
