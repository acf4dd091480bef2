package gotool

import (
	"os"
	"testing"
)

func TestKilledGoLeavesNoDirectory(t *testing.T) {
	bin, scratch := t.TempDir(), t.TempDir()
	if err := os.WriteFile(bin+"/go", []byte("#!/bin/sh\nmkdir \"${GOTMPDIR:-$TMPDIR}/go-build1\" && echo made >&2 && kill -9 $$\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	t.Setenv("TMPDIR", scratch)
	t.Setenv("GOTMPDIR", "")
	_, err := Run(t.Context(), bin, "build")
	if left, _ := os.ReadDir(scratch); err == nil || err.Error() != "made" || len(left) > 0 {
		t.Errorf("%v, and %v is left", err, left)
	}
}
