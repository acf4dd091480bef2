package playbook_test

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestPendingWorkOutlastsARewriteOfItsCause(t *testing.T) {
	for _, callFirst := range []bool{true, false} {
		t.Run(fmt.Sprint(callFirst), func(t *testing.T) {
			l := newLab(t, "a")
			site := func(call bool, script sh.Script) recipes.Recipe {
				return onAll(func(h *recipes.Host) error {
					var config recipes.Step
					if call {
						config = playbook.Call(h, "copy", `{dest: "{{ dir }}/conf", content: "1", mode: "0644"}`)
					} else {
						config = h.Task(file.Content{Path: l.dir + "/a/conf", Body: "1", Mode: 0o644})
					}
					h.Task(command.Run{Name: "migrate", Script: script}).IfChanged(config)
					return nil
				})
			}
			l.fails("migrate", site(callFirst, "false"))
			fixed := site(!callFirst, "echo migrated >>"+sh.Word(l.dir+"/a/log"))
			l.apply(fixed)
			l.expect(fmt.Sprint(l.apply(fixed).Warnings), "[]")
			l.expect(l.read("a/log"), "migrated")
		})
	}
}
