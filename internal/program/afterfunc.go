package program

import (
	"sync"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/program/stepid"
)

// Calls has the last results that a run has given a function of Host.After.
type Calls struct {
	Got    atomic.Pointer[Result] // may be nil
	Order  atomic.Int64           // of its first call among those of its build, from 1
	Failed atomic.Bool            // the last call, its own or a nested one, has returned an error
	Nested sync.Map               // those of the functions of After that it has added, by their keys
}

// AfterFunc is a function of Host.After, on one host.
type AfterFunc struct {
	Calls
	Host, Line string
	CleansUp   bool // it is in Rescue, Rollback or Always, and so may put back old content
	Rescues    bool // likewise, but Always does not count
	HoldsFile  stepid.FileTrace
	Source     *AfterSource // nil if that was not found
	Keys       func() AfterKeys

	// HoldsOtherFile is like HoldsFile, without some of [Outline.ReadPaths].
	HoldsOtherFile func(unchanged map[string]bool) stepid.FileTrace

	// Added returns the steps that it has added in the run. The first answer stands, so ask once its stage has
	// ended, and before a comparison calls it again.
	Added func() []stepid.Step

	// Repeat calls it with the results that another has had, and returns the steps, which do not run.
	Repeat func(*Calls) (steps []stepid.Step, failed bool)
}

// AfterKeys find an [AfterFunc] in another build. They go by its task's content, by its title, and by neither.
// Several functions may have the same.
type AfterKeys [3]string

// AfterSource is what the source of an [AfterFunc] seems to show.
type AfterSource struct {
	Pure        bool // it has no effect besides its work
	Idle        bool // it adds no work
	IgnoresHost bool // it does not use its own Host, so only a host from elsewhere can get work
	Acts        bool // it may have effects that are not known
	Samples     bool // it sets a variable for later functions, to a value that another call may not give
	KeepsRandom bool // it keeps a random value for the program
	KeepsState  bool // it may add work, and sets a variable or a field
	MayRead     bool // it may read a file itself
	Collects    bool // it keeps a result for the program
	AddsUp      bool // it appends or counts, or only has effects that are not known
	Appends     bool // it is known to append or count
	Reset       Reset
	UsesUp      bool // a call may take what the next one needs
}

// Reset says what another build does to the results of an [AfterFunc].
type Reset int

const (
	ResetNone     Reset = iota
	ResetAll            // it empties them
	ResetReplaces       // it gives its own function a new value to fill
	ResetSome           // it empties some, but leaves a list or a count
	ResetMaybe          // it empties a list or a count under a condition
)
