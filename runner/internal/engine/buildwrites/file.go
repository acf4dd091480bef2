package buildwrites

import (
	"bytes"
	"errors"
	"os"
	"slices"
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
	wasRead       bool // perhaps, during a build and before that has written it
	isUsed        bool // a step names it, or has one of its values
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

func wordsOf(content []byte) []string {
	return strings.FieldsFunc(string(content), func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`"',:;=@`, r) })
}

// hasLostValue reports whether the hosts have a word that the file no longer has.
func (f *file) hasLostValue(hosts Hosts) bool {
	const shortestValue = 6
	now := map[string]bool{}
	for _, word := range wordsOf(f.seen) {
		now[word] = true
	}
	return slices.ContainsFunc(wordsOf(f.kept), func(word string) bool { return len(word) >= shortestValue && !now[word] && hosts.Have(word) })
}

// variesOnly reports whether the latest build differs from the running one only where it differs from another too.
func (f *file) variesOnly(other []byte) bool {
	kept, seen, others := wordsOf(f.kept), wordsOf(f.seen), wordsOf(other)
	if len(kept) != len(seen) || len(others) != len(seen) || bytes.Equal(f.seen, other) {
		return false
	}
	for i, word := range seen {
		if word != kept[i] && word == others[i] {
			return false
		}
	}
	return true
}

// restore writes in place, so the file keeps its mode and links, and needs no free space.
func (f *file) restore(path string) error {
	if f.wasRead || mayBeDatabase(f.seen) {
		return errors.New("another program may depend on its content")
	}
	out, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = out.Write(f.kept)
	if err == nil {
		err = out.Truncate(int64(len(f.kept)))
	}
	err = errors.Join(err, out.Close())
	if err != nil {
		return err
	}
	f.seen, f.mayBeOutdated = f.kept, false
	return os.Chtimes(path, time.Time{}, f.modified)
}

func mayBeDatabase(content []byte) bool {
	const smallestPage = 512
	isText := utf8.Valid(content) && bytes.IndexByte(content, 0) < 0
	return !isText && len(content)%smallestPage == 0
}
