package report

// Rollback is the outcome of the rollback that a recipe has run on a host after a failure. It is
// empty if there was none, or if it was cut short, has changed nothing, has gone on after a failure of
// its own, or has left a handler pending.
type Rollback string

// The outcomes of a rollback.
const (
	RollbackDone    Rollback = "done"    // all its tasks have succeeded
	RollbackHealthy Rollback = "healthy" // it is done, and a wait has succeeded after its last change
	RollbackFailed  Rollback = "failed"  // one of its tasks has failed
)
