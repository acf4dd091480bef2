package cli

import "github.com/hrun-dev/hrun/recipes"

// withStore makes Play.Secrets a *secrets.Store, because recipes may assert that type to
// call Get or Set. It does nothing for a program that may have another source.
func (p *Program) withStore(rs []recipes.Recipe, inventories []string, dryRun bool) []recipes.Recipe {
	if p.Secrets != nil || p.Configure != nil {
		return rs
	}
	store := p.openStore(inventories, dryRun)
	return append([]recipes.Recipe{playSetup(func(play *recipes.Play) { play.Secrets = store })}, rs...)
}

// playSetup is a recipe that only prepares the play for those after it.
type playSetup func(*recipes.Play)

func (f playSetup) Build(play *recipes.Play) error {
	f(play)
	return nil
}
