package program

import (
	"context"
	"iter"
	"sync"

	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Call is a [Flow] that stands for one task of a recipe, with that task's options, handlers and
// result. It starts in the recipe's account. Without a Frame, it stays there unless the task asks
// for root.
type Call struct {
	// Run takes the place of the flow's. Known is false if a check cannot tell the result, of
	// which the engine sets Changed and Err.
	Run func(ctx context.Context, d Driver, around *Surroundings) (r Result, known bool, err error)

	Frame Frame // nil if it shares nothing with the host's other calls

	// Source is what it runs, for the package that has made it; nil for the flows of a Frame. It is not
	// searched for secrets, since it is large, and Data has all that the recipe has put in it.
	Source any `hrun:"verbatim"`

	// Tags has those of each task that it may start with, besides the recipe's. Nil means that only the
	// run can tell. MoreTags says that it may include tasks with others.
	Tags     [][]string
	MoreTags bool

	Notifies bool `digest:"-" definition:"-"` // it may notify handlers besides those of its step

	// Handlers are those of its host and stage, in order. They are set when that is lowered.
	Handlers []Declared

	Data any `digest:"-"` // its arguments, which tell it from other calls of its name

	// Values are what Data stands for if that is only their sum. They show how two builds differ.
	Values any `digest:"-" definition:"-" hrun:"verbatim"`

	StandIn tasks.Task // for a simulation; may be nil
}

// TaskSource is the Source of a task in YAML.
type TaskSource interface {
	Texts() []string // of the task and its imports, of the variables that it may use, and of its host's handlers
}

// TextsOf returns the texts in which a task may name a path. The fields of a task in YAML lead to all other tasks
// of its host, so its source provides them.
func TextsOf(t tasks.Task) []string {
	if flow, isFlow := t.(Flow); isFlow && flow.Call != nil {
		if source, inYAML := flow.Call.Source.(TaskSource); inYAML {
			return source.Texts()
		}
	}
	return stepid.Of(t).Texts
}

// Frame is what the calls of one host share in one stage. Its flows are calls, too.
type Frame interface {
	// Seal is called when the roles of the stage have returned. HasAfter says that a function of After may add
	// tasks for the host by the end of the stage.
	Seal(hasAfter bool) error

	// Reorder gives the frame the host's tasks, flushes and handlers in their new order. Hosts wait for each
	// other, so if the order of one has changed, it must be called for every frame of the stage.
	Reorder([]Framed, []Declared)

	// Open precedes all of the host's work.
	Open() Flow

	// Flush adds a flush to the host's work, and Last returns the one that ends the stage.
	Flush(Caller) Flush
	Last() Flush
}

// Framed is a task or a flush of a [Frame]. One field is set.
type Framed struct {
	Task  *Call
	Flush Flush
}

// Flush is a place where a [Frame] runs handlers.
type Flush interface {
	// Handler runs one whose action is [Interpreted], if it is due.
	Handler(name string) Flow

	// Rest follows all declared handlers. It runs those that calls have added or notified since.
	Rest() Flow
}

// Interpreted is the action of a handler that a [Frame] runs.
type Interpreted struct {
	Text   string // equal for equal handlers
	Frame  Frame  `digest:"-"`
	Source any    `digest:"-"` // as in [Call]
}

// HandlerSource is the Source of an [Interpreted].
type HandlerSource interface {
	Values() any // that the recipe has given the handler, as of the end of its stage's roles
}

// YAMLAction is the action of a handler in YAML, in a recipe or in a Go role.
type YAMLAction interface{ InYAML() }

// InYAML implements [YAMLAction].
func (Interpreted) InYAML() {}

// Do fails, since no script can stand for the handler.
func (Interpreted) Do() sh.Script { return "echo 'this handler needs the interpreter' >&2; exit 1" }

// Paid implements [tasks.Action].
func (Interpreted) Paid() sh.Script { return "" }

// Declared is a handler of a recipe.
type Declared struct {
	Marker
	Rolling bool // only its rolling update may run it
}

// Surroundings is what a [Call] knows about the recipe that it is part of.
type Surroundings struct {
	Step     *Step
	Handled  bool // the recipe continues if it fails
	CleansUp bool // it runs even if the run has stopped

	// Notices has one for each of the call's handlers. The call updates them.
	Notices []Notice

	Flushed bool // set by a call that has reached a flush of the handlers

	// Later yields the calls that probably follow. The other steps on the way are probed with the next
	// round trip. It is only for a [Lookahead].
	Later iter.Seq[*Step]

	Memory *sync.Map // of the whole run, which may build its play several times
}

// Notice says whether a handler is pending.
type Notice struct {
	Now     bool   // this run has notified it
	Earlier bool   // only an earlier run has
	Maybe   string // check mode: why it may be notified
}

// StoodIn is what the probe of a module's stand-in prints once that has run.
const StoodIn = "called"

// UnknownDifference is what a probe prints on a simulated host if its task has work to do that no sample shows.
const UnknownDifference = "\x00different"
