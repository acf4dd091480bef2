package labtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// BinaryIs is the environment variable with the path of the hrun binary. If it
// is unset, each lab builds its own.
const BinaryIs = "HRUN_TEST_BINARY"

// Binary returns the path of the hrun binary.
func Binary(t testing.TB) string {
	t.Helper()
	if path := os.Getenv(BinaryIs); path != "" {
		return path
	}
	path := filepath.Join(t.TempDir(), "hrun")
	build := exec.CommandContext(t.Context(), "go", "build", "-trimpath", "-buildvcs=false", "-o", path, "github.com/hrun-dev/hrun/cmd/hrun")
	build.Env = append(os.Environ(), "CGO_ENABLED=0") // as it is released
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, out)
	}
	return path
}
