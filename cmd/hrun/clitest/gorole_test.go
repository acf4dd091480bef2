package clitest

import (
	"os"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// goRoleProgram is the program of gorole_killed.txtar.
func goRoleProgram() { os.Exit(cli.Main(cli.OfRole[killable](nil, cli.Source{Dir: "roles/app"}))) }

// killable has handlers for the play, and notifies one of the play's.
type killable struct {
	vars.Flat
	Work string `hrun:"required"`
}

func (r killable) On(h *recipes.Host) error {
	if err := vars.Bind(h, &r); err != nil {
		return err
	}
	point := func(name string) sh.Script { return sh.Cmd("sh", r.Work+"/point", name) }
	for _, name := range []string{"go-early", "go-inner", "go-late"} {
		h.Handler(name, command.Action{Script: point(name)})
	}
	own := playbook.Handler(h, `{name: go-written, command: "sh {{ work }}/point go-written"}`, &r)
	conf := h.Task(file.Content{Path: r.Work + "/out/conf", Body: "x"}).Notify(playbook.Notified(h, "yaml"), own)
	playbook.Task(h, `{copy: {dest: "{{ work }}/out/inner", content: x}, notify: go-inner}`, &r)
	h.Task(command.Run{Name: "within", Script: point("at-within")})
	h.Task(command.Run{Name: "migrate", Script: point("migrate")}).IfChanged(conf)
	return nil
}
