package file

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/text"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Line ensures that a text file contains this line, and no other line that
// matches Match. It replaces the first match and removes the rest, or adds Line
// if there is none. Other lines are kept, including duplicates of Line if Match
// is empty. A line is replaced whole, with any comment; [Settings] keeps that.
//
// Prefer [Content] if hrun manages the whole file.
type Line struct {
	Path string // absolute
	Line string // without a newline; may be empty if Absent and Match are set

	// Match is a POSIX extended regular expression (regex(7)) for the lines
	// that Line replaces, e.g. "^#?PermitRootLogin "; empty means none.
	Match string

	// After and Before are patterns that position a new line: after the last
	// match or before the first. Set at most one. It is an error if no line
	// matches. By default, the line is appended.
	After, Before string

	// Absent removes Line and all lines that match Match. A missing file
	// satisfies it. After and Before must be empty.
	Absent bool

	Create bool      // create the file with mode 0644 if it is missing
	Verify sh.Script // as for [Content]
	Backup bool      // keep the old file; see the package documentation
}

var (
	_ tasks.Task    = Line{}
	_ tasks.Sampler = Line{}
)

// text tolerates a missing file if the line must be absent.
func (l Line) text() Text { return Text{l.Path, l.Create || l.Absent, l.Verify, l.Backup} }

// Validate checks the path and patterns, that Line is a single non-empty line,
// and that an absent line has no position.
func (l Line) Validate() error {
	if l.Absent && (l.After != "" || l.Before != "") {
		return errors.New("an absent line cannot have After or Before")
	}
	if l.Line == "" && !(l.Absent && l.Match != "") || strings.ContainsAny(l.Line, "\x00\n") {
		return fmt.Errorf("line %q is empty or contains a newline or NUL", l.Line)
	}
	_, err := regexp.CompilePOSIX(l.Match)
	return errors.Join(l.text().Validate(), err, place{l.After, l.Before}.check())
}

func (l Line) String() string {
	switch {
	case l.Absent && l.Line == "":
		return fmt.Sprintf("no line in %s: %s", l.Path, l.Match)
	case l.Absent:
		return fmt.Sprintf("no line in %s: %s", l.Path, l.Line)
	}
	return fmt.Sprintf("line in %s: %s", l.Path, l.Line)
}

// Probe prints type, mode and owner, and the content of files up to 1 MiB.
func (l Line) Probe() sh.Script { return l.text().Probe() }

// Question implements [tasks.Questioner].
func (l Line) Question() tasks.Question { return l.text().Question() }

// Plan compares the current content with the edited content.
func (l Line) Plan(got string) (tasks.Change, error) {
	if err := l.Validate(); err != nil {
		return tasks.Change{}, err
	}
	if strings.Contains(l.Line+l.Match+l.After+l.Before, text.BOM) {
		return l.text().Plan(got, l.rewrite)
	}
	return l.text().planLines(got, l.rewrite)
}

// Sample simulates an empty file, or a missing one if the task allows that.
func (l Line) Sample() (before, after string) {
	x := l.text()
	if l.Absent {
		return x.blank(), x.blank()
	}
	return x.blank(), x.Prints(l.Line + "\n")
}

func (l Line) is(line string) bool { return same(line, l.Line) }

func (l Line) rewrite(old string) (string, error) {
	lines := linesOf(old)
	if l.Absent {
		return l.remove(old)
	}
	if l.Match == "" {
		if slices.ContainsFunc(lines, l.is) {
			return old, nil
		}
		return l.add(lines)
	}
	match, err := regexp.CompilePOSIX(l.Match)
	if err != nil {
		return "", err
	}
	kept := make([]string, 0, len(lines))
	done := slices.ContainsFunc(lines, l.is)
	first := done // if Line is already present, remove every other match
	for _, line := range lines {
		switch {
		case l.is(line) && first:
			first = false
			kept = append(kept, line)
		case !matches(match, line):
			kept = append(kept, line)
		case !done:
			done = true
			kept = append(kept, like(line, l.Line))
		}
	}
	switch {
	case !done:
		return l.add(lines)
	case slices.Equal(kept, lines):
		return old, nil // with or without a final newline
	}
	return joinLines(kept), nil
}

// remove returns the text unchanged if nothing matches, even if it lacks a
// final newline.
func (l Line) remove(old string) (string, error) {
	match, err := regexp.CompilePOSIX(l.Match)
	if err != nil {
		return "", err
	}
	lines := linesOf(old)
	kept := slices.DeleteFunc(slices.Clone(lines), func(line string) bool {
		return l.Line != "" && l.is(line) || l.Match != "" && matches(match, line)
	})
	if len(kept) == len(lines) {
		return old, nil
	}
	return joinLines(kept), nil
}

func (l Line) add(lines []string) (string, error) {
	lines, err := place{l.After, l.Before}.insert(lines, l.Line)
	return joinLines(lines), err
}
