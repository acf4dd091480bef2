package ship

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
)

func inBatchesOf(name string, size int) Service {
	s := named(name)
	s.Serial = recipes.Batches{recipes.Hosts(size)}
	return s
}

func TestHostsWithDifferentServicesShareTheUpdate(t *testing.T) {
	services := map[string][]string{"b": {"mail", "thumbs"}, "c": {"thumbs", "mail"}, "d": {"feeds"}}
	role := recipes.RoleFunc(func(h *recipes.Host) error {
		for _, name := range services[h.Name] {
			h.AddError(named(name).On(h))
		}
		return nil
	})
	play := recipestest.Build(t, recipestest.Inventory(t, "[web]\na\nb\nc\nd\n"), recipe(func(p *recipes.Play) error {
		return errors.Join(p.On("web", role), p.On("web", inBatchesOf("later", 2)))
	}))
	for _, h := range play.Stages[0].Hosts {
		if h.Rolling == nil {
			t.Errorf("%s is in no rolling update", h.Name)
		}
	}
}

func TestSerialOfAnyServiceApplies(t *testing.T) {
	known := map[string]string{"shipped releases of app": "machine x86_64\n", "shipped releases of pairs": "machine x86_64\n"}
	pairs := inBatchesOf("pairs", 2)
	for _, roles := range [][]recipes.Role{{pairs, named("app")}, {named("app"), pairs}} {
		h, err := recipestest.HostKnowing("a", known, roles...)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(h.Rolling.Serial, pairs.Serial) {
			t.Errorf("the batches are %v", h.Rolling.Serial)
		}
	}
	_, err := recipestest.HostKnowing("a", known, pairs, inBatchesOf("app", 3))
	if !strings.Contains(fmt.Sprint(err), "a different Serial") {
		t.Errorf("two values of Serial give %v", err)
	}
}

func TestMissingNameIsOneError(t *testing.T) {
	_, err := recipestest.HostKnowing("a", nil, named(""))
	if text := fmt.Sprint(err); !strings.Contains(text, "the Name must") || strings.Contains(text, "Rolling") {
		t.Errorf("got %s", text)
	}
}
