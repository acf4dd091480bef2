// Package module is the interface between playbooks and tasks. A module translates
// Ansible's arguments to tasks, and their outcomes to Ansible's result. Like a task, it has
// no check mode of its own. The subpackages hold the modules, and catalog lists them.
package module

import (
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
)

// Module is one of Ansible's modules.
type Module struct {
	// Names has its name, followed by aliases, without their collection.
	Names []string

	// Params declares the arguments that it implements; others go to the bridge, or are refused.
	Params []Param

	// Rules are the conditions on several arguments.
	Rules []Rule

	// Lacks lists the keys that Ansible's result has and this one may not, such as "diff" or
	// "extract_results.cmd". An expression that reads a missing one gets a warning.
	Lacks []string

	// Missing may replace the error for missing required arguments, where playbooks test for Ansible's words.
	Missing string

	// Dest may name the parameter below which it writes. Check mode goes by that while it cannot
	// tell the module's tasks, as for an archive that is not there yet.
	Dest string

	// Command says that it runs a command of the author's, which a check may be asked to run.
	Command bool

	// Reports says that its purpose is to return what it reads, so each call gets its own answer.
	Reports bool

	// Server may be a parameter that names the machine that its probes talk to; see [Outbound].
	Server string

	// Chains says that it has one task, which always runs, and that it succeeds if that does.
	// Such calls may share a round trip.
	Chains bool

	// Facts names the facts that it defines, with "*" for any, and {NAME} for the value of a parameter.
	Facts []string

	// Sources says where it reads on the control node, and WritesLocally that it may write there.
	Sources       Sources
	WritesLocally bool

	// Asks says that it asks another program, so a check cannot tell whether it succeeds. Waits says
	// that it only waits, which a check leaves out. SkipsDryRun says that check_mode: true skips it.
	Asks, Waits, SkipsDryRun bool

	// ExpandsHome may return the parameters whose ~ Ansible expands before it starts the module, and
	// so without the task's environment.
	ExpandsHome func(*Args) []string

	// Run is also called ahead of time, to find out which probes will be needed. So it must
	// touch the host and the control node only through the call, and return their errors
	// unchanged. It may return a result with an error, such as a command's output. It must also
	// cope with the outcomes of [Module.Collect].
	Run func(*Call) (Result, error)
}

// Sources are the parameters that name files on the control node. Of a command, the first word does.
type Sources struct {
	Dir    string // of a role, in which they are looked up
	Params []string
}

// Result is what register stores. Its values are those of package jinja, or Go values
// that jinja.FromGo converts. The interpreter adds "failed", "msg" for an error,
// "stdout_lines" and "stderr_lines", and "changed" unless it is set: whether any task has
// changed the host. The mapping "ansible_facts" is added to the host's facts.
//
// If a task is only planned, leave out what is not known: a missing key is then unknown,
// and not undefined.
type Result map[string]any

// Outcome is how a task has turned out.
type Outcome = program.Outcome

// Host is what a module can reach.
type Host interface {
	// Do converges the tasks in order, stops at the first that fails, and returns the outcome
	// of that or the last. Passing them together lets their probes share a round trip. The
	// error is the task's, or says that its outcome is not known yet.
	Do(...tasks.Task) (Outcome, error)

	// DoLocal is like Do on the control node, as the user who runs hrun.
	DoLocal(...tasks.Task) (Outcome, error)

	// Reconnect closes the connection, and tries to connect for that long.
	Reconnect(within time.Duration) error

	// Sleep lets time pass on the control node, except in check mode. Probes then run again.
	Sleep(time.Duration) error

	// Find returns the path of a file or a directory on the control node, searching as
	// Ansible does in subdirectories of that kind: "files", "templates" or "vars". It keeps the
	// call out of a chain that may alter the file, so call it before Read and Render.
	Find(kind, name string) (string, error)

	// Read returns a file of the control node, and whether it was encrypted with ansible-vault.
	Read(path string) (content []byte, decrypted bool, err error)

	// Render evaluates a template file. The options are the template module's arguments
	// that concern the syntax, such as trim_blocks.
	Render(path string, options map[string]any) (string, error)

	// Var returns a variable, and whether it is defined. If the task is delegated, settings and
	// facts, whose names start with ansible_, are the delegate's.
	Var(name string) (any, bool, error)

	// Conceal masks a text in all further output.
	Conceal(secret string)

	// Warn shows a warning once in a run.
	Warn(warning string)
}

// Similar is a task that can tell that it is in sync from the probe of another one.
type Similar interface{ Similar() tasks.Task }

// Editor is a task that manages one path; see [program.Ordering.Edit] and [Call.Sole].
type Editor interface {
	Edit(got string) (program.Edit, bool)
}

// Guarded is implemented by commands that a condition such as creates may skip.
type Guarded interface{ Guarded() bool }

// Call is one call of a module.
type Call struct {
	Host
	*Args

	// Name is the one of the module's names that it was called by.
	Name string

	// ReadOnly is set in check mode for a task with changed_when: false, if it also has
	// check_mode: false or the user has asked for it. It is said to only read, so a command may run as a probe.
	ReadOnly bool

	// Diff asks for the texts of the result key "diff": the task runs in diff mode, and its
	// result is registered. The diffs that hrun shows do not depend on it.
	Diff bool

	// Kept says that the playbook can read the result, so it is worth a probe of its own.
	Kept bool

	// Direct says that the call's changes are made, and not compared with those of a check. A task
	// may then find out by doing its work whether that was needed.
	Direct bool

	// PlanAge is that of the saved plan that is being applied, or 0. Limits on the age of something on
	// the host are extended by it, so that time alone does not outdate a plan.
	PlanAge time.Duration

	// DryRun is set for a task with check_mode: true. The engine runs no previews for it.
	DryRun bool

	// ControlNode reads the files there that [Host.Read] does not, such as large ones and directories.
	ControlNode controlnode.Reader

	// Portable says that a plan is made or applied, whose tasks must not depend on the times of the
	// control node's files.
	Portable bool

	// Ran is set by a module that has run a command, or sent a request, because of ReadOnly.
	Ran bool

	// Sole is set by a module before it passes its only task to Do, if it succeeds whenever that does.
	// If the task is an [Editor], its change may then share a round trip.
	Sole bool

	// Async is the task's time limit if it has the keyword async and poll: 0, and so is to be
	// started in the background. Only modules that list [Background] among their Params get it.
	Async time.Duration

	// Expect is nil unless the module runs ahead of time. It has a task probed that stands for
	// one that cannot be built yet; see [Similar].
	Expect func(tasks.Task)

	// Defaults returns the task's module_defaults for another module. It may be nil.
	Defaults func(Module) (*jinja.Dict, error)
}

// DefaultsFor returns the task's module_defaults for a module that the call stands for, as
// package does for apt.
func (c *Call) DefaultsFor(m Module) (*Args, error) {
	if c.Defaults == nil {
		return m.Bind(&jinja.Dict{})
	}
	given, err := c.Defaults(m)
	if err != nil {
		return nil, err
	}
	return m.Bind(given)
}
