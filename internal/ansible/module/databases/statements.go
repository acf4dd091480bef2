package databases

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var (
	// token matches a quoted text or name, a word, the start of a comment or of a dollar quote, or one character.
	token = lazyregexp.New(`^(?s:[eE]'(?:[^'\\]|\\.|'')*'|'[^']*'|"[^"]*"|[\pL_][\pL\w$]*|\$(?:[\pL_][\pL\w]*)?\$|--[^\n]*|/\*|.)`)

	commentEdge = lazyregexp.New(`/\*|\*/`)
)

// statements splits PostgreSQL's SQL at its semicolons, and leaves out comments and empty statements.
func statements(sql string) (all []string) {
	var current strings.Builder
	for depth := 0; ; {
		t := token().FindString(sql)
		text := t
		sql = sql[len(t):]
		switch {
		case t == "" || t == ";" && depth <= 0:
			if s := strings.TrimSpace(current.String()); s != "" {
				all = append(all, s)
			}
			current.Reset()
			if t == "" {
				return all
			}
			continue
		case t == "(":
			depth++
		case t == ")":
			depth--
		case strings.HasPrefix(t, "--"):
			text = " "
		case t == "/*":
			text, sql = " ", afterComment(sql)
		case len(t) > 1 && t[0] == '$':
			var body string
			body, sql, _ = strings.Cut(sql, t)
			text += body + t
		}
		current.WriteString(text)
	}
}

// afterComment returns what follows a comment whose start has been read. Comments nest.
func afterComment(sql string) string {
	for depth := 1; depth > 0; {
		at := commentEdge().FindStringIndex(sql)
		if at == nil {
			return ""
		}
		depth--
		if sql[at[0]] == '/' {
			depth += 2
		}
		sql = sql[at[1]:]
	}
	return sql
}
