package recipestest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// Inventory reads an inventory from text, which is YAML or INI.
func Inventory(t testing.TB, text string) *inventory.Inventory {
	t.Helper()
	file := filepath.Join(t.TempDir(), "inventory")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	inv, err := inventory.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	return inv
}

// Build builds the recipes, and fails the test on any error. Their secrets come from
// [Secrets]. If a recipe asks for a [recipes.Play.Result], the play ends there, and a [World]
// builds the rest as a run does.
//
// Unlike the hrun command, Build applies neither a recipe's WithDefaults nor its parameters in
// the inventory. For those, wrap the recipe in [recipes.Bind], with the name of its variable:
//
//	play := recipestest.Build(t, inv, recipes.Bind("shop", Recipe{}))
//
// A recipe that lacks a required parameter is refused.
func Build(t testing.TB, inv *inventory.Inventory, rs ...recipes.Recipe) *recipes.Play {
	t.Helper()
	return BuildKnowing(t, nil, inv, rs...)
}

// BuildKnowing is like [Build] for recipes that need facts. Known holds the output
// of each fact's probe, by host and name. A missing fact fails the test.
func BuildKnowing(t testing.TB, known recipes.Facts, inv *inventory.Inventory, rs ...recipes.Recipe) *recipes.Play {
	t.Helper()
	secrets := Secrets()
	var build program.Rebuild[*recipes.Play]
	build = func(results map[string]map[string]string) (*recipes.Play, error) {
		all := merged(known, results)
		ctx := program.WithBuild(context.Background(), func(b *program.Build) {
			b.Simulation = program.Simulation{Active: true, Facts: all, Rebuild: build}
			b.AuditsParameters = true
		})
		play, err := recipes.BuildContext(ctx, all, inv, secrets, rs...)
		if err != nil {
			return nil, err
		}
		if needs := slices.DeleteFunc(slices.Clone(play.Needs()), func(n recipes.Need) bool { return program.IsResult(n.Name) }); len(needs) > 0 {
			return nil, fmt.Errorf("%w; give them to recipestest.BuildKnowing", &recipes.NeedsError{Needs: needs})
		}
		return play, nil
	}
	play, err := build(nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range play.Warnings {
		if text, name := warning.Split(w); name == warning.UnboundParameters || name == warning.DerivedDefault {
			t.Log("warning:", text)
		}
	}
	return play
}

// merged returns the facts of both. The newer ones win.
func merged(older, newer recipes.Facts) recipes.Facts {
	all := recipes.Facts{}
	for _, facts := range []recipes.Facts{older, newer} {
		for host, byName := range facts {
			for name, printed := range byName {
				all.Add(host, name, printed)
			}
		}
	}
	return all
}
