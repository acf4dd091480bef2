package vboxtest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// programIs is the variable that names the stand-in's binary.
const programIs = "HRUN_VBOXTEST_PROGRAM"

// Run builds the mock, runs the package's tests and returns their exit code. Call it
// from TestMain. The mock is always built without the race detector, because it is
// started thousands of times.
func Run(m *testing.M) int {
	dir, err := os.MkdirTemp("", "vboxtest")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer os.RemoveAll(dir)
	program := filepath.Join(dir, "vboxmanage")
	build := exec.Command("go", "build", "-buildvcs=false", "-o", program, "github.com/hrun-dev/hrun/recipes/vm/virtualbox/vboxtest/vboxmanage")
	build.Env = append(os.Environ(), "CGO_ENABLED=0") // as for hrun, so that the build cache is shared
	build.Stderr = os.Stderr
	if err := build.Run(); err != nil {
		fmt.Fprintln(os.Stderr, "the stand-in for VBoxManage cannot be built:", err)
		return 1
	}
	if err := os.Setenv(programIs, program); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return m.Run()
}

// run returns the command of a script that becomes the stand-in.
func run(t testing.TB) string {
	t.Helper()
	program := os.Getenv(programIs)
	if program == "" {
		t.Fatal("there is no stand-in: TestMain has to call vboxtest.Run")
	}
	return "exec " + sh.Quote(program) + ` "$@"` + "\n"
}
