package bridge

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

// The ID of a resident that has ended may go to a process with the same descriptors.
func TestOnlyTheResidentGetsARequest(t *testing.T) {
	for _, shell := range [][]string{{"dash"}, {"bash"}, {"busybox", "sh"}} {
		t.Run(shell[0], func(t *testing.T) {
			testenv.NeedPrograms(t, shell[0])
			for _, genuine := range []bool{true, false} {
				dir, rs := t.TempDir(), new(fleet).of(Target{})
				sh := exec.Command(shell[0], shell[1:]...)
				var stderr bytes.Buffer
				sh.Stderr = &stderr
				stdin, err := sh.StdinPipe()
				if err != nil || sh.Start() != nil {
					t.Fatalf("cannot start %s", shell)
				}
				proof := fmt.Sprintln("another", sh.Process.Pid)
				if genuine {
					proof = fmt.Sprintln(rs.key, sh.Process.Pid)
				}
				holder := exec.Command("sleep", "3600")
				holder.ExtraFiles = make([]*os.File, 100-3)
				for i, text := range []string{proof, "", "runs\n"} {
					path := filepath.Join(dir, fmt.Sprint(100+i))
					_ = os.WriteFile(path, []byte(text), 0o600) // Open reports it
					f, err := os.Open(path)
					if err != nil {
						t.Fatal(err)
					}
					defer f.Close()
					holder.ExtraFiles = append(holder.ExtraFiles, f)
				}
				if err := holder.Start(); err != nil {
					t.Fatal(err)
				}
				rs.note("started", fmt.Sprint(sh.Process.Pid), fmt.Sprint(holder.Process.Pid), "digest", true)
				script, _ := rs.script(testPayload(), "digest", false)
				fmt.Fprintln(stdin, script)
				stdin.Close()
				err = sh.Wait()
				_ = holder.Process.Kill()
				_ = holder.Wait()
				request, _ := os.ReadFile(filepath.Join(dir, "101"))
				if err != nil || len(request) > 0 != genuine || strings.HasPrefix(stderr.String(), "hrun-python runs") != genuine {
					t.Errorf("%s, genuine %t: %v, a request of %d bytes, and the errors %q", shell, genuine, err, len(request), &stderr)
				}
			}
		})
	}
}
