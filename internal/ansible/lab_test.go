//go:build lab

package ansible_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/playbooktest"
	"github.com/hrun-dev/hrun/internal/dev/soak"
)

func TestLabPlaybooks(t *testing.T) {
	cases := playbooktest.Load(t, "testdata", func(c playbooktest.Case) bool { return c.Container && !c.Soak })
	playbooktest.Replay(t, soak.Subset(t, len(cases)/2, cases...))
}
