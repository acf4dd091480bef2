package console

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner"
)

func (c *Console) printPanic(e *runner.PanicError) {
	if own := program.RecipeFrames(e.Stack); own != "" {
		_, _ = fmt.Fprintf(c.Stderr, "%s: in the recipe: %s\n%s", c.Name, c.Masked(e.Error()), own)
		return
	}
	_, _ = fmt.Fprintf(c.Stderr, "%s: internal error, a bug in hrun or in a recipe: %s\n%s", c.Name, c.Masked(e.Error()), e.Stack)
}
