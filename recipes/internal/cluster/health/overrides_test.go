package health_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/cluster/backends"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
)

func TestServersWarnsOfRuntimeChanges(t *testing.T) {
	task := health.Servers{Reach: backends.Servers{{Name: "a", Host: "10.0.0.1", Port: 80}, {Name: "b", Host: "web", Port: 80}}}
	for line, want := range map[string]string{
		"a 10.0.0.1 80 1 1 0": "",
		"a 10.0.0.1 80 1 1 5": "", // disabled in the file
		"b 10.0.0.2 80 1 1 0": "",
		"b - 80 1 1 32":       "",
		"a 10.0.0.1 80 1 1 1": "a is in maintenance",
		"a 10.0.0.1 80 1 1 8": "a is draining",
		"a 10.0.0.1 80 1 7 0": "a has weight 7 instead of 1",
		"a 10.0.0.2 80 1 1 0": "a is at 10.0.0.2:80",
		"b 10.0.0.2 81 1 1 0": "b is at 10.0.0.2:81",
		"a new format":        "cannot read",
	} {
		c, err := task.Plan("here\na\tUP\t\t\n# settings\n" + line + "\n")
		if err != nil || !strings.Contains(c.Warning, want) || want == "" && c.Warning != "" {
			t.Errorf("%s: got %q, %v, want %q", line, c.Warning, err, want)
		}
	}
}
