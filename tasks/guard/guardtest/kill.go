package guardtest

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// Kill kills the guard that owns dir, with its children, and waits for it to
// exit.
func Kill(t testing.TB, dir string) {
	t.Helper()
	process, err := os.ReadFile(filepath.Join(dir, "process"))
	if err != nil {
		t.Fatal(err)
	}
	id, _, _ := strings.Cut(string(process), ":")
	group, err := strconv.Atoi(id)
	if err != nil || group < 2 {
		t.Fatalf("the guard's process is %q", process)
	}
	if err := syscall.Kill(-group, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	for end := time.Now().Add(patience); ; time.Sleep(10 * time.Millisecond) {
		stat, err := os.ReadFile("/proc/" + id + "/stat")
		if err != nil || strings.Contains(string(stat), ") Z ") { // it may not be reaped immediately
			return
		}
		if time.Now().After(end) {
			t.Fatalf("the guard is still running: %s", stat)
		}
	}
}
