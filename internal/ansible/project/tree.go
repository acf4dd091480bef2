// Package project reads Ansible's playbooks, task files and roles into a tree with
// positions. It resolves what Ansible resolves before a run: imports, the roles of a play
// and their dependencies. It evaluates nothing else, and the tree is never modified.
package project

import (
	"path/filepath"

	"github.com/hrun-dev/hrun/internal/value"
)

// Play is one play of a playbook. A keyword that is not written is nil.
type Play struct {
	Keywords
	Dir      string // of its playbook file
	Playbook string // that was named to the loader, which may import that file

	Hosts, Order, Serial, Strategy, MaxFailPercentage, ForceHandlers *value.Node
	GatherFacts, GatherSubset, GatherTimeout, FactPath               *value.Node

	VarsFiles []value.Node // each is a name, or a list of which the first file that exists counts
	Prompts   []Prompt

	// Each entry of roles is a task with a Role.
	PreTasks, Roles, Tasks, PostTasks []*Task

	// Handlers has those of roles, then the play's own, and then those of import_role. A
	// role's handlers are nested in the same blocks and roles as its tasks.
	Handlers []*Task

	// Public lists the roles whose defaults and variables the whole play sees: those of
	// roles and of import_role, each after its dependencies.
	Public []*Role

	collections []string // where its roles are looked for
	topDir      string   // of the playbook that was named to the loader
}

// Prompt is an entry of vars_prompt.
type Prompt struct {
	Place                                                            value.Place
	Name                                                             string
	Text, Default, Private, Confirm, Encrypt, Salt, SaltSize, Unsafe *value.Node
}

// Keywords are what a play, a role, an import or a block passes on to the tasks in it. A
// keyword that is not written is nil. The keywords of import_playbook are in those of
// its plays.
type Keywords struct {
	Place value.Place
	Name  string // may be a template

	When   []value.Node // all must hold
	Tags   []value.Node // each may be a template
	Notify []value.Node

	Vars           *value.Node  // a mapping
	Environment    []value.Node // mappings, or templates of one
	ModuleDefaults []value.Node // the same

	Become, BecomeUser, BecomeMethod, BecomeFlags, BecomeExe *value.Node
	Connection, RemoteUser, Port                             *value.Node
	DelegateTo, DelegateFacts, RunOnce, Throttle, Timeout    *value.Node
	CheckMode, Diff, NoLog                                   *value.Node
	IgnoreErrors, IgnoreUnreachable, AnyErrorsFatal          *value.Node

	Code any // the step of a Go role that the interpreter has made the task for; may be nil
}

// Task is a call of a module, or else a Block: a block, an import or a role.
type Task struct {
	Keywords

	Block *Block
	Role  *Role // that the Block runs; may be nil

	// Action is the module's name as written. Module is its last part, for the collections
	// whose modules hrun may have (see [ShortName]), and otherwise the same. Both are a
	// template if the keyword action has one for the name.
	Action, Module string

	Collections []string // where a module without a collection is looked for first

	// Args are merged in order. Each is a mapping, or a template of one. Arguments in the
	// form key=value are a mapping of texts, and free-form text has the key [FreeForm].
	Args     []value.Node
	KeyValue bool // some are in that form

	Loop                    *Loop
	Register                *value.Node // a name, or a mapping of names to expressions
	ChangedWhen, FailedWhen []value.Node
	Until                   []value.Node
	Retries, Delay          *value.Node
	Async, Poll             *value.Node
	Listen                  []value.Node // of a handler
	Apply                   *Keywords    // of include_tasks and include_role; not among the Args
}

// FreeForm is the key of the arguments that are not key=value, such as a command line.
const FreeForm = "_raw_params"

// Block is a list of tasks. Only a written block has a Rescue or an Always.
type Block struct {
	Tasks, Rescue, Always []*Task
	Imported              bool // from import_tasks, whose variables rank as a task's
}

// Loop is loop or with_NAME, and loop_control.
type Loop struct {
	Items  value.Node
	Lookup string // the NAME of with_NAME; empty for loop

	Var, IndexVar, Label, Pause, Extended, ExtendedAllItems *value.Node
	BreakWhen                                               []value.Node
}

// Role is one use of a role. The task's Block holds its dependencies, each a task with a
// Role; then a call of validate_argument_spec, if it has one; and then its tasks.
type Role struct {
	Name       string // without its collection
	Collection string // may be empty
	Dir        string
	Go         bool // see [IsGoRole]

	Defaults, Vars *value.Node // mappings; may be nil
	Params         *value.Node // the keys of its entry that are not keywords; may be nil
	Dependencies   []*Role     // the direct ones

	// Key is equal for the uses that count as duplicates. One does not run after another in
	// a play, unless it Repeats.
	Key     string
	Repeats bool

	ByTask bool // import_role or include_role uses it, and not a list of roles or of dependencies

	Recipe bool // its directory is that of a Go recipe, which may have roles of its own

	Private bool // the play lists it among its roles, but does not see its variables

	collections []string // where the roles that it uses are looked for
}

// StoredName returns the name of the role in saved plans and on hosts. For that of a Go recipe, those
// have the name of its directory, even if that is the program's because the source is missing.
func (r *Role) StoredName() string {
	if r.Recipe {
		return filepath.Base(r.Dir)
	}
	return filepath.Base(r.Name)
}
