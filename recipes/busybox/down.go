package busybox

import "github.com/hrun-dev/hrun/recipes"

// Down removes the routes that [Recipe] added on the control node, if they
// match Routes exactly. It does not change the bastions; the recipe vm/down
// destroys them.
type Down struct{ Parameters }

// WithDefaults returns the recipe with defaults for all unset parameters.
func (d Down) WithDefaults() Down {
	d.Parameters = d.withDefaults()
	return d
}

// Build adds a stage on the control node, which is empty if there are no
// Routes.
func (d Down) Build(p *recipes.Play) error {
	if err := d.checkRoutes(); err != nil {
		return err
	}
	d.routes(p, true)
	return nil
}
