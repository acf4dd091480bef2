package footprint

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var (
	// reader matches programs that cannot write a file, whatever their arguments.
	reader = lazyregexp.New(`^((/usr)?/bin/)?(cat|cd|cut|echo|[ef]?grep|head|jq|md5sum|printf|sha(1|256|512)sum|tail|tr|true|wc)$`)

	// varying matches what gives another answer each time. The word "now" is jq's clock.
	varying = lazyregexp.New(`/(dev|proc|sys)/|\$\{?(\$|S?RANDOM|SECONDS|EPOCH|BASHPID)|\bnow\b`)
)

// Repeatable reports whether a script has no effects, and prints the same as long as its files are the same.
// In doubt, it reports false.
func Repeatable(script string) bool {
	file, err := syntax.NewParser().Parse(strings.NewReader(script), "")
	if err != nil || varying().MatchString(strings.ReplaceAll(script, "/dev/null", "")) {
		return false
	}
	repeatable := true
	syntax.Walk(file, func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.Assign: // it may set PATH
			repeatable = false
		case *syntax.CallExpr:
			repeatable = repeatable && len(n.Args) > 0 && reader().MatchString(n.Args[0].Lit())
		case *syntax.Redirect:
			duplicates := n.Op == syntax.DplOut && slices.Contains([]string{"1", "2"}, n.Word.Lit())
			repeatable = repeatable && (n.Op == syntax.RdrIn || duplicates || n.Word.Lit() == "/dev/null")
		}
		return repeatable
	})
	return repeatable
}
