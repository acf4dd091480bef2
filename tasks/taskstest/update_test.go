package taskstest_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestUpdateFlagMayBeDefinedByTheTests(t *testing.T) {
	binary := filepath.Join(t.TempDir(), "update.test")
	if out, err := exec.CommandContext(t.Context(), "go", "test", "-c", "-vet=off", "-o", binary, "./testdata/update").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, own := range []string{"true", "false"} {
		dir := t.TempDir()
		for i, arg := range []string{"-test.paniconexit0", "-update", "-test.paniconexit0"} {
			cmd := exec.CommandContext(t.Context(), binary, arg)
			cmd.Dir, cmd.Env = dir, append(os.Environ(), "OWN_FLAG="+own)
			if out, err := cmd.CombinedOutput(); (err != nil) != (i == 0) { // at first there is no golden file
				t.Errorf("own flag %s, run %d: %v: %s", own, i, err, out)
			}
		}
	}
}
