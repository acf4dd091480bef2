// Package shellwords splits a line into words with the quoting of a POSIX shell. It expands
// nothing.
package shellwords

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var (
	errQuote  = errors.New("a quote is not closed")
	errEscape = errors.New("trailing backslash")
)

// Split splits s with POSIX shell quoting. If comments is set, an unquoted # starts a
// comment, even inside a word, as in Python's shlex.split, which Ansible uses.
func Split(s string, comments bool) ([]string, error) {
	var all []string
	var word strings.Builder
	inWord := false
	for i := 0; i < len(s); i++ {
		c := s[i]
		switch {
		case strings.IndexByte(" \t\r\n", c) >= 0:
			if inWord {
				all = append(all, word.String())
				word.Reset()
				inWord = false
			}
			continue
		case c == '#' && comments:
			if inWord {
				all = append(all, word.String())
			}
			return all, nil
		case c == '\\':
			i++
			if i == len(s) {
				return nil, errEscape
			}
			word.WriteByte(s[i])
		case c == '\'':
			end := strings.IndexByte(s[i+1:], '\'')
			if end < 0 {
				return nil, errQuote
			}
			word.WriteString(s[i+1 : i+1+end])
			i += 1 + end
		case c == '"':
			for i++; i < len(s) && s[i] != '"'; i++ {
				if s[i] == '\\' && i+1 < len(s) && (s[i+1] == '"' || s[i+1] == '\\') {
					i++
				}
				word.WriteByte(s[i])
			}
			if i == len(s) {
				return nil, errQuote
			}
		default:
			word.WriteByte(c)
		}
		inWord = true
	}
	if inWord {
		all = append(all, word.String())
	}
	return all, nil
}

var templateTag = lazyregexp.New(`(?s)\{\{.*?\}\}`)

// SplitTemplates is like [Split], but keeps the spaces and quotes inside {{ }}.
func SplitTemplates(s string) ([]string, error) {
	var tags []string
	all, err := Split(templateTag().ReplaceAllStringFunc(s, func(tag string) string {
		mark := fmt.Sprintf("\x00%d\x00", len(tags))
		tags = append(tags, mark, tag)
		return mark
	}), false)
	restore := strings.NewReplacer(tags...)
	for i, word := range all {
		all[i] = restore.Replace(word)
	}
	return all, err
}
