package interp

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/bridge"
	"github.com/hrun-dev/hrun/internal/ansible/checkout"
	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/registry"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/cachedfile"
	"github.com/hrun-dev/hrun/internal/program/durable"
	"github.com/hrun-dev/hrun/internal/program/embedded"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Options are the settings of a run. Inventory and Localhost are required;
// playbook.Playbook documents the fields of the same name.
type Options struct {
	Context   context.Context
	Inventory *inventory.Inventory
	Localhost inventory.Host // the implicit one

	RolesPath, CollectionsPath []string
	Settings                   ansiblecfg.Playbook

	StartAt                       string
	ForceHandlers, Diff, Step     bool
	FlushCache, CheckCommands     bool
	LegacyValues, ListDifferences bool
	ForPlan                       bool // see [program.WithPlan]
	Reviewed                      bool // the caller reports the patterns that match nothing
	Verbosity                     int
	PlanAge                       time.Duration // of the saved plan that is applied, or 0
	Ask                           func(question string, private bool) (string, error)
	FirstStage                    int // tells its prompts from those of the job's other runs

	GoRoles map[string]GoRole // by the real path of their directory

	// These serve until the first host starts, and the engine takes over.
	Warn, Conceal func(string)

	Infer func(string) // gets the inferred secrets in place of the engine; may be nil
}

// Run is what the plays of one run share. Once they are added, it is safe for concurrent use.
type Run struct {
	// Set by [New]:
	Loader  *project.Loader
	options Options // [Run.ActivateVarsPlugins] replaces its inventory while playbooks are loaded
	workDir string  // empty if it is not known
	worker  bool    // see worker_sharing.go
	vars    *vars.Run
	bridge  *bridge.Bridge
	catalog []module.Module
	modules map[string]module.Module
	actions map[string]action
	book    *planinput.Book // for a saved plan; may be nil
	reader  controlnode.Reader

	// Written without a lock while plays are added and checked, before any host runs them:
	plays    []*Play        // those that [Run.newPlay] has listed
	handlers map[string]int // by name: how many plays have a handler of their own with it
	several  bool           // the run has more than one queue, as [Play.Distributable] was told

	// Computed once, by whoever needs them first:
	source     func() string // see [program.Verdict.Source]
	files      func() (inputs.Summary, error)
	verifier   func() (*checkout.Verifier, error)
	searched   sync.Once
	crossReads bool // see [Run.readsHostVars]

	// Any host may set or add to these at any time, and nothing resets them:
	readsMode   atomic.Bool // a template has read ansible_check_mode
	usesGo      atomic.Bool // a loader has found a Go role
	unpublished atomic.Bool // hosts keep their variables to their own worker
	assigned    assignmentIndex
	reads       inputs.Reads     // for a saved plan
	cached      cachedfile.Watch // for Go roles
	embedded    embedded.Watch   // likewise
	buildStarts sync.Map         // when a host last began a build step of one, by its place

	// Likewise, in check mode:
	localPending, hostsPending atomic.Bool // a change of the control node, or of the inventory, is only planned
	mayEndByResult             atomic.Bool // other results may end a play early
	mayDefine                  sync.Map    // the hosts that may have more variables in the real run

	muted  atomic.Bool // warnings are dropped; only within [Play.match]
	asking sync.Mutex  // held while the user is asked

	// Any host may write these while it holds mu:
	mu        sync.Mutex // also for changes to the hosts' variables
	driver    program.Driver
	inferred  []secret.Entry // the secrets that were inferred before there was a driver
	memory    *sync.Map      // see [Run.resume]
	hosts     map[string]*hostState
	stepping  bool            // --step still asks before each task
	sources   map[string]bool // the files that loaders have read
	startedIn int             // the number of the play that has reached Options.StartAt
}

// hostState is what a host keeps from one play to the next, besides its variables.
type hostState struct {
	failed bool
	unmet  bool                 // see [noteUnmet]
	hidden map[string]bool      // the variables that tasks with no_log have set
	logins logins               // check mode
	shell  inventory.Connection // of its latest task; see call_login.go

	goFacts    map[string]string       // see [Arrival.Facts]
	goAssigned map[string]goAssignment // the latest for each variable
}

// New returns a run without plays.
func New(o Options) *Run {
	r := &Run{options: o, modules: map[string]module.Module{}, actions: goActions(), hosts: map[string]*hostState{}, stepping: o.Step, sources: map[string]bool{}, handlers: map[string]int{}}
	r.workDir, _ = os.Getwd()
	r.observeLoad()
	r.source = sync.OnceValue(r.digestSources)
	r.files = sync.OnceValues(func() (inputs.Summary, error) { return r.inputs().Summarize() })
	r.worker = o.Context != nil && durable.WorkerOf(o.Context) != nil
	if o.Context != nil {
		r.book = planinput.Enlist(o.Context, r)
	}
	r.reader = newReader(o, r.book)
	started := time.Now()
	r.verifier = sync.OnceValues(func() (*checkout.Verifier, error) { return r.newVerifier(started) })
	r.bridge = newBridge(o)
	r.bridge.Python.Warn = r.warn
	r.bridge.Limit = r.taskTimeout
	r.vars = vars.New(vars.Options{
		Context: o.Context, Inventory: o.Inventory, Localhost: o.Localhost, Bridge: r.bridge,
		FlushCache: o.FlushCache, Legacy: o.LegacyValues, ListDifferences: o.ListDifferences, Warn: r.warn, Conceal: r.conceal,
		Infer: r.infer, Acted: r.lookupActed, Verifier: r.clientFiles,
		ControlNode: r.reader, Selected: program.BuildOf(cmp.Or(o.Context, context.Background())).Selects,
		Check: func() bool { d := r.engine(); return d == nil || d.Check() }, Visible: r.checkVisible, Creatable: r.checkCreatable,
	})
	r.bridge.Python.Earlier = r.vars.Plugins().Python()
	r.concealCallerSecrets()
	r.Loader = r.NewLoader(r.warn)
	for _, a := range actions() {
		r.actions[a.Names[0]] = a
	}
	r.catalog = Modules()
	for _, m := range r.catalog {
		for _, name := range m.Names {
			r.modules[name] = m
		}
	}
	return r
}

