package wire

import (
	"fmt"
	"time"
)

// Kind is the type of a result.
type Kind string

// The kinds of result.
const (
	Probed  Kind = "probe"
	Applied Kind = "apply"
	Ran     Kind = "run"
	Stale   Kind = "stale" // of a chain: Task is the position of the first task not done
	Guarded Kind = "guard" // of a chain: the probe before an apply script; it only starts, and has no result
)

// Result is what one script of a batch did.
type Result struct {
	Kind           Kind
	Task           int // the task, or the id that Run was given
	Status         int // exit status
	Stdout, Stderr string
	Cut            bool // Stdout or Stderr is only the beginning: 16 MiB of each are kept
	Took           time.Duration
}

// result is that of a script with two bodies. A probe whose output was cut has
// failed: half of an answer must not be taken for the answer. Of other scripts
// it only matters what they did.
func result(s script, status int, out, errs part, took time.Duration) Result {
	r := Result{Kind: s.kind, Task: s.task, Status: status, Stdout: string(out.body), Stderr: string(errs.body), Cut: out.cut || errs.cut, Took: took}
	if r.Kind == Probed && out.cut && r.Status == 0 {
		r.Status = 1
		r.Stderr += fmt.Sprintf("\nmore than %d bytes of output", maxBody)
	}
	return r
}
