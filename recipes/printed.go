package recipes

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// printed matches "(secret)" unless it is the argument of a call, as in
// "sign(secret)". An option such as "-p", an escape such as "\n" and a prefix
// that ends in an underscore, such as "sk_live_", do not count as function
// names.
var printed = lazyregexp.New(`(^|\W|(^|\W)-\w|\\\w|\w_)\(secret\)`)

// asValue matches the placeholder as the value of a setting: password=(secret).
var asValue = lazyregexp.New(`(?m)[=:][ \t]*["']?\(secret\)["']?[ \t]*($|[,;@}&])`)

// unrevealed reports whether text contains a secret's placeholder: plain,
// quoted, URL-encoded or in base64.
func unrevealed(text string) bool {
	if strings.Contains(text, sh.Masked) && printed().MatchString(text) {
		return true
	}
	for _, form := range []string{
		"%28secret%29",
		"KHNlY3JldC", "hzZWNyZXQp", "oc2VjcmV0K", // base64, at each of the three alignments
	} {
		if strings.Contains(text, form) {
			return true
		}
	}
	return false
}
