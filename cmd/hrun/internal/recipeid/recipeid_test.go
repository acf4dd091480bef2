package recipeid_test

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/recipeid"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/recipes/hapx"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

// projects returns a directory with an inventory, and with projects that use it or have it as a submodule.
func projects(t *testing.T) string {
	top := paths.Real(t.TempDir())
	setup := exec.Command("sh", "-ec", `
mkdir web db
touch hosts web/own db/own
ln -s ../hosts web/hosts
ln -s ../hosts db/hosts
clone() {
	git init -q "$1"
	git init -q "$1/submodule"
	mkdir "$1/deploy"
	touch "$1/own" "$1/submodule/hosts"
	ln -s "$PWD/hosts" "$1/link"
	[ -z "$2" ] || git -C "$1" remote add origin "$2"
}
clone build1 https://job:1@git.example/ops/shop.git
clone build2 https://job:2@git.example/ops/shop/
clone laptop git@git.example:ops/shop.git
clone desktop ssh://git@Git.example:2222/ops/shop
clone blog https://git.example/ops/blog
clone draft1
clone draft2
clone web/work ../repo.git
clone db/work ../repo.git`)
	setup.Dir = top
	out, err := setup.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return top
}

func TestProjectsThatShareTheirNameDiffer(t *testing.T) {
	top := projects(t)
	t.Chdir(top)
	t.Setenv("GIT_DIR", top+"/blog/.git") // as in a hook
	origin := func(dir string, file string) string {
		return recipeid.Namer{Root: top + "/" + dir, Inventories: []string{file}}.Origins(t.Context())(file)
	}
	for _, file := range []string{"/../hosts", "/link", "/submodule/hosts"} {
		of := func(dir string) string { return origin(dir, dir+file) }
		for _, clone := range []string{"build1", "build2", "laptop", "desktop"} {
			if of(clone) != "git.example/ops/shop" {
				t.Errorf("with %s, %s has %q", file, clone, of(clone))
			}
		}
		names := []string{"", of("laptop"), of("blog"), of("draft1"), of("draft2"), of("web/work"), of("db/work")}
		if len(slices.Compact(slices.Sorted(slices.Values(names)))) != len(names) {
			t.Errorf("with %s, the origins are %q", file, names)
		}
	}
	if origin("web", "web/hosts") == origin("db", "db/hosts") {
		t.Error("two directories with a link to the inventory are one project")
	}
	for dir, file := range map[string]string{"blog": "blog/own", "blog/deploy": "blog/own", "web": "hosts", "laptop": ""} {
		if origin(dir, file) != "" {
			t.Errorf("%s with %s has lost its earlier claims", dir, file)
		}
	}
}

func TestMissingGitWarns(t *testing.T) {
	top := projects(t)
	t.Setenv("PATH", t.TempDir())
	var got string
	recipeid.Namer{Root: top + "/blog", Warn: func(text string) { got = text }}.Origins(t.Context())(top + "/hosts")
	if !strings.Contains(got, "leftovers may be missed") {
		t.Errorf("the warning is %q", got)
	}
}

func TestEachPackageHasOneName(t *testing.T) {
	top := projects(t)
	type run struct{ dir, typed, inventory string }
	recipeOf := map[string]string{}
	for recipe, runs := range map[string][]run{
		"root":                     {{".", ".", "hosts"}, {"web", "..", "../hosts"}},
		"web":                      {{".", "./web", "hosts"}, {".", "./web/", "hosts"}, {".", top + "/web", "hosts"}, {"web", ".", "../hosts"}, {"web", ".", "hosts"}},
		"db":                       {{"db", ".", "../hosts"}, {"db", ".", "hosts"}},
		"web with two inventories": {{"web", ".", "own ../hosts"}, {"web", ".", "../hosts own"}},
		"db with two inventories":  {{"db", ".", "own ../hosts"}},
		"shop":                     {{"build1", "./deploy", "../hosts"}, {"build2", "./deploy", "../hosts"}},
		"blog":                     {{"blog", "./deploy", "../hosts"}, {"blog", "./deploy", "submodule/hosts"}},
		"draft1":                   {{"draft1", "./deploy", "submodule/hosts"}},
		"draft2":                   {{"draft2", "./deploy", "submodule/hosts"}},
	} {
		var names []string
		for _, r := range runs {
			t.Chdir(top + "/" + r.dir)
			names = append(names, recipeid.Namer{Inventories: strings.Fields(r.inventory)}.Name(t.Context(), r.typed))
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

func TestClonesOfOneRepositoryDifferInPlace(t *testing.T) {
	t.Chdir(projects(t))
	shared := recipeid.Namer{Inventories: []string{"hosts"}}
	if shared.Place("./build1/deploy") == shared.Place("./build2/deploy") {
		t.Error("they have one place")
	}
	withOwn := func(clone string) string {
		return recipeid.Namer{Inventories: []string{clone + "/own"}}.Place("./" + clone + "/deploy")
	}
	if withOwn("build1") != withOwn("build2") {
		t.Error("with an inventory of their own, one cannot prune for the other")
	}
}

func TestRecipesOfTwoPrograms(t *testing.T) {
	c := catalog.Catalog{Recipes: []catalog.Recipe{{Name: "hapx", Defaults: hapx.Recipe{}}, {Name: "deploy", Defaults: playbook.Playbook{}}}}
	shop := recipeid.Namer{Catalog: c, Program: recipeid.Program{Path: "example.com/shop"}}
	blog := recipeid.Namer{Catalog: c, Program: recipeid.Program{Path: "example.com/blog"}}
	for typed, isBuiltIn := range map[string]bool{"hapx": true, "deploy": false} {
		inShop, inBlog := shop.Name(t.Context(), typed), blog.Name(t.Context(), typed)
		if (inShop == inBlog) != isBuiltIn || (inShop == typed) != isBuiltIn {
			t.Errorf("%s is %q and %q", typed, inShop, inBlog)
		}
		if shop.Place(typed) == blog.Place(typed) {
			t.Errorf("%s has one place in both", typed)
		}
	}
	shop.Program = recipeid.Program{Path: "deploy", File: "/shop/main.go"}
	blog.Program = recipeid.Program{Path: "deploy", File: "/blog/main.go"}
	if shop.Place("deploy") == blog.Place("deploy") {
		t.Error("two modules of one name have one place")
	}
	place := recipeid.Namer{Catalog: c}.Place("hapx")
	if place != "" {
		t.Errorf("hrun's own recipe has the place %q, which its earlier claims lack", place)
	}
}

func TestFormerNames(t *testing.T) {
	top := projects(t)
	t.Chdir(top + "/web")
	n := recipeid.Namer{Root: top}
	for typed, want := range map[string][]string{
		".":          {".", top + "/web", "web"},
		top + "/web": {".", top + "/web", "web"}, // as in a saved plan
	} {
		var got []string
		for _, names := range n.Former([]string{"site.yml", typed}, func(i int) bool { return i == 1 }) {
			got = append(got, names[1])
		}
		slices.Sort(got)
		if !slices.Equal(slices.Compact(got), want) {
			t.Errorf("%s was known as %q", typed, got)
		}
	}
}
