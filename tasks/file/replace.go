package file

import (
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
type Replace struct {
	Path string // absolute

	// Match has the syntax of package regexp, and may span lines. ^ and $ match
	// at the start and end of each line. The \r of a CRLF line is part of its
	// text, so use [^\r\n]* instead of .*$ to keep it. The task warns if it
	// leaves a CRLF file with both kinds of line ending.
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
	var mixes bool
	c, err := r.text().planLines(got, func(old string) (string, error) {
		text := re.ReplaceAllString(old, r.With)
		if re.ReplaceAllString(text, r.With) != text {
			return "", errors.New("the result would be replaced again on every run: make Match more specific")
		}
		mixes = hasMixedEndings(text) && !hasMixedEndings(old) && strings.Contains(old, "\r\n")
		return text, nil
	})
	if mixes {
		c.Warning = r.Path + `: the replacement leaves LF lines among CRLF lines; use [^\r\n]* instead of .*$ in Match, and \r\n for a line break in With`
	}
	return c, err
}

func hasMixedEndings(text string) bool {
	crlf := strings.Count(text, "\r\n")
	return crlf > 0 && crlf < strings.Count(text, "\n")
}

// Sample simulates an empty file, which needs no change unless Match matches that.
func (r Replace) Sample() (before, after string) {
	var text string
	if re, err := r.compile(); err == nil {
		text = re.ReplaceAllString("", r.With)
	}
	return r.text().blank(), r.text().Prints(text)
}
