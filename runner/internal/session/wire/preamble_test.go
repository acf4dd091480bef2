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

func TestPendingHandlersOutlastANewHome(t *testing.T) {
	testenv.NeedRoot(t)
	home := t.TempDir()
	cmd := exec.Command("unshare", "-m", "sh", "-c", `mount -t tmpfs none /dev/shm || exit
id() { echo 1234; }
ls() { echo drwx------ 2 1234; }
state() {
`+string(wire.Options{}.StateDirectory())+`
echo "$hrun_state"
}
mkdir -p /dev/shm/hrun-state-1234/owed /dev/shm/hrun-state-5/owed
touch /dev/shm/hrun-state-5/owed/to-restart
state
touch /dev/shm/hrun-state-1234/owed/to-restart
state`)
	cmd.Env = []string{"HOME=" + home, "PATH=" + os.Getenv("PATH")}
	want := home + "/.local/state/hrun\n/dev/shm/hrun-state-1234\n"
	got, err := cmd.CombinedOutput()
	if err != nil || string(got) != want {
		t.Errorf("%q, %v; want %q", got, err, want)
	}
}
