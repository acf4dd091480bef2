package recipes

import (
	"errors"
	"fmt"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Deferred is a task that is built during the run from the
// output of one or more hosts. Use it to fetch a value that another host has
// created, such as a join token, or to compare hosts, such as to find the one
// with the VIP. The hosts are queried when the task is reached, so all earlier
// stages have finished on all hosts. Changes to other hosts in the same stage
// may or may not be visible.
//
// The resulting task must be neither [Delegated] nor deferred. It is probed,
// planned and applied like any other, under the deferred task's name. If it
// cannot be built, the host fails. Check mode reports it as waiting instead if
// a planned change might fix the error. It also does so if the task is in sync
// but a queried host has planned changes, or if a queried host does not exist
// yet (see [Stage.Creates]). A change is provisional if a queried host has planned changes.
//
// hrun cannot know the task for other answers, so --prune only names the leftovers of a recipe
// that has a Make of yours.
//
// For a typed value from a single host, see Use in package recipes/facts.
type Deferred struct {
	Name   string           // unique among the tasks of the host
	From   []inventory.Host // hosts to query, in parallel; they need not be in the play or within its limit
	Source sh.Script        // read-only script that prints the input for Make

	// Make builds the task from one answer per host, in the order of From. It must
	// be pure: the same answers must give the same result.
	Make func([]Answer) (Resolved, error)

	// Unless optionally saves the round trips of the query in a read-only stage. It
	// is probed with the host's other tasks. If it is in sync, so is the deferred
	// task, and no host is queried. It is never applied or reported, and other stages
	// ignore it.
	Unless tasks.Task
}

// Answer is one host's output for a [Deferred] task.
type Answer struct {
	Host    string // inventory name
	Printed string // standard output of Source

	// Err names the host and explains why there is no output: the host is
	// unreachable or failed earlier, or Source failed on it. The task fails only
	// if Make returns an error.
	Err error

	// Unasked is true if the host was not queried, because it has a failure that was
	// already reported, or is both outside the run's host limit and unreachable.
	// Any other Err goes unreported unless Make reports it.
	Unasked bool

	// Excluded is true if the host is outside the run's host limit. It is still
	// queried, but the run will not change it.
	Excluded bool
}

// Resolved is the result of building a [Deferred] task: the task, and the secrets
// in the answers. The secrets are masked even if Make returns an error.
type Resolved struct {
	Task    tasks.Task
	Secrets []sh.Secret
}

var _ tasks.Task = Deferred{}

// Validate returns an error if a field is unset, or if From has an unnamed or
// duplicate host.
func (d Deferred) Validate() error {
	if d.Name == "" || len(d.From) == 0 || d.Source == "" || d.Make == nil {
		return errors.New("a deferred task needs Name, From, Source and Make")
	}
	seen := map[string]bool{}
	for _, h := range d.From {
		if h.Name == "" || seen[h.Name] {
			return fmt.Errorf("a deferred task has an unnamed or duplicate host %q in From", h.Name)
		}
		seen[h.Name] = true
	}
	return nil
}

func (d Deferred) String() string { return d.Name }

// Probe returns a script that fails, because the task has not been built yet.
func (d Deferred) Probe() sh.Script { return "echo 'the deferred task is not built yet' >&2; exit 1" }

var errNotResolved = errors.New("the deferred task has not been built yet")

// Plan returns an error, because the task has not been built yet.
func (d Deferred) Plan(string) (tasks.Change, error) { return tasks.Change{}, errNotResolved }
