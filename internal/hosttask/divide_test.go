package hosttask_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestDivideByName(t *testing.T) {
	for _, c := range []struct {
		name, lines string
		subjects    []string
		want        string
	}{
		{"in the order of the lines", "a|1\nb|2\na|3\nc|4", []string{"c a", "b"}, "<a|1\na|3\nc|4\n><b|2\n>"},
		{"whole names", "ab|1\na.|2\n10|3", []string{"a", "a. 1e1"}, "<><a.|2\n>"},
		{"shared and repeated names", "a|1", []string{"a a", "a"}, "<a|1\n><a|1\n>"},
		{"for all", "*|0\na|$x `y` \\n", []string{"a", "b"}, "<*|0\na|$x `y` \\n\n><*|0\n>"},
		{"no lines", "", []string{"a", "b=c"}, "<><>"},
		{"a separator in a line", "a|1\x1e2", []string{"a", "b"}, "failed"},
	} {
		script := "query() {\n" + hosttask.DivideByName("found", "$1") + "\n}\nfound=" + sh.Word(c.lines) + "\n" +
			"if " + sh.Cmd("query", c.subjects...) + `; then printf '<%s>' "$found1" "$found2"; else printf failed; fi`
		expectInEveryShell(t, c.name, script, c.want)
	}
}

func TestCollect(t *testing.T) {
	for command, want := range map[sh.Script]string{
		sh.Cmd("printf", `%s\n`, "a1:x:$y", "b2:* \x1e", "a1:`z`"): "<x:$y\n`z`\n><><><* \x1e\n>",
		"echo a1:x; false": "failed",
	} {
		script := "query() {\n" + hosttask.Collect(command, "a", "b") + "\n}\na2=earlier\n" +
			`if query one two; then printf '<%s>' "$a1" "$b1" "$a2" "$b2"; else printf failed; fi`
		expectInEveryShell(t, string(command), script, want)
	}
}

func expectInEveryShell(t *testing.T, name string, script sh.Script, want string) {
	t.Helper()
	for _, shell := range []string{"dash", "bash", "busybox sh"} {
		words := strings.Fields(shell)
		testenv.NeedPrograms(t, words[0])
		got, err := exec.CommandContext(t.Context(), words[0], append(words[1:], "-c", string(script))...).CombinedOutput()
		if err != nil || string(got) != want {
			t.Errorf("%s, with %s: got %q, %v; want %q", name, shell, got, err, want)
		}
	}
}
