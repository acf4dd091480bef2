package file

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// splitLines returns the lines of a text without their line feeds. The last
// one counts as a line whether or not it has one.
func splitLines(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(strings.TrimSuffix(text, "\n"), "\n")
}

// linesOf returns the lines of a file to be edited. Those of a file of Windows
// keep the carriage return that is before the line feed: a last line that has
// neither gets one, too.
func linesOf(text string) []string {
	lines := splitLines(text)
	if n := len(lines); n > 1 && !strings.HasSuffix(text, "\n") {
		lines[n-1] = like(lines[n-2], lines[n-1])
	}
	return lines
}

// same reports whether a line of a file is the wanted one, whatever ends it.
func same(line, want string) bool { return line == want || line == want+"\r" }

// like returns a new line that ends as its neighbour does.
func like(neighbour, line string) string {
	if strings.HasSuffix(neighbour, "\r") && !strings.HasSuffix(line, "\r") {
		return line + "\r"
	}
	return line
}

// matches reports whether a line matches, whatever ends it.
func matches(e *regexp.Regexp, line string) bool {
	return e.MatchString(strings.TrimSuffix(line, "\r")) || e.MatchString(line)
}

// insertAt returns the lines with more at the index, which end as the line
// before them does, or the one after.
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

// joinLines is the reverse: every line has its line feed.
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

// insert returns the lines with more put in its place. It is an error if no
// line matches: at the end of a file a line may mean something else.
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
		if at = slices.IndexFunc(lines, func(line string) bool { return matches(before, line) }); at < 0 {
			return nil, fmt.Errorf("no line matches the Before pattern %q", p.before)
		}
	}
	return insertAt(lines, at, more...), nil
}
