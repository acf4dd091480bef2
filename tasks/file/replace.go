package file

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Replace replaces every match of a regular expression in a text file. A file
// without a match is left alone.
//
// The replacement must not need replacing again, as it would if Match were
// "quiet" and With "quiet splash": the file would grow on every run, so Plan
// returns an error.
//
// A CRLF line keeps its ending, and newlines in With get the same. That does
// not apply if Match needs the carriage return, as `\r$` does, or removes it
// from any line, as `\s+$` does.
type Replace struct {
	Path string // absolute

	// Match has the syntax of package regexp, and may span lines. ^ and $ match
	// at the start and end of each line; with CRLF line endings, write \r?$.
	Match string

	// With replaces each match; empty removes it. ${1} and ${name} stand for
	// groups and $$ for a dollar sign, as in [regexp.Regexp.Expand].
	With string

	Verify sh.Script // as for [Content]
	Backup bool      // keep the old file; see the package documentation
}

var (
	_ tasks.Task    = Replace{}
	_ tasks.Sampler = Replace{}
)

func (r Replace) text() Text { return Text{Path: r.Path, Verify: r.Verify, Backup: r.Backup} }

var reference = lazyregexp.New(`\$(?:\$|(\w+)|\{(\w+)\})`)

// compile rejects references to groups that do not exist, which would silently
// expand to nothing.
func (r Replace) compile() (*regexp.Regexp, error) {
	if r.Match == "" {
		return nil, errors.New("set Match to a regular expression")
	}
	re, err := regexp.Compile("(?m)" + r.Match)
	if err != nil {
		return nil, err
	}
	groups := map[string]bool{"": true}
	for i, name := range re.SubexpNames() {
		groups[fmt.Sprint(i)], groups[name] = true, true
	}
	for _, ref := range reference().FindAllStringSubmatch(r.With, -1) {
		if !groups[ref[1]+ref[2]] {
			return nil, fmt.Errorf("%s in With is not a group of Match: write ${1} for a group, and $$ for a dollar sign", ref[0])
		}
	}
	return re, nil
}

// Validate checks the path, the pattern, and the groups that With refers to.
func (r Replace) Validate() error {
	_, err := r.compile()
	return errors.Join(r.text().Validate(), err)
}

func (r Replace) String() string { return fmt.Sprintf("replace in %s: %s", r.Path, r.Match) }

// Probe prints type, mode and owner, and the content of files up to 1 MiB.
func (r Replace) Probe() sh.Script { return r.text().Probe() }

// Question implements [tasks.Questioner].
func (r Replace) Question() tasks.Question { return r.text().Question() }

// Plan compares the current content with the edited content.
func (r Replace) Plan(got string) (tasks.Change, error) {
	re, err := r.compile()
	if err != nil {
		return tasks.Change{}, err
	}
	return r.text().planLines(got, func(old string) (string, error) {
		if text := r.keepingCRLF(re, old); r.keepingCRLF(re, text) == text {
			return text, nil
		}
		text := re.ReplaceAllString(old, r.With)
		if re.ReplaceAllString(text, r.With) != text {
			return "", errors.New("the result would be replaced again on every run: make Match more specific")
		}
		return text, nil
	})
}

// keepingCRLF replaces every match, and gives each result the ending of its line.
func (r Replace) keepingCRLF(re *regexp.Regexp, old string) string {
	if !strings.Contains(old, "\r\n") || r.editsEndings(re, old) {
		return re.ReplaceAllString(old, r.With)
	}
	var out []byte
	done := 0
	for _, m := range re.FindAllStringSubmatchIndex(old, -1) {
		if m[1] > m[0] && strings.HasPrefix(old[m[1]-1:], "\r\n") {
			end := m[1] - 1 // neither the match nor a group takes the carriage return
			for i := range m {
				m[i] = min(m[i], end)
			}
		}
		if m[1] > m[0] && m[0] > done && strings.HasPrefix(old[m[0]-1:], "\r\n") {
			out = append(out, old[done:m[0]-1]...) // it goes with its newline
		} else {
			out = append(out, old[done:m[0]]...)
		}
		crlf := endsInCRLF(old, m[0])
		for _, c := range re.ExpandString(nil, r.With, old, m) {
			if c == '\n' && crlf && !bytes.HasSuffix(out, []byte("\r")) {
				out = append(out, '\r')
			}
			out = append(out, c)
		}
		done = m[1]
		if strings.HasPrefix(old[done:], "\r\n") {
			out = bytes.TrimSuffix(out, []byte("\r")) // With may bring its own
		}
	}
	return string(out) + old[done:]
}

// editsEndings reports whether the task is about carriage returns: it needs one
// to match, or removes that of any line.
func (r Replace) editsEndings(re *regexp.Regexp, old string) bool {
	plain := strings.ReplaceAll(old, "\r\n", "\n")
	return len(re.FindAllStringIndex(plain, -1)) != len(re.FindAllStringIndex(old, -1)) ||
		!strings.Contains(re.ReplaceAllString("\x00\r\n", r.With), "\r")
}

// endsInCRLF reports whether the line at the offset does. An unterminated last
// line counts like the one before it.
func endsInCRLF(text string, at int) bool {
	end := strings.LastIndexByte(text, '\n')
	if i := strings.IndexByte(text[at:], '\n'); i >= 0 {
		end = at + i
	}
	return end > 0 && text[end-1] == '\r'
}

// Sample simulates an empty file, which needs no change unless Match matches that.
func (r Replace) Sample() (before, after string) {
	var text string
	if re, err := r.compile(); err == nil {
		text = re.ReplaceAllString("", r.With)
	}
	return r.text().blank(), r.text().Prints(text)
}
