package recipes

// An Instance is a recipe that one play can hold several times, such as once for
// each cluster. Its stages and warnings are prefixed with its name, unless that is
// empty.
type Instance interface {
	Recipe
	InstanceName() string
}

// buildRecipe builds r, and labels what an [Instance] adds.
func (p *Play) buildRecipe(r Recipe) error {
	p.noteRecipe(r)
	build := func() error { return r.Build(p) }
	instance, ok := r.(Instance)
	if !ok || instance.InstanceName() == "" {
		return callRecipe(build)
	}
	label := instance.InstanceName() + ": "
	from, earlier := len(p.Stages), p.Warnings
	p.Warnings = nil // the same warning about another instance is not a duplicate
	err := callRecipe(build)
	for _, s := range p.Stages[from:] {
		s.Name = label + s.Name
	}
	added := p.Warnings
	p.Warnings = earlier
	for _, w := range added {
		p.Warn("%s%s", label, w)
	}
	return err
}
