// Package exampletest runs an example from a test. That is for examples which need a program,
// since only a test can skip.
package exampletest

import (
	"os"
	"testing"
)

// Prints runs an example, and compares its standard output. The test must not be parallel.
func Prints(t *testing.T, example func(), want string) {
	t.Helper()
	out, err := os.CreateTemp(t.TempDir(), "stdout")
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	stdout := os.Stdout
	os.Stdout = out
	defer func() { os.Stdout = stdout }()
	example()
	got, err := os.ReadFile(out.Name())
	if err != nil || string(got) != want {
		t.Errorf("the example printed %q, %v; want %q", got, err, want)
	}
}
