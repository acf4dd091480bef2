package program

import (
	"time"

	"github.com/hrun-dev/hrun/internal/value"
)

// Options are what the caller of a run chooses for all of its recipes, including the playbooks and
// Ansible roles deep inside them. The zero value is a plain run.
type Options struct {
	// Listing says that the play's hosts, tasks or tags are only listed.
	Listing bool

	// TolerantLimit makes it a warning, as in Ansible, if a part of the limit names nothing.
	TolerantLimit bool

	// StopIfKilled has a host stop a long script if the run is killed. AWX and Semaphore cancel a job that way.
	StopIfKilled bool

	// SyntaxCheck says that the play is built only to find its mistakes.
	SyntaxCheck bool

	// CheckCommands makes all playbooks and Ansible roles behave as if their own field were set.
	CheckCommands bool

	// Roles are the Go roles that playbooks can call.
	Roles []CompiledRole

	// ForPlan says that the check is saved as a plan, or compared with one. Set it with [WithPlan].
	ForPlan bool

	// PlanAge is the age of the saved plan that is applied. What was recent enough when the plan was
	// made, such as package lists, then still is.
	PlanAge time.Duration

	// CodeDirs are the directories that the recipes were compiled from. A plan pins their code.
	CodeDirs []string

	// ExtraSecrets returns further texts to mask. It is called whenever a playbook or a role is
	// read, and may be nil.
	ExtraSecrets func() []string

	// InlinePlay, if not nil, is run instead of a playbook's file.
	InlinePlay *value.Node

	// ReplaceRoles maps the directories of roles to others that stand in for them.
	ReplaceRoles map[string]string

	// OnPlanned, if not nil, is told what a check plans. Hosts call it concurrently.
	OnPlanned func(Planned)

	// AdHoc says that the play is one module from the command line. Like a command, it may print any
	// file, so all stored secrets are masked. A setting that hrun lacks only warns.
	AdHoc bool

	// MasksStore has all stored secrets masked, for a command that shows text from hosts without building their recipes.
	MasksStore bool

	// RawOutput leaves the standard output of an ad hoc command unmasked, and makes it an error if
	// that is cut.
	RawOutput bool
}
