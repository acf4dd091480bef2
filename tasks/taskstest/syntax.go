package taskstest

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"mvdan.cc/sh/v3/syntax"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Syntax checks a script against the POSIX grammar, and with dash and busybox.
// It also reports case patterns that follow a catch-all.
func Syntax(t testing.TB, what string, script sh.Script) {
	t.Helper()
	posix(t, what, script)
	for _, argv := range [][]string{{"dash", "-n"}, {"busybox", "sh", "-n"}} {
		testenv.Part(t, argv[0], func(t testing.TB) {
			t.Helper()
			testenv.NeedPrograms(t, argv[0])
			cmd := exec.Command(argv[0], argv[1:]...)
			cmd.Stdin = strings.NewReader(string(script) + "\n")
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Errorf("%s: %s: %v: %s\n%s", what, strings.Join(argv, " "), err, out, script)
			}
		})
	}
}

// posix checks only the grammar, for scripts that a shell will run anyway.
func posix(t testing.TB, what string, script sh.Script) {
	t.Helper()
	parser := syntax.NewParser(syntax.Variant(syntax.LangPOSIX))
	parsed, err := parser.Parse(strings.NewReader(string(script)), what)
	if err != nil {
		t.Errorf("%s is not POSIX shell: %v\n%s", what, err, script)
		return
	}
	syntax.Walk(parsed, func(n syntax.Node) bool {
		if c, is := n.(*syntax.CaseClause); is && len(c.Items) > 1 && slices.ContainsFunc(c.Items[:len(c.Items)-1], catchesAll) {
			t.Errorf("%s: the case at %s has patterns after *), which never match\n%s", what, c.Pos(), script)
		}
		return true
	})
}

func catchesAll(item *syntax.CaseItem) bool {
	return slices.ContainsFunc(item.Patterns, func(w *syntax.Word) bool { return w.Lit() == "*" })
}
