package recipes_test

import (
	"reflect"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
)

func TestSynonyms(t *testing.T) {
	inv, err := inventory.New(inventory.Host{Name: "web"})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := recipes.ControlNode(inv), recipes.Operator(inv); !reflect.DeepEqual(got, want) {
		t.Errorf("ControlNode = %v, Operator = %v", got, want)
	}

	rolling := &recipes.Rolling{Name: "web"}
	var a, b recipes.Host
	a.RollingUpdate(rolling)
	b.TakeTurns(rolling)
	if a.Rolling != rolling || b.Rolling != rolling {
		t.Errorf("RollingUpdate set %v and TakeTurns %v, want %v", a.Rolling, b.Rolling, rolling)
	}

	var p recipes.Play
	var visited string
	s := p.StageReadOnly("health", inv.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		visited += h.Name
		return nil
	}))
	if !s.Survey || visited != "web" || len(p.Stages) != 1 {
		t.Errorf("StageReadOnly: stage %+v, role called for %q, %d stages", s, visited, len(p.Stages))
	}
}

// The older forms share tasks between roles, unlike Host.Task, so the tests of limits, tags
// and merging still cover them.

func doWithin(h *recipes.Host, l recipes.Limits, t tasks.Task, notify ...*recipes.Handler) {
	h.DoWithin(l, t, notify...)
}

func withTags(h *recipes.Host, tags ...string) recipes.TaggedHost { return h.Tag(tags...) }

func segments(s *recipes.Stage) []recipes.Segment { return s.Segments() }

func TestDoOn(t *testing.T) {
	var h recipes.Host
	lb, task := inventory.Host{Name: "lb"}, note{Name: "out"}
	h.DoOn(lb, task)
	h.Tag("lb").DoOn(lb, task)
	if len(h.Work) != 1 || !reflect.DeepEqual(h.Work[0].Task, recipes.Delegated{Host: lb, Task: task}) || len(h.TagsOf(h.Work[0].Task)) != 1 {
		t.Errorf("got %+v", h.Work)
	}
}
