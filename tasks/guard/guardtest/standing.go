package guardtest

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// Standing returns fake commands for hosts that run each script in a new shell.
// With them, an armed guard does nothing and stays active until the test ends.
func Standing(t testing.TB) map[string]string {
	t.Helper()
	stat, err := os.ReadFile("/proc/self/stat")
	if err != nil {
		t.Fatal(err)
	}
	_, after, _ := strings.Cut(string(stat), ") ")
	start := strings.Fields(after)[19] // proc_pid_stat(5): starttime
	return map[string]string{"setsid": fmt.Sprintf(`echo %d:%s >"$3/process"`, os.Getpid(), start)}
}
