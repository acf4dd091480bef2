package wire

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/runner/internal/session/recordscript"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Batch is a program that is sent to a shell in one go, and knows what the
// shell has to answer. The zero Batch is empty and ready for use.
type Batch struct {
	b             strings.Builder
	steps         []func(*answers) error // each takes the answer to one part of the program
	scripts       map[string]script      // by the mark that they start with
	probes        dictionary
	functions     []string
	epilogue      string // runs once the batch is answered, and prints nothing
	unlocked      bool   // see [Batch.Unlocked]
	hasManyProbes bool   // see [Batch.Holds]

	recording *recordscript.Chain // nil unless its chain is recorded

	questionSeconds int // replaces the time limit of the questions, for tests
}

// script names a script of a batch.
type script struct {
	kind Kind
	task int
}

func (s script) String() string { return fmt.Sprintf("%s %d", s.kind, s.task) }

// start is the mark that comes before the script runs.
func (s script) start() string { return "start " + s.String() }

// define adds shell functions to the program, unless it has them already. They are defined
// before anything else runs.
func (b *Batch) define(functions string) {
	if !slices.Contains(b.functions, functions) {
		b.functions = append(b.functions, functions)
	}
}

// program returns the text to send.
func (b *Batch) program() string {
	return strings.Join(b.functions, "") + b.b.String() + "_m done\n" + b.epilogue
}

// runs notes a script that the program may run.
func (b *Batch) runs(s script) {
	if b.scripts == nil {
		b.scripts = map[string]script{}
	}
	b.scripts[s.start()] = s
}

// answers notes a script that the program runs next in any case.
func (b *Batch) answers(s script) {
	b.runs(s)
	b.steps = append(b.steps, func(a *answers) error {
		_, err := a.script(s)
		return err
	})
}

// Define gives the probe of a task to the shell, which keeps it.
func (b *Batch) Define(task int, probe sh.Script) {
	word := b.probes.word(&b.b, probe)
	fmt.Fprintf(&b.b, "_P%d=%s\n", task, word)
}

// Probe runs the probe of a task.
func (b *Batch) Probe(task int) {
	s := script{Probed, task}
	b.probe(s)
	b.answers(s)
}

func (b *Batch) probe(s script) { fmt.Fprintf(&b.b, "_r '%s' \"$_P%d\"\n", s, s.task) }

// Run runs a script that is not a probe; id comes back in the result.
func (b *Batch) Run(id int, body sh.Script) {
	s := script{Ran, id}
	fmt.Fprintf(&b.b, "_r '%s' %s\n", s, sh.Quote(string(body)))
	b.answers(s)
}
