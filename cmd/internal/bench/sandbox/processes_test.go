//go:build linux

package sandbox

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func TestCountIsExact(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "ssh-keygen", "/usr/sbin/sshd")
	h, err := Start(Memory)
	if err != nil {
		t.Fatal(err)
	}
	defer h.Close()
	// The last process outlives its parent.
	got, err := h.Count(h.command("sh", "-c", "(:); x=$(echo); ls | cat; ls; sleep 0.1 & exit").Run)
	if err != nil {
		t.Fatal(err)
	}
	if want := "2 subshells, 2 ls, 1 cat, 1 sh, 1 sleep"; got.String() != want || got.Forks() != 7 || got.Execs() != 5 {
		t.Errorf("got %d forks and %d execs: %s; want 7 and 5: %s", got.Forks(), got.Execs(), got, want)
	}
}
