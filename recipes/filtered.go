package recipes

// Filtered reports whether the run selects tags or stages. A recipe that is only safe
// as a whole can then refuse to build.
func (p *Play) Filtered() bool { return !p.filter.IsZero() }
