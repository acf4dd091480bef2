package playbook_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/tasks/command"
)

func TestUncountedWorkNotifiesNoHandlerInYAML(t *testing.T) {
	l := newLab(t, "a")
	l.apply(onAll(func(h *recipes.Host) error {
		idle := playbook.Handler(h, `{name: idle, shell: "echo idle >>{{ dir }}/log"}`)
		due := playbook.Handler(h, `{name: due, shell: "echo due >>{{ dir }}/log"}`)
		h.DoThen(command.Exec{Line: "true", Uncounted: true}, idle, due, l.restart(h))
		playbook.Task(h, `{command: "true", notify: due}`)
		playbook.Task(h, `{command: "true", register: out, changed_when: out.rc != 0, notify: [idle, restart]}`)
		return nil
	}))
	l.expect(l.read("a/log"), "due")
}