// NewLoader returns a loader with the run's settings and an empty cache. Warn may be nil.
func (r *Run) NewLoader(warn func(string)) *project.Loader {
	return r.newLoader(r.readSource, warn, r.bridge.Add)
}

// quietLoader returns a loader that leaves no trace in the run. Note, which may be nil, gets
// the path of each file.
func (r *Run) quietLoader(note func(path string)) *project.Loader {
	return r.newLoader(func(path string) (value.Node, error) {
		if note != nil {
			note(path)
		}
		return r.vars.InspectYAML(path)
	}, nil, nil)
}

func (r *Run) newLoader(read func(string) (value.Node, error), warn func(string), entered func(string, bool)) *project.Loader {
	return project.NewLoader(project.Options{
		RolesPath: r.options.RolesPath, CollectionsPath: r.options.CollectionsPath, Defaults: r.options.Settings.Keywords,
		PrivateVars: r.options.Settings.PrivateRoleVars != nil && *r.options.Settings.PrivateRoleVars,
		Read:        read, Warn: warn, Entered: entered, Compiled: r.compiled, GoVariables: r.goVariables, Replace: r.caller().ReplaceRoles,
		Expand: func(template value.Node, around []value.Node) (string, error) {
			return r.vars.View("", vars.State{}, vars.Scope{Play: around}).Text(template)
		},
	})
}

// Modules returns all modules, including those that only direct a play, which have no Run.
func Modules() []module.Module {
	all := registry.Modules()
	for _, a := range actions() {
		all = append(all, a.Module)
	}
	return all
}

// Modules returns what the function of that name does. Callers must not modify it.
func (r *Run) Modules() []module.Module { return r.catalog }

// Module returns the module that has a short name.
func (r *Run) Module(name string) (module.Module, bool) {
	m, ok := r.modules[name]
	return m, ok
}

// engine returns the driver of some host, or nil if none has started.
func (r *Run) engine() program.Driver {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.driver
}

func (r *Run) warn(text string) {
	text = warning.PlaybookTask.Fallback(text)
	switch d := r.engine(); {
	case r.muted.Load():
	case d != nil:
		d.Warn(text)
	default:
		r.options.Warn(text)
	}
}

func (r *Run) conceal(secret string) {
	if d := r.engine(); d != nil {
		d.Conceal(secret)
	} else {
		r.options.Conceal(secret)
	}
}

// with calls f while no other host can read or change the state of this one.
func (r *Run) with(host string, f func(*hostState)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.hosts[host] = cmp.Or(r.hosts[host], &hostState{})
	f(r.hosts[host])
}

// varChange is a change to a host's variables. It must not read them, so that [vars.Record] can tell what it does.
type varChange = func(vars.State) vars.State

func (r *Run) changeVars(host string, e varChange) (s vars.State) {
	r.with(host, func(*hostState) {
		s = e(r.vars.State(host))
		r.vars.Publish(host, s)
	})
	r.vars.CacheFacts(host)
	return s
}

func (r *Run) changeVarsOfAll(hosts []string, changes []varChange) {
	for _, host := range hosts {
		for _, e := range changes {
			r.changeVars(host, e)
		}
	}
}

func (r *Run) readSource(path string) (value.Node, error) {
	r.mu.Lock()
	r.sources[path] = true
	r.mu.Unlock()
	files, err := r.clientFiles()
	if files != nil {
		err = files.File(paths.Abs(path))
	}
	if err == nil && r.engine() == nil { // later ones are admitted by whoever includes them
		err = r.reader.AdmitText(path, false)
	}
	if err != nil {
		return value.Node{}, err
	}
	return r.vars.InspectYAML(path)
}

// digestSources identifies the playbooks and roles as they are on disk, wherever that is.
func (r *Run) digestSources() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var sums []string
	for path := range r.sources {
		content, _ := os.ReadFile(path) // one that has gone is as different as any other
		sums = append(sums, fmt.Sprintf("%x", sha256.Sum256(content)))
	}
	slices.Sort(sums)
	return fmt.Sprintf("%x", sha256.Sum256([]byte(strings.Join(sums, ""))))
}

// caller returns what the caller of the run has chosen for all of its playbooks.
func (r *Run) caller() program.Options { return program.BuildOf(r.options.Context).Options }

// Playbook returns the plays of a file, or the caller's play.
func (r *Run) Playbook(file string) (plays []*project.Play, err error) {
	if play := r.caller().InlinePlay; play != nil {
		plays, err = r.Loader.Inline(*play)
	} else {
		plays, err = r.Loader.Playbook(file)
	}
	if err != nil {
		return plays, err
	}
	return plays, r.ActivateVarsPlugins()
}

func (r *Run) concealCallerSecrets() {
	if secrets := r.caller().ExtraSecrets; secrets != nil {
		for _, secret := range secrets() {
			r.conceal(secret)
		}
	}
}
