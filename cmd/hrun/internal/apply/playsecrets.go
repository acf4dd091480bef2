package apply

import (
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/recipes"
)

// withStore makes Play.Secrets a *secrets.Store, because recipes may assert that type to
// call Get or Set. It does nothing for a program that may have another source.
func withStore(in *invocation.Invocation, rs []recipes.Recipe, inventories []string, dryRun bool) []recipes.Recipe {
	if in.Config.Secrets != nil || in.Config.Configure != nil {
		return rs
	}
	store := in.OpenStore(inventories, dryRun)
	return append([]recipes.Recipe{playSetup(func(play *recipes.Play) { play.Secrets = store })}, rs...)
}

// playSetup is a recipe that only prepares the play for those after it.
type playSetup func(*recipes.Play)

func (f playSetup) Build(play *recipes.Play) error {
	f(play)
	return nil
}
