// Package rebuildtest_test applies recipes whose later builds may differ from the first, because the run changes a
// local file or a function of After sets a variable. Most use [artifact], which makes a file and ships it.
package rebuildtest_test

import (
	"errors"
	"log"
	"os"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

// TestMain gives the tests a temporary directory, since failed runs leave copies of old content in theirs.
func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "rebuildtest")
	if err != nil {
		log.Fatal(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	err = errors.Join(testenv.Isolate(), os.Setenv("TMPDIR", dir))
	if err != nil {
		log.Fatal(err)
	}
	m.Run()
}
