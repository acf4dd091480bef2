package file

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/text"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Block ensures that a text file contains the given lines between two marker
// comments:
//
//	# BEGIN hrun NAME
//	...
//	# END hrun NAME
//
// Text outside the markers is left alone, and an existing block is updated in
// place. White space around the markers is ignored, and a block that was
// indented as a whole stays so, unless Body is indented itself. Plan returns an
// error if a marker is unpaired or duplicated.
type Block struct {
	Path    string // absolute
	Name    string // a single line, unique in the file
	Body    string // a final newline is added if missing; empty keeps just the markers
	Comment string // comment prefix; empty means "#"

	// After and Before position a new block, as for [Line].
	After, Before string

	Absent bool      // remove the block; Body must be empty
	Create bool      // create the file with mode 0644 if it is missing
	Verify sh.Script // as for [Content]
	Backup bool      // keep the old file; see the package documentation
}

// Sample simulates an empty file, or a missing one if the task allows that.
func (b Block) Sample() (before, after string) {
	x := b.text()
	if b.Absent {
		return x.blank(), x.blank()
	}
	return x.blank(), x.Prints(joinLines(b.lines()))
}

var (
	_ tasks.Task    = Block{}
	_ tasks.Sampler = Block{}
)

// text tolerates a missing file if the block must be absent.
func (b Block) text() Text { return Text{b.Path, b.Create || b.Absent, b.Verify, b.Backup} }

func (b Block) comment() string {
	if b.Comment == "" {
		return "#"
	}
	return b.Comment
}

func (b Block) begin() string { return b.comment() + " BEGIN hrun " + b.Name }
func (b Block) end() string   { return b.comment() + " END hrun " + b.Name }

// Validate checks the path and patterns, that Name and Comment are single
// lines, and that Body contains no marker and is empty if Absent is set.
func (b Block) Validate() error {
	var errs []error
	if b.Name == "" || strings.ContainsAny(b.Name+b.Comment, "\x00\n") {
		errs = append(errs, fmt.Errorf("name %q must not be empty, and neither it nor comment %q may contain a newline", b.Name, b.Comment))
	}
	if b.Absent && b.Body != "" {
		errs = append(errs, errors.New("an absent block cannot have a Body"))
	}
	if from, to, err := b.find(splitLines(b.Body)); from != to || err != nil {
		errs = append(errs, errors.New("the body contains one of the block's markers"))
	}
	if strings.Contains(b.Body, "\x00") {
		errs = append(errs, errors.New("the body contains a NUL byte"))
	}
	return errors.Join(append(errs, b.text().Validate(), place{b.After, b.Before}.check())...)
}

func (b Block) String() string { return fmt.Sprintf("block %s in %s", b.Name, b.Path) }

// Probe prints type, mode and owner, and the content of files up to 1 MiB.
func (b Block) Probe() sh.Script { return b.text().Probe() }

// Question implements [tasks.Questioner].
func (b Block) Question() tasks.Question { return b.text().Question() }

// Plan compares the current content with the edited content.
func (b Block) Plan(got string) (tasks.Change, error) {
	if err := b.Validate(); err != nil {
		return tasks.Change{}, err
	}
	return b.text().planLines(got, b.rewrite)
}

func (b Block) rewrite(old string) (string, error) {
	lines := linesOf(old)
	from, to, err := b.find(lines)
	if err != nil {
		return "", err
	}
	switch {
	case from == to && b.Absent:
		return old, nil
	case from == to:
		lines, err = place{b.After, b.Before}.insert(lines, b.lines()...)
		return joinLines(lines), err
	case b.Absent:
		return joinLines(slices.Delete(lines, from, to)), nil
	}
	was, body := lines[from+1:to-1], splitLines(b.Body)
	if slices.EqualFunc(was, body, same) {
		return old, nil
	}
	body = shifted(body, was, strings.TrimPrefix(text.Indent(lines[from]), text.Indent(b.comment())))
	if slices.EqualFunc(was, body, same) {
		return old, nil
	}
	for i := range body {
		body[i] = like(lines[from], body[i])
	}
	return joinLines(slices.Concat(lines[:from+1], body, lines[to-1:])), nil
}

// shifted indents body if the old body was indented along with its markers. A
// body that brings its own indentation, as in YAML, is left as it is.
func shifted(body, old []string, indent string) []string {
	filled := func(line string) bool { return strings.TrimSpace(line) != "" }
	if slices.ContainsFunc(old, func(l string) bool { return filled(l) && !strings.HasPrefix(l, indent) }) ||
		!slices.ContainsFunc(body, func(l string) bool { return filled(l) && text.Indent(l) == "" }) {
		return body
	}
	body = slices.Clone(body)
	for i, line := range body {
		if filled(line) {
			body[i] = indent + line
		}
	}
	return body
}

// lines returns the block, markers included.
func (b Block) lines() []string {
	return slices.Concat([]string{b.begin()}, splitLines(b.Body), []string{b.end()})
}

// find returns the bounds of the block, markers included; they are equal if
// there is none.
func (b Block) find(lines []string) (from, to int, err error) {
	var begins, ends []int
	begin, end := text.Squeeze(b.begin()), text.Squeeze(b.end())
	for i, line := range lines {
		switch text.Squeeze(line) {
		case begin:
			begins = append(begins, i)
		case end:
			ends = append(ends, i)
		}
	}
	switch {
	case len(begins) == 0 && len(ends) == 0:
		return 0, 0, nil
	case len(begins) == 1 && len(ends) == 1 && begins[0] < ends[0]:
		return begins[0], ends[0] + 1, nil
	}
	return 0, 0, fmt.Errorf("found %d %q and %d %q lines, want one of each in that order; fix the markers in the file", len(begins), b.begin(), len(ends), b.end())
}
