package recipes_test

import (
	"reflect"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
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
