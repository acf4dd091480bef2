package program

// Simulation is what a test that simulates a play adds to its [Build].
type Simulation struct {
	// Active says that the play is built for a simulation.
	Active bool

	// Facts are those that the test has given, by host and name.
	Facts map[string]map[string]string

	// Rebuild is nil or a [Rebuild] for *recipes.Play, which this package cannot import.
	Rebuild any

	// Output returns what a [Call] prints. It is set while the simulation runs.
	Output func(host, title string) string
}

// Rebuild builds a play of type P again, given the results of its earlier stages as facts, by host
// and name.
type Rebuild[P any] func(results map[string]map[string]string) (P, error)

// RebuildOf returns the Rebuild field of a build's simulation, or nil.
func RebuildOf[P any](b Build) Rebuild[P] {
	r, _ := b.Simulation.Rebuild.(Rebuild[P])
	return r
}
