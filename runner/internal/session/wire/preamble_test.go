package wire_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

func TestStateStaysInAReadOnlyHome(t *testing.T) {
	testenv.NeedRoot(t)
	home := t.TempDir()
	state := filepath.Join(home, ".local/state/hrun")
	if err := os.MkdirAll(state, 0o700); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("unshare", "-m", "sh", "-c", `mount -o bind,ro "$HOME" "$HOME" || exit
id() { echo 1234; }
mkdir() { echo mkdir "$@"; }
`+string(wire.Options{}.StateDirectory())+"\necho \"$hrun_state\"")
	cmd.Env = []string{"HOME=" + home, "PATH=" + os.Getenv("PATH")}
	if got, err := cmd.CombinedOutput(); err != nil || string(got) != state+"\n" {
		t.Errorf("%q, %v; want %s", got, err, state)
	}
}
