// Package hostglob matches names against the globs and regular expressions of host patterns.
package hostglob

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"strings"
)

// Compile returns a predicate for a glob or ~REGEX, or nil for a plain name. A glob
// must match the whole name, and a regular expression a prefix.
func Compile(name string) (func(string) bool, error) {
	if written, ok := strings.CutPrefix(name, "~"); ok {
		return expression(written)
	}
	if !strings.ContainsAny(name, "*?[") {
		return nil, nil
	}
	var out strings.Builder
	for i := 0; i < len(name); i++ {
		switch c := name[i]; c {
		case '*':
			out.WriteString(`.*`)
		case '?':
			out.WriteString(`.`)
		case '[':
			class, length := globClass(name[i:])
			out.WriteString(class)
			i += length - 1
		default:
			out.WriteString(regexp.QuoteMeta(name[i : i+1]))
		}
	}
	glob, err := regexp.Compile(`^(?:` + out.String() + `)$`)
	if err != nil {
		return nil, err
	}
	return glob.MatchString, nil
}

// expression returns a predicate for a regular expression anchored at the start. It
// emulates a leading (?!…), which is commonly used to exclude hosts but which Go lacks.
func expression(written string) (func(string) bool, error) {
	matches, err := regexp.Compile(`^(?:` + written + `)`)
	if err == nil {
		return matches.MatchString, nil
	}
	if rest, ok := strings.CutPrefix(written, "(?!"); ok && !alternates(rest) {
		for end := range rest {
			if rest[end] != ')' {
				continue
			}
			without, inside := regexp.Compile(`^(?:` + rest[:end] + `)`)
			if inside != nil {
				continue // this parenthesis is inside the lookahead
			}
			more, err := expression(rest[end+1:])
			return func(name string) bool { return !without.MatchString(name) && more(name) }, err
		}
	}
	if perl := (*syntax.Error)(nil); errors.As(err, &perl) && perl.Code == syntax.ErrInvalidPerlOp {
		return nil, fmt.Errorf("%w; to exclude hosts, add a part such as !~REGEX", err)
	}
	return nil, err
}

// alternates reports whether a regular expression has a top-level |.
func alternates(written string) bool {
	depth := 1 // the text starts inside a group
	for i := 0; i < len(written); i++ {
		switch written[i] {
		case '\\':
			i++
		case '(', '[':
			depth++
		case ')', ']':
			depth--
		case '|':
			if depth == 0 {
				return true
			}
		}
	}
	return false
}

// globClass reads a class such as [a-c] or [!0-9] that s begins with.
func globClass(s string) (class string, length int) {
	from := 1
	if strings.HasPrefix(s[1:], "!") {
		from = 2
	}
	if from >= len(s) {
		return `\[`, 1
	}
	end := strings.IndexByte(s[from+1:], ']') // a ] that comes first belongs to the class
	if end < 0 {
		return `\[`, 1
	}
	end += from + 1
	inner := strings.NewReplacer(`\`, `\\`, `[`, `\[`, `]`, `\]`, `^`, `\^`, `&`, `\&`).Replace(s[from:end])
	if from == 2 {
		inner = "^" + inner
	}
	return "[" + inner + "]", end + 1
}
