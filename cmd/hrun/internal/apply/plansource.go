package apply

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/catalog"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/extravars"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/plan"
)

// savedNames makes directories and playbook files relative to the inventory, so that
// a plan also applies in another checkout.
func savedNames(c catalog.Catalog, names, inventories []string) []string {
	return mapPaths(c, names, func(path string) string {
		relative, err := filepath.Rel(paths.Real(paths.FirstDir(inventories)), paths.Real(path))
		if err != nil || paths.FirstExisting(inventories) == "" {
			return paths.Real(path)
		}
		if !catalog.IsPath(relative) {
			relative = "./" + relative
		}
		return relative
	})
}

// relocated returns the -e arguments of a plan for the checkout that has the inventories. A file of
// variables keeps its path if that checkout lacks it.
func relocated(saved plan.Plan, inventories []string) []string {
	extra := slices.Clone(saved.Extra)
	if len(saved.Inventory) == 0 || !filepath.IsAbs(saved.Inventory[0]) || paths.FirstExisting(inventories) == "" {
		return extra
	}
	for i, assignment := range extra {
		path, isFile := extravars.File(assignment)
		relative, err := filepath.Rel(saved.Inventory[0], path)
		if here := filepath.Join(paths.Abs(inventories[0]), relative); isFile && err == nil && paths.FirstExisting([]string{here}) != "" {
			extra[i] = "@" + here
		}
	}
	return extra
}

// plannedRecipes reverses savedNames, and switches to the program that has the recipes.
// That runs code, as a playbook does, so the plan's signature must be valid even if the user passes -i.
func plannedRecipes(ctx context.Context, in *invocation.Invocation, f *applyFlags, saved plan.Plan, signature plan.Signature) ([]string, error) {
	names, code := locateRecipes(in.Config.Catalog, saved.Recipes, f.inventory.Files)
	if code != "" && !f.unsigned {
		if key, err := in.Secrets(f.inventory.Files).Read(ctx, plan.KeyName); err != nil || !signature.By(key) {
			return nil, &cmderr.UntrustedError{Why: "the plan names " + code + ", and its signature cannot be verified"}
		}
	}
	_, config := f.inventory.Project()
	if config != "" {
		return names, in.SwitchProgramOf(ctx, names, config)
	}
	return names, in.SwitchProgram(ctx, names)
}

// withCode lets a plan pin the source of the recipes that hrun has compiled.
func withCode(ctx context.Context, in *invocation.Invocation, names []string) context.Context {
	c := in.Config.Catalog
	dirs := c.SourceDirs(slices.DeleteFunc(slices.Clone(names), c.IsPlaybook))
	return program.WithBuild(ctx, func(b *program.Build) { b.CodeDirs = dirs })
}

// locateRecipes resolves a plan's names, and describes the code that they would run, if any.
// It judges the resolved names, since "./site.yml/" only then turns out to be a playbook.
func locateRecipes(c catalog.Catalog, saved, inventories []string) (names []string, code string) {
	names = mapPaths(c, saved, func(path string) string {
		if filepath.IsAbs(path) {
			return path
		}
		return filepath.Join(paths.Real(paths.FirstDir(inventories)), path)
	})
	switch {
	case c.Compile && slices.ContainsFunc(names, func(name string) bool { return catalog.IsPath(name) && !c.IsPlaybook(name) }):
		code = "a recipe to compile and run"
	case slices.ContainsFunc(names, c.IsPlaybook):
		code = "a playbook"
	}
	return names, code
}

func mapPaths(c catalog.Catalog, names []string, f func(path string) string) []string {
	names = slices.Clone(names)
	for i, name := range names {
		if catalog.IsPath(name) || c.IsPlaybook(name) && catalog.IsPlaybookFile(name) {
			names[i] = f(name)
		}
	}
	return names
}
