package lockstep_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/lockstep"
)

// conflicts takes the tasks of hosts a, b and so on, each as LINE:DATA.
func conflicts(hosts ...string) string {
	var orders lockstep.Orders[string]
	var all []string
	for i, list := range hosts {
		var tasks []lockstep.Task[string]
		for task := range strings.FieldsSeq(list) {
			line, data, _ := strings.Cut(task, ":")
			tasks = append(tasks, lockstep.Task[string]{Line: line, Data: data})
		}
		if c, found := orders.Add(string(rune('a'+i)), tasks); found {
			all = append(all, fmt.Sprintf("%s and %s at %s", c.Other, c.Host, c.Line))
		}
	}
	return strings.Join(all, ", ")
}

func TestConflicts(t *testing.T) {
	for name, c := range map[string]struct {
		hosts []string
		want  string
	}{
		"the same order":            {[]string{"1:ann 2:ann 1:bob 2:bob", "1:ann 2:ann 1:bob 2:bob"}, ""},
		"another order":             {[]string{"1:ann 2:ann 1:bob 2:bob", "1:bob 2:bob 1:ann 2:ann"}, "a and b at 1"},
		"a line for each item":      {[]string{"1:ann 2:bob", "2:bob 1:ann"}, "a and b at 1"},
		"the host's own values":     {[]string{"1:/a/ann 1:/a/bob", "1:/b/bob 1:/b/ann"}, "a and b at 1"},
		"an item like the host":     {[]string{"1:/a/a 1:/a/b", "1:/b/a 1:/b/b"}, ""},
		"sorted lists of the peers": {[]string{"1:b 1:c", "1:a 1:c", "1:a 1:b"}, ""},
		"a helper in two branches":  {[]string{"1:stop 2:copy", "2:copy 1:start"}, ""},
		"a repeated task":           {[]string{"1:reload 2:copy 1:reload", "2:copy 1:reload 1:reload"}, ""},
		"only later hosts":          {[]string{"1:ann 1:cyd", "1:ann 1:bob", "1:bob 1:ann"}, "b and c at 1"},
		"one warning for a line":    {[]string{"1:ann 1:bob", "1:bob 1:ann", "1:bob 1:ann"}, "a and b at 1"},
	} {
		if got := conflicts(c.hosts...); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
