package edit

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/pycompat/pyregexp"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Block is the editor of blockinfile.
type Block struct {
	Text                    string // empty removes the block
	Begin, End              string // the marker lines
	After, Before           Optional
	BlankBefore, BlankAfter bool // keep an empty line there
	Absent                  bool
}

func (b Block) String() string { return "block " + b.Begin }

// Edit implements [Editor].
func (b Block) Edit(old string) (Result, error) {
	lines, begin, end := linesOf(old), b.Begin+"\n", b.End+"\n"
	first, last := lastIndex(lines, begin), lastIndex(lines, end)
	at := min(first, last)
	if at >= 0 {
		lines = slices.Delete(lines, at, max(first, last)+1)
	} else {
		var err error
		if at, err = b.place(old, lines); err != nil {
			return Result{}, err
		}
	}
	head, tail := join(lines[:at]), join(lines[at:])
	if head != "" {
		head = terminated(head)
	}
	if !b.Absent && b.BlankBefore && at > 0 && lines[at-1] != "\n" {
		head += "\n"
	}
	if !b.Absent && b.BlankAfter && tail != "" && tail[0] != '\n' {
		tail = "\n" + tail
	}
	r := Result{Text: head + tail, Msg: "Block removed", Creates: true}
	if !b.Absent && b.Text != "" {
		r.Text, r.Msg = head+begin+terminated(b.Text)+end+tail, "Block inserted"
	}
	if r.Text == old {
		r.Msg = ""
	}
	return r, nil
}

func lastIndex(lines []string, want string) int {
	for i, line := range slices.Backward(lines) {
		if line == want {
			return i
		}
	}
	return -1
}

// multiline matches the flag with which a pattern applies to the whole text, not to each line.
var multiline = lazyregexp.New(`^(\(\?[a-zA-Z]+\))*\(\?[a-zA-Z]*m[a-zA-Z]*\)`)

// place returns the index of the line before which a new block goes.
func (b Block) place(text string, lines []string) (int, error) {
	pattern, offset := b.Before.Text, 0
	switch {
	case b.After.Given && b.After.Text != "EOF":
		pattern, offset = b.After.Text, 1
	case !b.Before.Given:
		return len(lines), nil
	case pattern == "BOF":
		return 0, nil
	}
	re, err := pyregexp.Compile(pattern, 0)
	if err != nil {
		return 0, err
	}
	if multiline().MatchString(pattern) {
		m, err := re.Search(text)
		if m == nil {
			return len(lines), err
		}
		start, end := m.Span(0)
		return min(strings.Count(text[:[]int{start, end}[offset]], "\n")+offset, len(lines)), nil
	}
	for i, line := range slices.Backward(lines) {
		if m, err := re.Search(line); m != nil || err != nil {
			return i + offset, err
		}
	}
	return len(lines), nil
}
