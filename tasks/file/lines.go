package file

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// splitLines returns the lines of a text without their newlines. The last one
// counts as a line whether or not it has one.
func splitLines(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(strings.TrimSuffix(text, "\n"), "\n")
}

// linesOf splits a file for editing. CRLF lines keep their carriage return, and
// an unterminated last line gets one too.
func linesOf(text string) []string {
	lines := splitLines(text)
	if n := len(lines); n > 1 && !strings.HasSuffix(text, "\n") {
		lines[n-1] = like(lines[n-2], lines[n-1])
	}
	return lines
}

// same reports whether line equals want, ignoring the line ending.
func same(line, want string) bool { return line == want || line == want+"\r" }

// like gives line the same ending as its neighbour.
func like(neighbour, line string) string {
	if strings.HasSuffix(neighbour, "\r") && !strings.HasSuffix(line, "\r") {
		return line + "\r"
	}
	return line
}

// matches reports whether line matches, ignoring the line ending.
func matches(e *regexp.Regexp, line string) bool {
	return e.MatchString(strings.TrimSuffix(line, "\r")) || e.MatchString(line)
}

// insertAt inserts more at the index, with the line ending of the previous
// line, or else the next.
func insertAt(lines []string, at int, more ...string) []string {
	if len(lines) > 0 {
		neighbour := lines[max(at-1, 0)]
		more = slices.Clone(more)
		for i := range more {
			more[i] = like(neighbour, more[i])
		}
	}
	return slices.Insert(slices.Clone(lines), at, more...)
}

// joinLines joins lines, ending each with a newline.
func joinLines(lines []string) string {
	if len(lines) == 0 {
		return ""
	}
	return strings.Join(lines, "\n") + "\n"
}

// place says where new lines go: after the last line that After matches, or
// before the first that Before matches, or at the end. Both are POSIX extended
// regular expressions.
type place struct{ after, before string }

func (p place) check() error {
	if p.after != "" && p.before != "" {
		return fmt.Errorf("set either After (%q) or Before (%q), not both", p.after, p.before)
	}
	for _, e := range []string{p.after, p.before} {
		if _, err := regexp.CompilePOSIX(e); err != nil {
			return err
		}
	}
	return nil
}

// insert adds more at the position. It fails if no line matches, because a line
// may mean something else at the end of the file.
func (p place) insert(lines []string, more ...string) ([]string, error) {
	at := len(lines)
	switch {
	case p.after != "":
		after, err := regexp.CompilePOSIX(p.after)
		if err != nil {
			return nil, err
		}
		for at > 0 && !matches(after, lines[at-1]) {
			at--
		}
		if at == 0 {
			return nil, fmt.Errorf("no line matches the After pattern %q", p.after)
		}
	case p.before != "":
		before, err := regexp.CompilePOSIX(p.before)
		if err != nil {
			return nil, err
		}
		at = slices.IndexFunc(lines, func(line string) bool { return matches(before, line) })
		if at < 0 {
			return nil, fmt.Errorf("no line matches the Before pattern %q", p.before)
		}
	}
	return insertAt(lines, at, more...), nil
}
