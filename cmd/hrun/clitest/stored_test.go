package clitest

import (
	"io/fs"
	"os"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

// storedProgram stands in for the program that "hrun apply ./site" compiles in /srv.
func storedProgram() {
	os.Exit(cli.Main(cli.OfSource[stored]("site", "", cli.Source{Dir: "/srv/site"})))
}

// stored is the recipe of the plan in testdata/storedplan.txtar. Its tasks must not change.
type stored struct{}

func (stored) Build(p *recipes.Play) error {
	mode := fs.FileMode(0o640)
	if os.Getenv("MODE") == "other" {
		mode = 0o644
	}
	logged := func(h *recipes.Host, what string) sh.Script {
		return sh.Script("echo " + h.Name + " " + what + " >>/srv/log")
	}
	rolling := func(h *recipes.Host, name string) *recipes.Rolling {
		drained := "/srv/" + h.Name + "/drained"
		return &recipes.Rolling{
			Name:   name,
			Before: []tasks.Task{command.Command{Name: "drain", Script: sh.Cmd("touch", drained) + "\n" + logged(h, "drain"), Creates: drained}},
			After:  []tasks.Task{command.Command{Name: "undrain", Script: sh.Cmd("rm", drained) + "\n" + logged(h, "undrain"), Removes: drained}},
			Gate:   []tasks.Task{wait.Until{Name: "healthy", Holds: "test -e /srv/healthy", Within: time.Second}},
		}
	}
	p.Stage("config", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		restart := h.Handler("restart", command.Action{Script: logged(h, "restart")})
		restart.Rolling = rolling(h, "restart")
		reload := h.Handler("reload", command.Action{Script: logged(h, "reload")})
		h.DoThen(file.Content{Path: "/srv/" + h.Name + "/app.conf", Body: "port = 80\n"}, restart, reload)
		return nil
	}))
	p.Stage("release", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		dir := "/srv/" + h.Name
		h.RollingUpdate(rolling(h, "release"))
		h.Do(file.Directory{Path: dir + "/data", Mode: 0o750, Owner: "root:root"})
		h.DoThen(file.Content{Path: dir + "/release", Body: "2\n", Mode: mode, Owner: "root:root"},
			h.Handler("switch", command.Action{Script: logged(h, "switch")}))
		return nil
	}))
	return nil
}
