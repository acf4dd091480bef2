// Package rebuildtest_test applies recipes whose later builds may differ from the first, because the run changes a
// local file or a function of After sets a variable. Most use [artifact], which makes a file and ships it.
package rebuildtest_test

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func TestMain(m *testing.M) { testenv.Main(m) }
