package clitest

import (
	"fmt"
	"os"
	"syscall"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/internal/dev/mactest"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/fetch"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// mac runs its arguments on an imitation of a Mac.
func mac() {
	fmt.Fprintln(os.Stderr, syscall.Exec("/bin/sh", append([]string{"sh", "-c", mactest.Script, "mac"}, os.Args[1:]...), os.Environ()))
	os.Exit(1)
}

func deskProgram() { os.Exit(cli.Main(cli.Of("desk", "work on the control node", desk{}))) }

// desk does on the control node what recipes for other hosts do there.
type desk struct {
	Dir  string
	Port uint16 // is open
}

func (d desk) Build(p *recipes.Play) error {
	node, _ := p.Inventory.Host("node")
	p.Stage("desk", []inventory.Host{recipes.ControlNode(p.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(wait.For(condition.Port{Number: d.Port}, time.Minute), wait.Until{Name: "a file", Holds: sh.Cmd("test", "-e", d.Dir+"/ready")})
		h.Do(file.Absent{Path: d.Dir + "/old", Recursive: true})
		h.DoThen(file.Content{Path: d.Dir + "/replaced", Body: "new\n"}, h.Handler("tell", tell{d.Dir}))
		h.Do(file.Attributes{Path: d.Dir + "/kept", Mode: 0o640, Owner: "daemon:daemon"})
		h.Do(file.Tree{Path: d.Dir + "/tree", Entries: []file.Entry{{Name: "a/b", Body: "b\n"}}})
		return nil
	}), fetch.File{From: node, Path: "/proc/sys/kernel/ostype", To: d.Dir + "/fetched"})
	return nil
}
