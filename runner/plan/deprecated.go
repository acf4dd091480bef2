package plan

// DriftError is another name for [StaleError]. It is unrelated to runner.DriftError.
//
// Deprecated: Use [StaleError].
type DriftError = StaleError
