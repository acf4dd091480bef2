package transporttest

import (
	"io"
	"testing"
	"time"
)

// waitsEarly waits for the shell to exit before reading its output.
func waitsEarly(t *testing.T, s Subject) {
	shell := open(t, dial(t, s))
	if _, err := io.WriteString(shell.Stdin, "echo out; echo err >&2; exit 3\n"); err != nil {
		t.Fatalf("write: %v", err)
	}
	waited := make(chan error, 1)
	go func() { waited <- shell.Wait() }()
	select {
	case end := <-waited:
		if end == nil {
			t.Error("wait says nil before the outputs are read, want an error")
		}
	case <-time.After(patience):
		t.Fatal("wait does not return before the outputs are read")
	}
	r := collect(t, shell)
	if string(r.stdout) != "out\n" || string(r.stderr) != "err\n" {
		t.Errorf("after wait the outputs are %q and %q", r.stdout, r.stderr)
	}
	if again := shell.Wait(); r.err == nil || again == nil || r.err.Error() != again.Error() {
		t.Errorf("wait says %v and then %v", r.err, again)
	}
}
