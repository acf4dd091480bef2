package databases

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/text/pgsql"
)

// statements splits PostgreSQL's SQL at its semicolons, and leaves out comments and empty statements.
func statements(sql string) (all []string) {
	for tokens := range pgsql.Statements(sql) {
		for i, t := range tokens {
			if pgsql.IsComment(t) {
				tokens[i] = " "
			}
		}
		all = append(all, strings.TrimSpace(strings.Join(tokens, "")))
	}
	return all
}
