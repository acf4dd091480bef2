package packages

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
)

func TestTransactionStep(t *testing.T) {
	for _, c := range []struct {
		was, want string
		op        tasks.Op
		summary   tasks.Summary
	}{
		{"a not-installed,b not-installed", "a installed,b installed", tasks.Create, tasks.Summary{Planned: "would install a b", Done: "installed a b", Complete: true}},
		{"a not-installed", "a 1.2", tasks.Create, tasks.Summary{Planned: "would install a", Done: "installed a"}},
		{"a 1.2", "a not-installed", tasks.Remove, tasks.Summary{Planned: "would remove a", Done: "removed a"}},
		{"a not-installed,b 1", "a installed,b not-installed", tasks.Update, tasks.Summary{Planned: "would install a, would remove b", Done: "installed a, removed b"}},
		{"a not-installed,b 1", "a installed,b 2", tasks.Update, tasks.Summary{}},
	} {
		if s := transactionStep(strings.Split(c.was, ","), strings.Split(c.want, ","), "true"); s.Op != c.op || s.Summary != c.summary {
			t.Errorf("%s -> %s: got %s, %+v, want %s, %+v", c.was, c.want, s.Op, s.Summary, c.op, c.summary)
		}
	}
}
