package apply

import (
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

func TestARecipeHasOneNameHoweverItIsTyped(t *testing.T) {
	top := paths.Real(t.TempDir())
	if err := os.CopyFS(top, fstest.MapFS{"hosts": {}, "prod/hosts": {}, "web/r.go": {}, "db/r.go": {}}); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		dir, typed, inventory string
		want                  string
		hasFormer             bool
	}{
		{".", "./web", "hosts", "web", false},
		{".", "./web/", "hosts", "web", false},
		{".", top + "/web", "hosts", "web", true}, // as in a saved plan
		{"web", ".", "../hosts", "web", true},
		{"db", ".", "../hosts", "db", true},
		{".", "./web", "prod/hosts", "../web", true},
		{".", "hapx", "hosts", "hapx", false},
	} {
		t.Chdir(top + "/" + c.dir)
		var o hostrecord.Options
		nameProject(&o, []string{c.typed}, &flags.Inventory{Files: []string{c.inventory}}, "")
		if got := strings.Join(o.Sources, " "); got != c.want {
			t.Errorf("%s in %s is known as %q, want %q", c.typed, c.dir, got, c.want)
		}
		if slices.Equal(o.FormerSources, []string{c.typed}) != c.hasFormer {
			t.Errorf("%s in %s was known as %q", c.typed, c.dir, o.FormerSources)
		}
	}
}

func TestRecipesOfTwoProgramsDiffer(t *testing.T) {
	var shop, blog hostrecord.Options
	nameProject(&shop, []string{"deploy"}, &flags.Inventory{}, "example.com/shop")
	nameProject(&blog, []string{"deploy"}, &flags.Inventory{}, "example.com/blog")
	if slices.Equal(shop.Sources, blog.Sources) || !slices.Equal(shop.FormerSources, []string{"deploy"}) {
		t.Errorf("they are known as %q and %q, and the first was as %q", shop.Sources, blog.Sources, shop.FormerSources)
	}
}
