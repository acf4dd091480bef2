package playbook_test

import (
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

func TestGoRoleThatCachesAFileWarns(t *testing.T) {
	for _, kind := range []string{"typed", "YAML"} {
		t.Run(kind, func(t *testing.T) {
			l := newLab(t, "a")
			path := l.write("built", "old")
			previous := sync.OnceValue(func() string { return strings.TrimSpace(string(recipes.Must(os.ReadFile(path)))) })
			l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
				s := shipper{Host: h, dir: l.dir}
				h.Do(s.build())
				if kind == "typed" {
					h.Do(s.ship(previous()))
				} else {
					playbook.Task(h, s.shell("echo "+previous()+" >a/app"))
				}
				return nil
			})
			l.ships("\nroles: [app]", "old", true)
		})
	}
}
