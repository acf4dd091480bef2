package program

// Setter is a function of Host.After that sets a field, or anything else that the build may read.
//
// If [PastHost] has a result as the fact called Key, the build calls the function with it at once. The play
// then comes out as its author may have meant it. It is only compared, and never runs.
type Setter struct {
	Calls
	Key        string // the same in each build; several may have one
	Caller     Caller
	Field      string
	Repeatable bool // it may be called in that way
}
