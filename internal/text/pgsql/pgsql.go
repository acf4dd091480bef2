// Package pgsql splits PostgreSQL's SQL into statements and tokens.
package pgsql

import (
	"iter"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// letter may start a name. PostgreSQL allows all that is not ASCII.
const letter = `(?:[A-Za-z_]|[^\x00-\x7f])`

var (
	// token matches a quoted text or name, a word, the start of a comment or of a dollar quote, or one character.
	token = lazyregexp.New(`^(?s:[eE]'(?:[^'\\]|\\.|'')*'|'[^']*'|"[^"]*"|` + letter + `(?:` + letter + `|[\d$])*|` +
		`\$(?:` + letter + `(?:` + letter + `|\d)*)?\$|--[^\n\r]*|/\*|.)`)

	commentEdge = lazyregexp.New(`/\*|\*/`)
)

// Statements yields the tokens of each statement that is not empty, without its semicolon.
// Each quoted text, comment and blank is one token. If a quote or a comment is not closed, its
// token is only the opening; see [Unclosed].
func Statements(sql string) iter.Seq[[]string] {
	return func(yield func([]string) bool) {
		var tokens []string
		for rest, depth, empty := sql, 0, true; ; {
			t := next(rest)
			rest = rest[len(t):]
			switch {
			case t == "" || t == ";" && depth == 0:
				if !empty && !yield(tokens) {
					return
				}
				if t == "" {
					return
				}
				tokens, empty = nil, true
				continue
			case t == "(":
				depth++
			case t == ")":
				depth = max(depth-1, 0)
			}
			tokens = append(tokens, t)
			empty = empty && (IsComment(t) || strings.TrimSpace(t) == "")
		}
	}
}

// IsComment reports whether a token is a whole comment.
func IsComment(token string) bool {
	return strings.HasPrefix(token, "--") || strings.HasPrefix(token, "/*") && !Unclosed(token)
}

// Unclosed reports whether a token opens a quote or a comment that has no end.
func Unclosed(token string) bool {
	return token == "'" || token == `"` || token == "/*" || token[0] == '$' && strings.Count(token, "$") == 2
}

// next returns the token at the start of the SQL.
func next(sql string) string {
	t := token().FindString(sql)
	switch {
	case t == "/*":
		return comment(sql)
	case len(t) > 1 && t[0] == '$':
		if body, _, closed := strings.Cut(sql[len(t):], t); closed {
			return t + body + t
		}
	}
	return t
}

// comment returns the comment at the start of the SQL. Comments nest.
func comment(sql string) string {
	end := len("/*")
	for depth := 1; depth > 0; {
		at := commentEdge().FindStringIndex(sql[end:])
		if at == nil {
			return "/*"
		}
		depth--
		if sql[end+at[0]] == '/' {
			depth += 2
		}
		end += at[1]
	}
	return sql[:end]
}
