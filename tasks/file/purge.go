package file

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// purge removes the unmanaged entries, children before their parents.
func (t Tree) purge(others []other) (steps []tasks.Step) {
	for _, o := range slices.Backward(others) {
		s := tasks.Step{Op: tasks.Remove, Field: named(o.name), Was: "present", Want: "absent", Do: t.remove(o)}
		if o.directory {
			s.Was = "directory"
		}
		if len(steps) == 0 {
			s.Preview = atomicwrite.Unmounted(t.Path)
		}
		steps = append(steps, s)
	}
	return steps
}

// remove enters the parent directory and verifies that it is inside the tree,
// so that a concurrent rename cannot redirect it. The staging directory of a
// crashed run may be gone by then, since an earlier write removes it.
func (t Tree) remove(o other) sh.Script {
	rm := sh.Cmd("rm", "-f", "./"+path.Base(o.name))
	if o.directory {
		rm = sh.Cmd("rmdir", "./"+path.Base(o.name))
	}
	below, real := path.Dir(o.name), sh.Script(`"$r"`)
	if below != "." {
		real += "/" + sh.Word(below)
	}
	var unlessGone sh.Script
	if strings.Contains("/"+o.name, "/.hrun.") {
		entry := sh.Word(path.Join(t.Path, o.name))
		unlessGone = `[ -e ` + entry + ` ] || [ -L ` + entry + " ] || exit 0\n"
	}
	return `(
` + unlessGone + atomicwrite.Unmounted(t.Path) + ` || exit
` + safelink.Enter(t.Path) + ` && r=$(pwd -P) && cd -P ` + sh.Word("./"+below) + ` && [ "$(pwd -P)" = ` + real + ` ] || {
	` + sh.Cmd("echo", "another process is modifying "+t.Path) + ` >&2
	exit 1
}
` + rm + `
)`
}
