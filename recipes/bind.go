package recipes

import (
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/binding"
	"github.com/hrun-dev/hrun/inventory"
)

// Bind returns the recipe with its parameters, as the command would run it. Use it in programs
// and tests:
//
//	client.Apply(ctx, recipes.Bind("shop", shop.Recipe{Version: "2.1"}))
//
// The fields that r sets are kept. Each zero field comes from the variable in the run's inventory,
// or else from r's method WithDefaults. Hosts may have different values; see [PerHost]. The build
// fails if a parameter is unknown or invalid, or if a required one is missing.
//
// WithDefaults does not see the inventory's values, so derive one parameter from another in Build or On.
func Bind(variable string, r Recipe) Recipe {
	if named, ok := r.(Named); ok {
		return Named{named.Name, bound{variable, named.Recipe}}
	}
	return Named{variable, bound{variable, r}}
}

type bound struct {
	variable string
	recipe   Recipe
}

func (b bound) Build(p *Play) error {
	if b.recipe == nil {
		return errors.New("there is no recipe to bind")
	}
	included := func() ([]inventory.Host, error) {
		run := program.BuildOf(p.Context())
		return slices.DeleteFunc(p.Inventory.Hosts(), func(h inventory.Host) bool { return !run.Selects(h.Name) }), nil
	}
	warn := func(w string) { p.Warn("%s", w) }
	binding.WarnOfMisspelled(p.Inventory, b.variable, b.recipe, warn)
	view := binding.ForBuild(p.Context(), p.Inventory, b.variable, b.recipe)
	r, err := perVariant(view, b.variable, included, func(inv *inventory.Inventory) (Recipe, error) {
		return binding.Bind(inv, b.variable, b.recipe, warn)
	})
	if err != nil {
		return err
	}
	p.giveRecipe(r)
	return p.audit(r, func(a *binding.Audit) ([]string, error) { return a.FinishBound(b.variable, b.recipe) })
}

// buildAudited builds a recipe, and reports the parameters that a program has failed to give it.
func (p *Play) buildAudited(name string, r Recipe) error {
	_, isBound := r.(perHost)
	if isBound || p.Inventory == nil || !program.BuildOf(p.Context()).AuditsParameters {
		return p.buildRecipe(r)
	}
	return p.audit(r, func(a *binding.Audit) ([]string, error) { return a.Finish(name, r) })
}

// audit builds a recipe, and then reports what finish finds, since the recipe may decode parameters itself.
func (p *Play) audit(r Recipe, finish func(*binding.Audit) (warnings []string, missing error)) error {
	audit := binding.StartAudit(p.Context(), p.Inventory)
	err := p.buildRecipe(r)
	if len(p.known) == 0 && slices.ContainsFunc(p.Needs(), func(n Need) bool { return !program.IsResult(n.Name) }) {
		return err // it may decode them once it has its facts, and no task runs before that build
	}
	warnings, missing := finish(audit)
	for _, w := range warnings {
		p.Warn("%s", w)
	}
	if missing != nil {
		return errors.Join(missing, err)
	}
	return err
}
