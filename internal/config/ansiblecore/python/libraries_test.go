package python

import (
	"os"
	"os/exec"
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/config/ansiblecore"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func TestPayloadsShareTheWorkOnTheirLibraries(t *testing.T) {
	testenv.NeedPrograms(t, "ansible-playbook")
	core, err := ansiblecore.Find(t.Context(), os.Getenv("PATH"))
	if err != nil {
		t.Fatal(err)
	}
	command := slices.Concat(core.Python, []string{"testdata/payloads.py", t.TempDir(), "uri", "setup"})
	cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
	cmd.Env = []string{"HOME=" + t.TempDir(), "LC_ALL=C.UTF-8"}
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
