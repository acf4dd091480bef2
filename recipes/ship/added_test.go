package ship

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestAddedFilesAreNamedAndKept(t *testing.T) {
	s := app(func(s *Service) {
		s.Directory = directory(t, fstest.MapFS{"large": {Data: make([]byte, 2<<20)}, ".hidden": {}})
		s.Files["it's */b/c"] = ""
	})
	task := tasksOf[added](t, healthyOnes(nameOn(t, "", s))+"same\n", s)[0]
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, nil)
			task.Dir = h.Root + "/files"
			for _, c := range []struct {
				more []string
				want string
			}{
				{},
				{more: []string{"run", "large", ".hidden", "it's */b/c", "it's */__pycache__/c.pyc", ".hrun.1/run"}},
				{[]string{"it's */b/new\nline", ".env", "cache/a", "cache/b"}, `: ".env" "cache" "it's */b/new\nline"; `},
				{[]string{"x", "y", "z"}, `"x" "y" and 1 more; `},
			} {
				for _, name := range c.more {
					taskstest.Files(map[string]string{"/" + name: ""})(t, task.Dir)
				}
				change, err := h.Plan(task)
				if err != nil || !change.Empty() || (change.Warning == "") != (c.want == "") || !strings.Contains(change.Warning, c.want) {
					t.Errorf("with %q: %+v, %v", c.more, change, err)
				}
			}
		})
	}
}
