package postgresql

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/pgsql"
)

// These match the tokens of statements, in lower case and separated by single spaces.
var (
	commitsItself   = lazyregexp.New(`(?s)^(call |do .*\b(call|commit)\b|(create|drop|reindex|alter) .*\bconcurrently\b)`)
	endsTransaction = lazyregexp.New(`^(abort|commit|end|rollback|prepare transaction)( |$)`)

	// The update does nothing after a creation, so only one of the two has an effect.
	ensuresExtension = lazyregexp.New(`^create extension if not exists [^;]*; alter extension \S+ update[^;]*$`)
)

// isAtomic reports whether the SQL is certain to take effect as a whole, or not at all.
func isAtomic(sql string) bool {
	var all []string
	for tokens := range pgsql.Statements(sql) {
		tokens = slices.DeleteFunc(tokens, func(t string) bool { return pgsql.IsComment(t) || strings.TrimSpace(t) == "" })
		if slices.Contains(tokens, `\`) || slices.ContainsFunc(tokens, pgsql.Unclosed) { // psql may split it in another way
			return false
		}
		all = append(all, strings.ToLower(strings.Join(tokens, " ")))
	}
	if len(all) < 2 {
		return !slices.ContainsFunc(all, commitsItself().MatchString)
	}
	isTransaction := all[0] == "begin" && slices.IndexFunc(all, endsTransaction().MatchString) == len(all)-1
	return isTransaction || ensuresExtension().MatchString(strings.Join(all, "; "))
}
