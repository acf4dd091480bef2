package fileattr_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// The plan and the forecast compute the mode that the script leaves to chmod(1).
func TestChmodAgreesWithTheComputedMode(t *testing.T) {
	modes := strings.Fields("750 +x -r =rw +X u+x g=rx g=u go= a=rX u=rwX,g=rX,o= g+s +t o=t ug=rw,o-r u+x,g=uw a-x+w u=rwxs")
	for _, kind := range []string{"dash", "busybox"} {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, nil)
			for _, umask := range []uint32{0o002, 0o027} {
				script := sh.Script(fmt.Sprintf(`mkdir -m 2755 "$ROOT/%o" && cd "$ROOT/%[1]o" && umask %03[1]o`+"\n", umask))
				var want string
				for i, mode := range modes {
					a, file, dir := fileattr.Attributes{Mode: fileattr.Mode(mode)}, fmt.Sprint("f", i), fmt.Sprint("d", i)
					script += sh.Lines(
						sh.Cmd("touch", file), a.Give(file, hostfile.Regular), sh.Cmd("mkdir", dir), a.Give(dir, hostfile.Directory),
						sh.Cmd("stat", "-c", mode+" %a", file, dir),
					) + "\n"
					want += fmt.Sprintf("%s %o\n%[1]s %[3]o\n", mode, a.Mode.OfNew(umask, false), a.Mode.Under(umask).Apply(0o2777&^umask, true))
				}
				if r := h.Run(script); r.Stdout != want {
					t.Errorf("%s, umask %03o: got\n%s%s\nwant\n%s", kind, umask, r.Stdout, r.Stderr, want)
				}
			}
		})
	}
}
