package playbook_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

func TestHostsWithTasksInDifferentOrdersGetAWarning(t *testing.T) {
	t.Parallel()
	task := func(h *recipes.Host, name string) { say(h, "{{ word }}", &word{Word: h.Name + "-" + name}) }
	text := func(h *recipes.Host, name string) { playbook.Task(h, `command: "echo `+name+`"`) }
	handler := func(h *recipes.Host, name string) { playbook.Handler(h, `{name: `+name+`, command: "true"}`) }
	call := func(h *recipes.Host, name string) { playbook.Call(h, "command", "echo "+name) }
	for name, c := range map[string]struct {
		turn   func(*recipes.Host, string)
		ofB    string
		serial recipes.Batches
		limit  string
		play   string // if set, a play with these keywords calls the role
		warns  bool
	}{
		"tasks":                 {turn: task, ofB: "bob ann", warns: true},
		"another text for each": {turn: text, ofB: "bob ann", warns: true},
		"handlers":              {turn: handler, ofB: "bob ann", warns: true},
		"a role of a play":      {turn: task, ofB: "bob ann", play: "strategy: linear", warns: true},
		"the same order":        {turn: task, ofB: "ann bob"},
		"the same in a play":    {turn: task, ofB: "ann bob", play: "strategy: linear"},
		"calls":                 {turn: call, ofB: "bob ann"},
		"calls in a play":       {turn: call, ofB: "bob ann", play: "strategy: linear"},
		"one host at a time":    {turn: task, ofB: "bob ann", serial: recipes.Batches{recipes.Hosts(1)}},
		"one host in the limit": {turn: task, ofB: "bob ann", limit: "b"},
		"a free play":           {turn: task, ofB: "bob ann", play: "strategy: free"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a", "b")
			l.options.Limit = c.limit
			role := func(h *recipes.Host) error {
				for name := range strings.FieldsSeq(map[string]string{"a": "ann bob", "b": c.ofB}[h.Name]) {
					c.turn(h, name)
				}
				return nil
			}
			var r recipes.Recipe = recipe(func(p *recipes.Play) error {
				p.Stage("all", p.Inventory.Hosts(), recipes.RoleFunc(role)).Serial = c.serial
				return nil
			})
			if c.play != "" {
				l.goRole("roles/app", func(h *recipes.Host, _ *appState) error { return role(h) })
				r = l.play("\nroles: [app]\n" + c.play)
			}
			l.apply(r)
			if got := strings.Join(l.warnings(), "\n"); strings.Contains(got, "in different orders") != c.warns {
				t.Errorf("warnings: %q", got)
			}
		})
	}
}
