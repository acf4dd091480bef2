// Package curl formats input for curl --config -, which, unlike arguments, is
// hidden from other users.
package curl

import "strings"

// Word returns s as a quoted parameter.
func Word(s string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\t", `\t`, "\n", `\n`, "\r", `\r`, "\v", `\v`).Replace(s) + `"`
}
