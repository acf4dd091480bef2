package playbooktest

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Commands unpacks a case without a container, and returns the lines of shell with which the
// hrun command applies it and prints JSON. They run in ROOT/project, and write below ROOT/work.
func (c Case) Commands(t testing.TB) (root string, lines []string) {
	t.Helper()
	testenv.NeedListed(t, c.needs...)
	w := newWorkspace(t, c, machine{})
	words := append([]string{"apply", "-o", "json"}, c.flags.words...)
	if len(c.flags.playbooks) == 0 {
		words = append(words, "site.yml")
	}
	if c.legacy {
		words = append(words, "--legacy-values")
	}
	for _, file := range w.inventories() {
		words = append(words, "-i", file)
	}
	apply := string(sh.Cmd("hrun", words...))
	lines = []string{apply}
	if c.twice {
		lines = append(lines, apply+` -e '{"run": 2}'`)
	}
	return w.root, lines
}
