package edit

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/pycompat/pyregexp"
)

// Line is the editor of lineinfile.
type Line struct {
	Line           string
	Regexp, Search Optional // select the lines to replace or remove
	After, Before  string   // patterns that place a new line, or "EOF" and "BOF"
	Backrefs       bool     // Line is a replacement for Regexp, and is never added
	First          bool     // use the first line that matches, not the last
	Absent         bool
}

// String leaves out the line itself, which may be a secret.
func (l Line) String() string {
	return strings.TrimSpace("line " + l.Regexp.Text + l.Search.Text)
}

// Edit implements [Editor].
func (l Line) Edit(old string) (Result, error) {
	selects, err := l.selector()
	if err != nil {
		return Result{}, err
	}
	lines := linesOf(old)
	if l.Absent {
		return l.remove(lines, selects)
	}
	at, err := l.find(lines, selects)
	if err != nil {
		return Result{}, err
	}
	line := l.Line
	if at >= 0 && l.Backrefs {
		if line, err = l.expand(lines[at]); err != nil {
			return Result{}, err
		}
	}
	anchor := -1
	if at < 0 {
		if at, anchor, err = l.place(lines); err != nil {
			return Result{}, err
		}
	}
	switch {
	case at >= 0 && lines[at] == terminated(line), at < 0 && l.Backrefs:
		return Result{Text: old}, nil
	case at >= 0:
		lines[at] = terminated(line)
		return Result{Text: join(lines), Msg: "line replaced"}, nil
	case l.Before == "BOF" || l.After == "BOF":
		anchor = 0
	case anchor < 0:
		anchor = len(lines)
		if old != "" && !strings.HasSuffix(old, "\r") {
			lines[anchor-1] = terminated(lines[anchor-1])
		}
	case l.After == "":
	case anchor+1 < len(lines) && l.is(lines[anchor+1]):
		return Result{Text: old}, nil
	default:
		lines[anchor] = terminated(lines[anchor])
		anchor++
	}
	return Result{Text: join(slices.Insert(lines, anchor, l.Line+"\n")), Msg: "line added"}, nil
}

type predicate func(line string) (bool, error)

func matcher(pattern string) (predicate, error) {
	re, err := pyregexp.Compile(pattern, 0)
	return func(line string) (bool, error) {
		m, err := re.Search(line)
		return m != nil, err
	}, err
}

func (l Line) is(line string) bool { return strings.TrimRight(line, "\r\n") == l.Line }

func (l Line) selector() (predicate, error) {
	if l.Regexp.Given {
		return matcher(l.Regexp.Text)
	}
	return func(line string) (bool, error) {
		if l.Search.Given {
			return strings.Contains(line, l.Search.Text), nil
		}
		return l.Absent && l.is(line), nil
	}, nil
}

// find returns the index of the line that is selected, or -1.
func (l Line) find(lines []string, selects predicate) (int, error) {
	all := slices.Backward(lines)
	if l.First {
		all = slices.All(lines)
	}
	for i, line := range all {
		if ok, err := selects(line); ok || err != nil {
			return i, err
		}
	}
	return -1, nil
}

// place returns the last line that equals Line, and the line next to which a new one goes.
// With First, lines after that one do not count.
func (l Line) place(lines []string) (same, anchor int, err error) {
	pattern := cmp.Or(l.After, l.Before)
	anchors, err := matcher(pattern)
	if err != nil {
		return 0, 0, err
	}
	same, anchor = -1, -1
	for i, line := range lines {
		if l.is(line) {
			same = i
			continue
		}
		if pattern == "" || pattern == "BOF" || l.After == "EOF" {
			continue
		}
		ok, err := anchors(line)
		if err != nil {
			return 0, 0, err
		}
		if ok {
			anchor = i
			if l.First {
				break
			}
		}
	}
	return same, anchor, nil
}

func (l Line) expand(line string) (string, error) {
	re, err := pyregexp.Compile(l.Regexp.Text, 0)
	if err != nil {
		return "", err
	}
	m, err := re.Search(line)
	if m == nil {
		return line, err
	}
	return m.Expand(l.Line)
}

func (l Line) remove(lines []string, selects predicate) (r Result, err error) {
	var kept strings.Builder
	for _, line := range lines {
		switch ok, err := selects(line); {
		case err != nil:
			return r, err
		case ok:
			r.Count++
			r.Msg = fmt.Sprintf("%d line(s) removed", r.Count)
		default:
			kept.WriteString(line)
		}
	}
	r.Text = kept.String()
	return r, nil
}
