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

	// Unseen is set while the simulation runs. A test shares it among its runs.
	Unseen *Unseen
}

// Unseen says what the tasks so far may have done in a real run, although no simulation shows it.
type Unseen struct {
	Files bool // they may have created some on the control node
}

// Rebuild builds a play of type P again, given the results of its earlier stages as facts, by host
// and name.
type Rebuild[P any] func(results map[string]map[string]string) (P, error)

// RebuildOf returns the Rebuild field of a build's simulation, or nil.
func RebuildOf[P any](b Build) Rebuild[P] {
	r, _ := b.Simulation.Rebuild.(Rebuild[P])
	return r
}

// FactSampler is a task that says how its host's work changes a fact that the play was built from. A
// simulation then builds the play again for the next run.
type FactSampler interface{ SampleFact() FactSample }

// FactSample is what the probe of a fact prints in the course of a run.
type FactSample struct {
	Name string

	// After has the output once a task of the host has succeeded, by its title. An empty one is
	// unknown, so no run can follow one that ends there.
	After map[string]string
}
