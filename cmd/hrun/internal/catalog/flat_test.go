package catalog

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/parameter"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vars"
)

type flatRole struct {
	vars.Flat `prefix:"app_"`

	Workers int
	DB      struct{ Host string } `yaml:"db"`
}

type flatSite struct {
	Replicas int
	App      flatRole
}

func (flatSite) Build(*recipes.Play) error { return nil }

func TestFlatVariablesAreParameters(t *testing.T) {
	site, got := flatSite{App: flatRole{Workers: 2}}, ""
	for _, p := range append(parameter.List(site), parameter.Flat(site)...) {
		got += fmt.Sprintf("%s=%s %t, ", p.Name, p.Default, p.Flat)
	}
	if want := "replicas= false, app_workers=2 true, db= true, db.host= true, "; got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	c := Catalog{Recipes: []Recipe{{Name: "site", Defaults: site}}}
	warnings := c.Unused(recipestest.Inventory(t, "a app_wokers=4 web_workers=1\n"), []string{"site"})
	if len(warnings) != 1 || !strings.Contains(warnings[0], "app_wokers is not used; did you mean app_workers?") {
		t.Errorf("got %q", warnings)
	}
}
