// Package inputs finds the files, variables and settings that a run of playbooks is made from. It needs
// no host. A saved plan pins them ([Run.Pin]), and the workers of a distributed run compare their
// digest ([Run.Summarize]).
//
// Package [planinput] holds, compares and enforces the inputs of any plan, including one of Go recipes.
// This package only finds those of playbooks, and hands them to it.
//
// Plans store the names and the sums of inputs. If either changes, old plans no longer apply.
package inputs

import (
	"iter"
	"sync"

	"github.com/hrun-dev/hrun/internal/ansible/bridge"
	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Run describes a run of playbooks. It must have a play. Its plays and sources are those of one moment, but
// its functions, Vars and Reads follow the run.
type Run struct {
	Build     program.Build
	Inventory *inventory.Inventory
	Localhost inventory.Host // the implicit one
	Settings  ansiblecfg.Playbook

	LegacyValues, ForceHandlers, CheckCommands bool

	FirstStage int  // tells it from the job's other runs
	Several    bool // it has more than one queue of workers

	Plays      []*Play
	WorkDir    string          // empty if it is not known
	Sources    []string        // the files that its loaders have read
	GoRoleDirs []string        // of the Go roles that the program has
	RoleRoots  func() []string // see [project.Loader.RoleRoots]

	// NewLoader returns a loader with an empty cache, which passes the path of each file to note.
	NewLoader func(note func(path string)) *project.Loader
	UsesGo    func() bool // whether any loader has found a Go role so far

	Modules map[string]module.Module // by short name
	Vars    *vars.Run
	Bridge  *bridge.Bridge
	Reader  controlnode.Reader
	Reads   *Reads
}

func (r *Run) roster() roster.Roster[inventory.Host] {
	return roster.Unwrap(r.Inventory.Roster(r.Localhost))
}

// Play is one play of a [Run].
type Play struct {
	Number  int // from 1
	Tree    *project.Play
	Hosts   []string
	Params  []value.Node             // see [walk.Walker]
	Selects func(tags []string) bool // likewise

	Connects    func(*project.Task) bool // whether a task works on its host, and not on the play
	IsGoInclude func(*project.Task) bool // whether it stands for tasks that Go code has yet to build

	// FromGo is nil unless the play's tasks are written in a Go recipe, and so have no file. It yields
	// the name and the sum of each. Nodes has their YAML and their variables.
	FromGo iter.Seq2[string, string]
	Nodes  []value.Node
}

// Reads is what a check has read on the control node. It implements [vars.Reads]. The zero value is
// empty, and safe for concurrent use.
type Reads struct {
	files, trees, lookedUp, varsFiles sync.Map // paths
	env, answers                      sync.Map // pairs of a name and a text
	delegated                         sync.Map // titles
}

// File notes a file that a task has read.
func (r *Reads) File(path string) { r.files.Store(path, true) }

// Tree notes a file or a directory that a task would upload.
func (r *Reads) Tree(path string) { r.trees.Store(path, true) }

// LookedUp notes a file that a lookup has found.
func (r *Reads) LookedUp(path string) { r.lookedUp.Store(path, true) }

// VarsFile notes one of a play's vars_files.
func (r *Reads) VarsFile(path string) { r.varsFiles.Store(path, true) }

// Env notes an environment variable.
func (r *Reads) Env(name, text string) { r.env.Store([2]string{name, text}, true) }

// Answer notes the answer to a prompt.
func (r *Reads) Answer(name, text string) { r.answers.Store([2]string{name, text}, true) }

// Delegated notes a loop whose items may choose their delegates.
func (r *Reads) Delegated(title string) { r.delegated.Store(title, true) }
