// Command program applies a recipe of its own, as a tool that imports hrun does, and prints the
// events. It must compile with every earlier build.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type site struct {
	Version string `hrun:"required"`
	Workers int
	work    string
}

func (s site) Build(p *recipes.Play) error {
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		dir := s.work + "/" + h.Name + "/app"
		inDir := func(script sh.Script) sh.Script { return sh.Lines(sh.Cmd("cd", dir), script) }
		reload := h.Handler("reload", command.Action{Script: inDir("[ ! -e broken ] && cat conf >>loaded")})
		h.Do(file.Directory{Path: dir, Mode: 0o750})
		h.DoThen(file.Content{Path: dir + "/conf", Body: fmt.Sprintln(s.Version, s.Workers)}, reload)
		read := h.Task(command.Read{Name: "read the version", Script: inDir("cut -d' ' -f1 conf")})
		h.After(read, func(h *recipes.Host, r recipes.Result) error {
			h.Do(file.Content{Path: dir + "/version", Body: r.Stdout})
			return nil
		})
		return nil
	}))
}

func main() {
	inv, err := inventory.Load("hosts")
	if err != nil {
		log.Fatal(err)
	}
	out := json.NewEncoder(os.Stdout)
	client := runner.New(inv, runner.Options{Reporter: report.Func(func(e report.Event) {
		if e.Kind == report.Task {
			_ = out.Encode(e)
		}
	})})
	run := client.Apply
	if os.Args[1] == "check" {
		run = client.Check
	}
	result, err := run(context.Background(), site{Version: os.Args[2], work: os.Args[3]})
	for _, host := range inv.Hosts() {
		r := result.Hosts[host.Name]
		_ = out.Encode(map[string]any{"ok": r.OK, "planned": r.Planned, "changed": r.Changed, "failed": r.Err != nil})
	}
	if err != nil {
		log.Fatal(err)
	}
}
