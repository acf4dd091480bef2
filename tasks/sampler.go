package tasks

// Sampler is a task that provides sample probe output for testing recipes. A
// simulated host prints before at first, and after once the task has been
// applied.
type Sampler interface {
	// Sample returns the probe's output on a fresh host and on a host in the
	// desired state. Plan must find nothing to do in after. It may return an
	// error for before, for example if a unit's package is missing. The two are
	// equal if a fresh host is already in the desired state, as with a file
	// that must be absent.
	Sample() (before, after string)
}
