package clitest

import (
	"errors"

	"github.com/hrun-dev/hrun/recipes"
)

// page is a recipe like the tutorial's, which knows nothing of groups with other values.
type page struct{ Greeting string }

func (r page) Build(p *recipes.Play) error {
	hosts, err := p.Inventory.Group("web")
	p.Stage("web", hosts, r)
	return err
}

func (r page) On(h *recipes.Host) error {
	var root, suffix string
	err := errors.Join(h.Decode("root", &root), h.Decode("suffix", &suffix))
	h.Do(line{path: root + "/page", text: r.Greeting + suffix})
	return err
}
