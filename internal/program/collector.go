package program

import (
	"sync"
	"sync/atomic"
)

// Calls has the last results that a run has given a function of Host.After.
type Calls struct {
	Got    atomic.Pointer[Result] // may be nil
	Failed atomic.Bool            // the last call, its own or a nested one, has returned an error
	Nested sync.Map               // those of the functions of After that it has added, by their keys
}

// Collector is a function of Host.After that may keep its result for the program, where another build or a
// made-up result may replace it.
type Collector struct {
	Calls
	Caller Caller

	// Keys find it in another build. They go by its task's content, by its title, and by neither. Several may have one.
	Keys [3]string

	Lasts    bool // no build is known to reset what it has kept, but a made-up result may
	PerBuild bool // it fills a value that each build makes for the program
	AddsUp   bool // it appends or counts
	Doubles  bool // it does so where a build resets nothing
	Doubtful bool // it does so where a build may reset, so neither a call nor none is surely right
	Unknown  bool // its source was not found

	// Repeat calls it with the results of a collector, and drops the work that it adds.
	Repeat func(*Calls) (addsWork, failed bool)
}
