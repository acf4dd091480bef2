package journal_test

import (
	"os"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// edits is a playbook in which each task is planned from the result of the one before.
func edits(l *lab) setup {
	l.write(`- hosts: all
  gather_facts: false
  tasks:
    - {name: directory, file: {path: "{{ home }}/etc", state: directory}}
    - {name: write, copy: {dest: "{{ home }}/etc/conf", content: "a\n"}}
    - {name: edit, lineinfile: {path: "{{ home }}/etc/conf", line: b}}
    - {name: the same, copy: {dest: "{{ home }}/etc/conf", content: "a\nb\n"}}
`, "site.yml")
	return setup{recipe: playbook.Playbook{Files: []string{l.path("site.yml")}}}
}

func TestACheckKnowsAsMuchAfterATakeover(t *testing.T) {
	t.Parallel()
	for _, last := range []int{3, 5} {
		if !takeOver(t, scenario{setup: edits}, true, func(_ string, page int) bool { return page == last }) {
			t.Errorf("no worker has died before page %d", last)
		}
	}
}

// directories is a recipe whose second stage is planned from the result of the first.
func directories(l *lab) setup {
	return stages(func(p *recipes.Play) {
		p.Stage("one", l.hosts, role(func(h *recipes.Host) { h.Do(file.Directory{Path: l.path(h.Name, "etc")}) }))
		p.Stage("two", l.hosts, role(func(h *recipes.Host) {
			h.Do(file.Directory{Path: l.path(h.Name, "etc", "app")}, file.Directory{Path: l.path(h.Name, "etc")})
		}))
	})
}

func TestTheCheckOfARecipeKnowsAsMuchAfterATakeover(t *testing.T) {
	t.Parallel()
	n := 0
	for !t.Failed() && takeOver(t, scenario{setup: directories}, true, func(queue string, page int) bool { return queue == "b" && page == n }) {
		n++
	}
	if n == 0 {
		t.Error("no worker has died")
	}
}

// The hosts b1 and b2 are one machine. The worker dies when it has stored the result of b1, but not that of b2.
func TestAHostSeesARestoredChangeOfItsMachineOnlyInTheNextStage(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	gate := l.path("gate")
	guarded := func(name string) command.Command {
		return command.Command{Name: name, Script: "exit 3", Unless: "until [ -e " + sh.Word(gate) + " ]; do sleep 0.05; done"}
	}
	s := stages(func(p *recipes.Play) {
		p.Stage("one", l.hosts[1:], role(func(h *recipes.Host) {
			switch h.Name {
			case "b1":
				h.Do(l.command(h.Name, "change"))
			case "b2":
				h.Do(guarded("meanwhile"))
			}
		}))
		p.Stage("two", l.hosts[3:], role(func(h *recipes.Host) { h.Do(guarded("later")) }))
	})
	var stored, died atomic.Bool
	e := l.engine(s)
	e.Dies = func(queue string, _ int) bool {
		return queue == "b" && stored.Load() && died.CompareAndSwap(false, true)
	}
	got := map[string]report.Result{}
	client := l.client(s, "", report.Func(func(e report.Event) {
		if e.Kind != report.Task {
			return
		}
		got[e.Task] = e.Result
		if e.Host == "b1" {
			stored.Store(true)
			if err := os.WriteFile(gate, nil, 0o644); err != nil {
				t.Error(err)
			}
		}
	}))
	if _, err := client.Check(e.Client(t.Context()), s.recipe); err != nil {
		t.Fatal(err)
	}
	if !died.Load() {
		t.Error("no worker has died")
	}
	want := map[string]report.Result{"command change": report.Planned, "command meanwhile": report.OK, "command later": report.Waiting}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
