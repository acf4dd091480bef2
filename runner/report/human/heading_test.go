package human_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/report/human"
)

func TestOnlyFactsAreUnderTheHeadingFacts(t *testing.T) {
	for _, c := range []struct{ task, id, heading string }{
		{"stages after command build", program.RestOfPlay, "later stages"},
		{"stages that need app.tar", program.RestOfPlay, "later stages"},
		{"stages that need app.tar", program.RestOfHost, "later stages"},
		{"fact os", program.RestOfHost, "facts"},
		{"stages of a rocket", "1", "facts"}, // a recipe may have a stage of that name
	} {
		e := waitsFor("facts", "a", c.task, "command build")
		e.ID = c.id
		if got := printedFor(human.Options{}, e); !strings.HasPrefix(got, c.heading+"\n") {
			t.Errorf("want the heading %q:\n%s", c.heading, got)
		}
	}
}
