package program

import (
	"context"
	"encoding/json"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/program/buildstate"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Outline gives the runner the work of a play as data, so that it can compare two builds.
type Outline struct {
	Steps func(stage int) []stepid.Step

	AroundUpdates func(stage int) []stepid.Step // the ranks of its rolling updates, and the tasks around their work

	Tally func() buildstate.Tally

	GrowingVariables func() []buildstate.Variable // that the source of its steps shows

	Recipes []any // as the program has passed them

	Hides func() bool // reports whether a step has [stepid.Step.Late]

	AfterFuncs func(stage int) []*AfterFunc

	LocalTasks func(stage int) []LocalTask

	UsedFacts func() []UsedFact // without the results of tasks

	Omitted func(host string) []*Step // that the filter has removed, as it does those tagged "never"

	Targets func(stage int) []inventory.Host // those that its listed work may change, within the limit

	ListsFiles func() bool // reports whether the source of its steps seems to read a directory, or a file that may list others

	ReadsFiles func() bool // reports whether that source reads any local file, or is missing

	Overwrites func() bool // reports whether a build in that source seems to remove or overwrite files

	HasUserCode func() bool // reports whether it has a stage or a step from outside hrun
	HasSource   func() bool // reports whether the source of all those was found

	ListsDirectories func() bool // is like ListsFiles, but only for a directory

	ListedAfter func(earlier, line string) bool // reports whether a line uses a directory that is listed after an earlier line

	Caches     func() []cachedfile.Cache // that the source of its steps shows
	ReadPaths  func() []string           // of the local files that this source reads, as far as it names them
	SourceDirs func() []string           // of the packages that have this source
	RoleFields map[string][]string       // the strings that a Go role has bound, by the names of their fields

	Access fileaccess.Kind // as observed in earlier builds; it counts for ListsFiles and ListsDirectories

	Gap Gap

	// CheckNewNames repeats a check of the build once its gap is filled. It returns an error if a new stage has
	// another handler, rolling update or conditional task under the name of an earlier one.
	CheckNewNames func() error

	MayWaitInLoop func() bool // reports whether the build may have asked for its first unknown result in a loop

	Timeline Timeline
	Callers  map[Caller]bool // that have added a stage, or a Go role's task in YAML

	MayReset    bool // another build may reset what a function of After has collected
	LacksSource bool // of such a function, so the run cannot tell what to restore

	Repeats bool // it has a step with [Step.Repeat]

	SecondRun map[string][]Undone // by host

	// BuiltHandlers are from before the run's first call of a function of After, which may change their
	// actions. It is nil until then.
	BuiltHandlers []stepid.Step

	// Of Ansible's facts: whether a module has got them for its template, and whether the recipe's own
	// code has got a value that depends on them.
	PassesFacts, ReadsFacts atomic.Bool

	Setters []*Setter
	Called  atomic.Int64 // the last [Calls.Order]
	Answers sync.Map     // of the deferred and the opaque tasks that a run has reached, for [stepid.Step.Made]

	HasLocalWork atomic.Bool // some step is for a host with a local connection
}

// AnsibleFacts is the name of the fact that holds all of Ansible's.
const AnsibleFacts = "ansible_facts"

// Undone is a task that has work to do in every run, because of the host's other tasks.
type Undone struct {
	Task   tasks.Task
	Output string // of its probe, in the second run
}

// LocalTask is work that is meant for the control node, rather than for one of several hosts.
type LocalTask struct {
	Step stepid.Step // without its content
	Task tasks.Task
}

// UsedFact is a fact whose answer a build has got.
type UsedFact struct {
	Host, Name string
	Probe      sh.Script
	Before     int // the number of stages that the build had added by then
}

// ForgottenFact returns the name of a marker among the facts of [PastHost]. The run adds it when it drops the answer
// to a fact whose probe has changed.
func ForgottenFact(host, name string) string { return "forgotten " + stepid.Sum(host, name) }

// OutlineOf returns the outline of the play that has a context. It has no steps unless the play has set them.
func OutlineOf(ctx context.Context) *Outline {
	return PerBuild(ctx, struct{}{}, func() *Outline {
		return &Outline{
			Timeline:         newTimeline(),
			Callers:          map[Caller]bool{},
			ListedAfter:      func(_, _ string) bool { return false },
			Steps:            func(int) []stepid.Step { return nil },
			AroundUpdates:    func(int) []stepid.Step { return nil },
			Omitted:          func(string) []*Step { return nil },
			GrowingVariables: func() []buildstate.Variable { return nil },
			Hides:            func() bool { return false },
			HasUserCode:      func() bool { return false },
			HasSource:        func() bool { return false },
			ReadsFiles:       func() bool { return false },
			ListsFiles:       func() bool { return false },
			MayWaitInLoop:    func() bool { return false },
			Overwrites:       func() bool { return false },
			ListsDirectories: func() bool { return false },
			Caches:           func() []cachedfile.Cache { return nil },
			ReadPaths:        func() []string { return nil },
			SourceDirs:       func() []string { return nil },
			AfterFuncs:       func(int) []*AfterFunc { return nil },
			Targets:          func(int) []inventory.Host { return nil },
			UsedFacts:        func() []UsedFact { return nil },
			LocalTasks:       func(int) []LocalTask { return nil },
		}
	})
}

// Between returns the steps of the stages from one index up to another.
func (o *Outline) Between(from, to int) (all []stepid.Step) {
	for i := from; i < to; i++ {
		all = append(all, o.Steps(i)...)
	}
	return all
}

// Past is what has run before a build. Only facts get from the engine to a build, so it travels as one.
type Past struct {
	Stages int
	Prints map[string][]stepid.Print // by host

	ByPosition bool // the steps keep their positions as names, and the engine checks that none has moved

	LastResult AskedResult // if set, the build may have a [Gap] there

	// The build is to wait after the stage with that [stepid.Step.StageNumber], for the next tick of the clock.
	PauseAfter int
	Tick       time.Duration
}

// AskedResult is a result that a build has waited for.
type AskedResult struct {
	Host, Name string
	Before     int // the number of stages that the build had added by then
}

// Gap is a range of empty stages. A build adds them if it gets [Past.LastResult] after fewer stages than have run by
// then, as in a loop over a map that it visits in another order. It does so only if the source shows that the turns of
// that loop are independent. The zero value is an empty range.
type Gap struct{ From, To int }

// Len returns the number of stages.
func (g Gap) Len() int { return g.To - g.From }

// The place of a [Past] among the facts. No host has an empty name.
const (
	PastHost = ""
	PastFact = "past"
)

// Fact returns the text of that fact.
func (p Past) Fact() string {
	text, _ := json.Marshal(p) // of plain values
	return string(text)
}

// PastOf returns the zero value if no stage has run.
func PastOf(facts map[string]map[string]string) (p Past) {
	if text := facts[PastHost][PastFact]; text != "" {
		_ = json.Unmarshal([]byte(text), &p) // it is from Fact
	}
	return p
}
