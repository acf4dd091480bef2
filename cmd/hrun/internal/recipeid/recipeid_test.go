package recipeid_test

import (
	"os"
	"os/exec"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/recipeid"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

func TestEachPackageHasOneName(t *testing.T) {
	top := paths.Real(t.TempDir())
	files := fstest.MapFS{"hosts": {}, "r.go": {}, "web/r.go": {}, "db/r.go": {}, "build1/deploy/r.go": {}, "build2/deploy/r.go": {}, "blog/deploy/r.go": {}}
	if err := os.CopyFS(top, files); err != nil {
		t.Fatal(err)
	}
	setup := exec.Command("sh", "-ec", `ln -s ../hosts web/hosts; ln -s ../hosts db/hosts
clone() { git init -q "$1"; git -C "$1" remote add origin "$2"; }
clone build1 https://job:1@git.example/shop.git; clone build2 https://job:2@git.example/shop; clone blog https://git.example/blog`)
	setup.Dir = top
	if out, err := setup.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	type run struct{ dir, typed, inventory string }
	recipeOf := map[string]string{}
	for recipe, runs := range map[string][]run{
		"root": {{".", ".", "hosts"}, {"web", "..", "../hosts"}},
		"web":  {{".", "./web", "hosts"}, {".", "./web/", "hosts"}, {".", top + "/web", "hosts"}, {"web", ".", "../hosts"}, {"web", ".", "hosts"}},
		"db":   {{"db", ".", "../hosts"}, {"db", ".", "hosts"}},
		"shop": {{"build1", "./deploy", "../hosts"}, {"build2", "./deploy", "../hosts"}},
		"blog": {{"blog", "./deploy", "../hosts"}},
	} {
		var names []string
		for _, r := range runs {
			t.Chdir(top + "/" + r.dir)
			names = append(names, recipeid.Namer{Inventory: r.inventory}.Name(t.Context(), r.typed))
		}
		if len(slices.Compact(slices.Clone(names))) != 1 {
			t.Errorf("%s has the names %q", recipe, names)
		}
		if other, taken := recipeOf[names[0]]; taken {
			t.Errorf("%s and %s are both %q", recipe, other, names[0])
		}
		recipeOf[names[0]] = recipe
	}
}

func TestOnlyBuiltInRecipesAreTheSameInTwoPrograms(t *testing.T) {
	c := catalog.Catalog{Recipes: []catalog.Recipe{{Name: "hapx", Defaults: hapx.Recipe{}}, {Name: "deploy", Defaults: playbook.Playbook{}}}}
	for typed, want := range map[string]bool{"hapx": true, "deploy": false} {
		shop := recipeid.Namer{Catalog: c, Program: "example.com/shop"}.Name(t.Context(), typed)
		blog := recipeid.Namer{Catalog: c, Program: "example.com/blog"}.Name(t.Context(), typed)
		if (shop == blog) != want || (shop == typed) != want {
			t.Errorf("%s is %q and %q", typed, shop, blog)
		}
	}
}

func TestPlanKnowsTheFormerNameOfItsCheck(t *testing.T) {
	top := paths.Real(t.TempDir())
	t.Chdir(top)
	former := recipeid.Former([]string{"site.yml", top}, func(i int) bool { return i == 1 })
	if !slices.ContainsFunc(former, func(names []string) bool { return slices.Equal(names, []string{"site.yml", "."}) }) {
		t.Errorf("the former names are %q", former)
	}
}
