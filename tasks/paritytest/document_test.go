package paritytest

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/taskstest"
)

const (
	document = "../../docs/ansible/go-equivalents.md"
	begin    = "<!-- what follows is written by go test ./tasks/paritytest -update -->\n"
	end      = "<!-- up to here -->\n"
)

// TestDocument holds the table for people against what is compared.
func TestDocument(t *testing.T) {
	body, err := os.ReadFile(document)
	must(t, err)
	before, rest, found := strings.Cut(string(body), begin)
	_, after, ended := strings.Cut(rest, end)
	if !found || !ended {
		t.Fatalf("%s does not have the two marks of the table", document)
	}
	taskstest.Text(t, "../"+document, before+begin+table(t)+end+after)
}

// table returns the comparisons in Markdown.
func table(t testing.TB) string {
	t.Helper()
	var b strings.Builder
	b.WriteString("| Ansible | hrun | differences |\n|---|---|---|\n")
	for _, s := range scenes(t, "http://localhost") {
		for _, c := range s.comparisons {
			var said []string
			for _, d := range c.differs {
				said = append(said, d.why)
			}
			if said == nil {
				said = append(said, "Same result.")
			}
			if c.note != "" {
				said = append(said, c.note)
			}
			module, use, _ := strings.Cut(c.module, ": ")
			if use != "" {
				use = ": " + use
			}
			fmt.Fprintf(&b, "| `%s`%s | %s | %s |\n", module, use, c.task, strings.Join(said, " "))
		}
	}
	return b.String()
}
