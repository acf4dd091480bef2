//go:build unix

package input

import (
	"os"
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func TestPSKnowsTheParents(t *testing.T) {
	testenv.NeedPrograms(t, "ps")
	if siblings := childrenInPS()[os.Getppid()]; !slices.Contains(siblings, os.Getpid()) {
		t.Errorf("the parent of %d has the children %v", os.Getpid(), siblings)
	}
}
