package cli

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/runner/plan"
)

// savedNames makes the directories among recipe names relative to the inventory, so that
// a plan also applies in another checkout.
func savedNames(names, inventories []string) []string {
	return mapPaths(names, func(path string) string {
		relative, err := filepath.Rel(resolved(directoryOf(inventories)), resolved(path))
		if err != nil || onDisk(inventories) == "" {
			return resolved(path)
		}
		if !isPath(relative) {
			relative = "./" + relative
		}
		return relative
	})
}

// plannedRecipes reverses savedNames, and switches to the program that has the recipes.
// That runs code, so the plan's signature must be valid even if the user passes -i.
func (p *Program) plannedRecipes(ctx context.Context, f *applyFlags, made plan.Plan, signature plan.Signature) ([]string, error) {
	if p.Compile && !f.unsigned && slices.ContainsFunc(made.Recipes, isPath) {
		if key, err := p.source(f.files).Read(ctx, planKey); err != nil || !signature.By(key) {
			return nil, &UntrustedError{"the plan names a recipe to compile and run, and its signature cannot be verified"}
		}
	}
	names := mapPaths(made.Recipes, func(path string) string {
		if filepath.IsAbs(path) {
			return path
		}
		return filepath.Join(resolved(directoryOf(f.files)), path)
	})
	return names, p.switchProgram(ctx, names)
}

func mapPaths(names []string, f func(path string) string) []string {
	names = slices.Clone(names)
	for i, name := range names {
		if isPath(name) {
			names[i] = f(name)
		}
	}
	return names
}
