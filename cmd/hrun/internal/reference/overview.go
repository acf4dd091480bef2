package reference

import (
	"regexp"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/doccmd"
)

// overview is the text of docs/go/tasks.md. It decides how "hrun doc" groups the tasks, so that the two agree.
type overview string

// names reports whether the text mentions a task.
func (o overview) names(task string) bool { return strings.Contains(string(o), "`"+task+"`") }

// section returns the text below a second-level heading, or "" if there is no such heading.
func (o overview) section(heading string) overview {
	_, rest, _ := strings.Cut(string(o), "\n## "+heading+"\n")
	text, _, _ := strings.Cut(rest, "\n## ")
	return overview(text)
}

// row returns the other cells of the table row whose first cell names the task, without backticks.
// It returns nil if there is none.
func (o overview) row(task string) []string {
	pattern := "(?m)^\\|[^|\n]*`" + regexp.QuoteMeta(task) + "`[^|\n]*\\| (.*) \\|$"
	match := regexp.MustCompile(pattern).FindStringSubmatch(string(o))
	if match == nil {
		return nil
	}
	return strings.Split(strings.ReplaceAll(match[1], "`", ""), " | ")
}

// classify sets the group of a task, and for that of a converted role also its module and what to prefer.
func (o overview) classify(t *doccmd.Task) {
	everyday := o.section("Everyday tasks").row(t.Name)
	converted := o.section("Tasks for converted roles").row(t.Name)
	switch {
	case everyday != nil:
		t.Group = doccmd.Everyday
	case len(converted) == 2:
		t.Group = doccmd.ForConverted
		t.Module = converted[0]
		t.Prefer = converted[1]
	}
}
