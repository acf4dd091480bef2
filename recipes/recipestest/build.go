package recipestest

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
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
func Build(t testing.TB, inv *inventory.Inventory, rs ...recipes.Recipe) *recipes.Play {
	t.Helper()
	return BuildKnowing(t, nil, inv, rs...)
}

// BuildKnowing is like [Build] for recipes that need facts. Known holds the output
// of each fact's probe, by host and name. A missing fact fails the test.
func BuildKnowing(t testing.TB, known recipes.Facts, inv *inventory.Inventory, rs ...recipes.Recipe) *recipes.Play {
	t.Helper()
	var build program.Rebuild[*recipes.Play]
	build = func(results map[string]map[string]string) (*recipes.Play, error) {
		all := recipes.Facts{}
		for _, facts := range []recipes.Facts{known, results} {
			for host, byName := range facts {
				for name, printed := range byName {
					all.Add(host, name, printed)
				}
			}
		}
		ctx := program.WithBuild(context.Background(), func(b *program.Build) {
			b.Simulation = program.Simulation{Active: true, Facts: known, Rebuild: build}
		})
		play, err := recipes.BuildContext(ctx, all, inv, Secrets(), rs...)
		if err != nil {
			return nil, err
		}
		if needs := slices.DeleteFunc(slices.Clone(play.Needs()), func(n recipes.Need) bool { return program.IsResult(n.Name) }); len(needs) > 0 {
			return nil, &recipes.NeedsError{Needs: needs}
		}
		return play, nil
	}
	play, err := build(nil)
	if err != nil {
		t.Fatal(err)
	}
	return play
}

// Secrets returns a source that derives each secret from its name, so that tests are
// reproducible. The values are not secret.
func Secrets() recipes.Secrets { return madeUp{} }

type madeUp struct{}

var _ recipes.Secrets = madeUp{}

func (madeUp) Secret(name string, size int) (sh.Secret, error) {
	var value []byte
	for i := 0; len(value) < size; i++ {
		value = fmt.Appendf(value, "%x", sha256.Sum256(fmt.Appendf(nil, "%s %d", name, i)))
	}
	return sh.NewSecret(string(value[:size])), nil
}
