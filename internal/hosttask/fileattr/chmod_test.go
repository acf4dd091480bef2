package fileattr

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func TestChmodGivesWhatApplyPredicts(t *testing.T) {
	olds := []uint32{0o600, 0o610, 0o700, 0o744, 0o777, 0o1701, 0o6755}
	for _, chmod := range []string{"chmod", "busybox chmod"} {
		t.Run(chmod, func(t *testing.T) {
			testenv.NeedPrograms(t, strings.Fields(chmod)[0])
			for _, m := range []Mode{"u=rwX,go=rX", "a=rX", "g=X", "o=rXt", "u=rwXs", "go-w", "g=u", "a+X", "u=rw,g=r,o="} {
				script, want := "umask 022", ""
				for i, old := range olds {
					script += fmt.Sprintf(" && : >%[1]d && chmod %[2]o %[1]d && %[3]s %[4]s %[1]d && stat -c %%a %[1]d", i, old, chmod, m.ForChmod())
					want += fmt.Sprintf("%o\n", m.Apply(old, false))
				}
				cmd := exec.Command("sh", "-c", script)
				cmd.Dir = t.TempDir()
				if got, err := cmd.CombinedOutput(); err != nil || string(got) != want {
					t.Errorf("%s %s gives %q (%v), want %q", chmod, m, strings.Fields(string(got)), err, strings.Fields(want))
				}
			}
		})
	}
}
