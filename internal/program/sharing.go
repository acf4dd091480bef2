package program

import "github.com/hrun-dev/hrun/inventory"

// Comparer is a [Sharing] that can tell why its digest is not the client's.
type Comparer interface {
	// Differences names the files that are not as in the client's manifest. It may find none.
	Differences(manifest []byte) []string
}

// Sharing lets the hosts of a [Flow] run on different workers. Each worker builds the flow,
// and runs it only for its own hosts.
type Sharing interface {
	// Digest identifies all that the flow reads on the control node, wherever that is stored.
	Digest() (string, error)

	// Manifest returns what the workers need to verify the files that the digest cannot foresee, or
	// nil. They get it in their request, under the digest.
	Manifest() ([]byte, error)

	// Distributable returns why the flow cannot run on workers, or nil. Queue returns the task
	// queue of a host, and several says whether the run has more than one.
	Distributable(queue func(inventory.Host) string, several bool) error

	// HostsMayChange reports whether earlier stages may alter what [Flow.Roster] returns.
	HostsMayChange() bool

	// Receive gets a message that a host of another worker has passed to [Driver.Publish].
	// No host is at work meanwhile. The driver stands for that host, and cannot do steps.
	Receive(d Driver, message []byte) error
}
