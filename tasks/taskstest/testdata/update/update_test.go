package update

import (
	"flag"
	"os"
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/tasks/taskstest"
)

var own *bool

func init() {
	if os.Getenv("OWN_FLAG") == "true" {
		own = flag.Bool("update", false, "as most packages with golden files have it")
	}
}

func TestText(t *testing.T) {
	taskstest.Text(t, "golden", "text")
	if own != nil && *own != slices.Contains(os.Args, "-update") {
		t.Error("the package's own flag is not set")
	}
}
