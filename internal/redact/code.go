package redact

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var (
	literal = lazyregexp.New(`'[^'\n]*'|"[^"\n]*"`)

	// comparison matches a name and a text that it is compared with, in either order.
	comparison = lazyregexp.New(`([\w-]+)(?:['"]\])?\s*[=!]=\s*('[^'\n]+'|"[^"\n]+")|('[^'\n]+'|"[^"\n]+")\s*[=!]=\s*[\w.]*?([\w-]+)(?:\s|\)|$)`)
)

// Code is like [Text] for a command, a condition or YAML. It also looks into their quoted
// strings, and hides one that is compared with a name that suggests a secret.
func Code(text string) string {
	if !suspect(text) {
		return text
	}
	text = comparison().ReplaceAllStringFunc(text, func(match string) string {
		parts := comparison().FindStringSubmatch(match)
		if !IsName(parts[1] + parts[4]) {
			return match
		}
		return strings.Replace(match, parts[2]+parts[3], secret.Placeholder, 1)
	})
	return literal().ReplaceAllStringFunc(Text(text), func(quoted string) string {
		return quoted[:1] + Text(quoted[1:len(quoted)-1]) + quoted[:1]
	})
}
