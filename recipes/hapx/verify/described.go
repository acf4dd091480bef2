package verify

import "github.com/hrun-dev/hrun/recipes"

// described adds the stages of hapx itself. Stages that normally run once run on
// every node, because each has its own view of the configuration, and the chosen
// one might be outside the cluster.
func (r Recipe) described(p *recipes.Play) error {
	from := len(p.Stages)
	if err := r.Recipe.Build(p); err != nil {
		return err
	}
	for _, s := range p.Stages[from:] {
		s.Once = false
	}
	return nil
}
