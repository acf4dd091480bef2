package playbooktest

import (
	"testing"
	"time"

	udiff "github.com/aymanbagabas/go-udiff"

	"github.com/hrun-dev/hrun/internal/dev/systemtest"
)

// Compare is like [Replay], with the tools of another system. The cases must also leave the same
// files as with the tools of this machine. They have no systemd, and can install no packages.
func Compare(t *testing.T, system systemtest.System, cases []Case) {
	for _, c := range cases {
		t.Run(c.Area+"/"+c.Name, func(t *testing.T) {
			t.Parallel()
			got := c.leaves(t, system)
			want := c.leaves(t, systemtest.Reference)
			if diff := udiff.Unified("this machine", string(system), want, got); diff != "" {
				t.Errorf("the case leaves other files:\n%s", diff)
			}
		})
	}
}

// leaves replays the case on a system, and describes the files afterwards.
func (c Case) leaves(t *testing.T, system systemtest.System) string {
	t.Helper()
	began := time.Now()
	m := system.Start(t)
	w := newWorkspace(t, c, machine{enter: m.Enter, login: system.Login()})
	w.replay(t)
	return systemtest.Listing{Root: m.Root, Scratch: w.root, Began: began}.Of(t, w.path("work"), "/home", "/opt", "/srv")
}
