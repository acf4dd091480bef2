// Package plan saves the result of a check, so that exactly those changes can be
// applied later.
//
// A plan holds no secrets, and nothing to guess them from: it consists of masked
// events and of digests that leave secrets out (see [report.Event]). As a
// consequence, a plan does not notice that a secret has changed. What only looks
// like a secret is masked in the file, but counts for the digests. So does the
// content of a file that only its owner may read, which is left out.
package plan

import (
	"cmp"
	"time"

	"github.com/hrun-dev/hrun/runner/report"
)

// Format is the version of the file format that this package writes. It reads the
// earlier ones, too: plans of format 1 have no signature, those before format 3 no IDs, and
// those before format 4 no opaque or provisional tasks. Those before format 5 were made by
// a check that took more results for certain. Those before format 6 have no snapshot, and depend on
// the checkout that they were made in. Those before format 7 do not pin the arguments of tasks with secrets, and
// may lack their order, rollbacks, delegates and job tokens.
const Format = 7

// Plan is the result of a check, with the inputs needed to build the play again.
type Plan struct {
	Format    int       `json:"hrun_plan"`
	Hrun      string    `json:"hrun"` // the version that made it
	Made      time.Time `json:"made"`
	Recipes   []string  `json:"recipes"`
	Inventory []string  `json:"inventory"`            // files and directories are absolute
	Limit     string    `json:"limit,omitempty"`      // a pattern of hosts; empty lets all through
	Extra     []string  `json:"extra_vars,omitempty"` // assignments of variables
	Withheld  []string  `json:"withheld,omitempty"`   // names of variables whose assignments hold secrets
	Hosts     []string  `json:"hosts"`                // of the inventory
	Tasks     []Task    `json:"tasks"`                // by host and, for each host, in the order in which they are done

	// These select a part of the play, as in recipes.Filter.
	Tags     []string `json:"tags,omitempty"`
	SkipTags []string `json:"skip_tags,omitempty"`
	Stages   []string `json:"stages,omitempty"`

	// CheckCommands says that the check ran the commands that have "changed_when: false". The
	// check that precedes applying the plan then runs them too.
	CheckCommands bool `json:"check_commands,omitempty"`

	// Prune says that the plan also removes leftovers, as "hrun plan --prune" does.
	Prune bool `json:"prune,omitempty"`

	// PrunePaths are the leftovers that were picked with --prune-path, with or without Prune.
	PrunePaths []string `json:"prune_paths,omitempty"`

	// Verbosity is the value that ansible_verbosity had. It decides which tasks a playbook has, so
	// it must be the same when the plan is applied.
	Verbosity int `json:"verbosity,omitempty"`

	// Files are the files of the inventory and of variables that were read, each
	// with its [Digest].
	Files map[string]string `json:"files,omitempty"`

	Pins Pins `json:"pins,omitzero"`

	// Snapshot has digests of the project's files and of the environment, encrypted like [Pins.Values].
	// The run compares each when it reads it. It is empty if the tasks show all that the run may do.
	Snapshot string `json:"snapshot,omitempty"`

	// Order has keyed digests of the stages and steps of Go recipes, in the order of the check. If a recipe builds
	// the same ones in another order, as a loop over a map does, a runner.Job puts them in this one.
	Order []string `json:"order,omitempty"`

	// Rollbacks has sorted, keyed digests of the steps in the rollbacks of Go recipes. With
	// runner.Options.StrictPlan, those that Tasks lists need no consent as long as they are the same.
	Rollbacks []string `json:"rollbacks,omitempty"`

	// NamesDelegates says that a change without a [Task.Delegate] is made on the task's own host.
	NamesDelegates bool `json:"names_delegates,omitempty"`

	// Places are the directories of the project and of installed roles. In another checkout, a task that
	// differs only by these paths is the same task.
	Places map[string]string `json:"places,omitempty"`

	Dir    string `json:"dir,omitempty"`         // the working directory, whose group_vars and host_vars were read
	Config string `json:"ansible_cfg,omitempty"` // the ansible.cfg that was read
}

// Task is the result of checking one task on one host.
type Task struct {
	Host   string        `json:"host"`
	Stage  string        `json:"stage"`
	Task   string        `json:"task"`
	Result report.Result `json:"result"` // OK, Planned, Waiting or Rescued
	Steps  []Step        `json:"steps,omitempty"`
	Why    string        `json:"why,omitempty"`    // of a Waiting task: what cannot be judged
	Digest string        `json:"digest,omitempty"` // of what would be done, see [report.Event]

	// KeyedDigest takes the place of Digest in the file, for a task whose file only its owner may read. It
	// is keyed with the secret of [Pins.Key], so that the content cannot be guessed from it.
	KeyedDigest string `json:"keyed_digest,omitempty"`

	// Arguments is a digest of the other arguments of a task that has secrets, whose Digest covers only its diff,
	// or of all those of a task with no_log. It is keyed likewise. Only a runner.Job sets and compares it.
	Arguments string `json:"arguments,omitempty"`

	ID string `json:"id,omitempty"` // see [report.Event]

	// Path is the file or directory that the steps concern. [Plan.Compare] ignores it.
	Path string `json:"path,omitempty"`

	// Delegate is the host that the change is made on, if that is not Host. Only a runner.Job sets and
	// compares it; see [Plan.NamesDelegates].
	Delegate string `json:"delegate,omitempty"`

	// See [report.Event]. A provisional task may do whatever turns out to be needed.
	Opaque      bool `json:"opaque,omitempty"`
	Provisional bool `json:"provisional,omitempty"`

	Ran bool `json:"ran,omitempty"` // the check has run its command, so the run may too

	// Varies says that the task came out differently in a second check, as it does if it writes the output
	// of "date". If it differs again, the run needs the consent of runner.Options.BeyondPlan to begin.
	Varies bool `json:"varies,omitempty"`

	UsesResults bool `json:"uses_results,omitempty"` // see [report.Event]; plans before format 6 do not say

	// After is set for a fact or a result that is Waiting. It lists the stages that were
	// checked before it was needed, whose work therefore does not depend on it.
	After []string `json:"after,omitempty"`

	notes
}

// notes is what a file does not say of a task.
type notes struct {
	terse    bool // it is from a plan that does not show the mode and owner of new files
	inexact  bool // it is from a plan whose check did not consider the changes of earlier tasks
	playbook bool // see [report.Event]

	private []int // the positions of the steps that are; see [report.Step]
}

// Step is one difference as shown.
type Step struct {
	Field string `json:"field"`
	Was   string `json:"was"`
	Want  string `json:"want"`
}

// of returns the task that an event tells of.
func of(e report.Event) Task {
	t := Task{Host: e.Host, Stage: e.Stage, Task: e.Task, Result: e.Result, Digest: e.Digest, ID: e.ID}
	t.Opaque, t.Provisional, t.Ran, t.playbook = e.Opaque, e.Provisional, e.Ran, e.Playbook
	t.UsesResults = e.UsesResults || e.Type == report.TypeFact
	if e.Bridged { // its diff is only known once it has run, too late to refuse it
		e.Steps = nil
	}
	for i, s := range e.Steps {
		if s.Private {
			t.private = append(t.private, i)
		}
		t.Steps, t.Path = append(t.Steps, Step{s.Field, s.Was, s.Want}), cmp.Or(t.Path, s.Path)
	}
	if e.Result == report.Waiting && e.Err != nil {
		t.Why = e.Err.Error()
	}
	return t
}
