package project

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/filestamp"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/value"
)

// The limits of one playbook, or of one dynamic include.
const (
	MaxFileSize = 16 << 20 // bytes in a file
	MaxTasks    = 200_000  // plays, roles, blocks and tasks, with all imports expanded
	MaxDepth    = 100      // imports and role dependencies within each other
	maxErrors   = 50
)

// Options configure a [Loader]. The zero value is usable.
type Options struct {
	// RolesPath and CollectionsPath are searched after the playbook's own directories. If
	// empty, they are where ansible-galaxy installs by default.
	RolesPath, CollectionsPath []string

	// Defaults are keywords for the plays that do not have them.
	Defaults []value.Entry

	// PrivateVars keeps the variables of roles from the rest of the play, unless an import is public.
	PrivateVars bool

	// Read parses a YAML file, which may be encrypted. If nil, only plain files can be read.
	Read func(path string) (value.Node, error)

	// Expand evaluates the name of a static import or a role, given the variables around it,
	// lowest precedence first. It must not call the loader. If nil, such templates are errors.
	Expand func(template value.Node, vars []value.Node) (string, error)

	// Entered gets the directory of each playbook, and of each role outside a collection, which
	// may hold plugins. It may be nil.
	Entered func(dir string, playbook bool)

	// Compiled reports whether the program has a Go role for a directory. It may be nil.
	Compiled func(dir string) bool

	// GoVariables returns the defaults and the variables of a Go role. It and they may be nil.
	GoVariables func(dir string) (defaults, vars *value.Node)

	// Replace maps the directories of roles to others that stand in for them. It may be nil.
	Replace map[string]string

	// Warn gets each warning once. It may be nil.
	Warn func(string)
}

// Loader reads each file once, and returns the same pointers for the same arguments, unless a
// file of a dynamic include has changed since. It is safe for concurrent use.
type Loader struct {
	o          Options
	workingDir string

	mu      sync.Mutex
	files   map[string]parsed // by absolute path
	results map[request]*result
	warned  map[string]bool

	collections map[[3]string][]string // where they may be, by name and the directories of the playbooks
}

type parsed struct {
	stamp filestamp.Stamp
	root  value.Node
	err   error
}

// request identifies the arguments of a call.
type request struct {
	kind, name, file string
	play             *Play
	role             *Role
	handlers         bool
	options          RoleOptions
	vars             string // a fingerprint, only if the result depends on them
}

type result struct {
	plays    []*Play
	included *Included
	err      error
	expanded bool    // it depends on variables
	sources  sources // of a dynamic include, which an earlier task may change
}

// NewLoader returns a loader that has read nothing yet.
func NewLoader(o Options) *Loader {
	if len(o.RolesPath) == 0 {
		o.RolesPath = defaultRolesPath()
	}
	if len(o.CollectionsPath) == 0 {
		o.CollectionsPath = defaultCollectionsPath()
	}
	if o.Entered == nil {
		o.Entered = func(string, bool) {}
	}
	return &Loader{
		o: o, workingDir: paths.Abs("."),
		files: map[string]parsed{}, results: map[request]*result{}, warned: map[string]bool{}, collections: map[[3]string][]string{},
	}
}

// Origin is where a dynamic include is written.
type Origin struct {
	Play     *Play
	Role     *Role        // may be nil
	File     string       // that holds the include
	Vars     []value.Node // of the blocks and includes around it, outermost first
	Handlers bool         // it is a handler
}

// RoleOptions are the arguments of include_role and import_role.
type RoleOptions struct {
	TasksFrom, VarsFrom, DefaultsFrom, HandlersFrom string // "" is main
	NoDuplicates, NoValidation                      bool
}

// Included is what a dynamic include adds to a play. Handlers and Public are those of the
// role, its dependencies and the static imports.
type Included struct {
	Tasks, Handlers []*Task
	Public          []*Role
	File            string // the absolute path of a task file

	// The absolute paths of the files and directories that the loader has read, and of those that it has
	// only looked for.
	Read, Tried []string
}

// RoleRoots returns the directories in which roles are installed, including those of collections.
func (l *Loader) RoleRoots() (dirs []string) {
	for _, dir := range l.o.RolesPath {
		dirs = append(dirs, absolute(dir, l.workingDir))
	}
	for _, dir := range l.o.CollectionsPath {
		dir = strings.TrimSuffix(absolute(dir, l.workingDir), "/"+collectionsDir)
		found, _ := filepath.Glob(filepath.Join(dir, collectionsDir, "*", "*", "roles")) // a bad pattern finds nothing
		dirs = append(dirs, found...)
	}
	return dirs
}

// Playbook returns the plays of a file or of a collection's playbook, with those that it
// imports. The error lists all faults.
func (l *Loader) Playbook(file string) ([]*Play, error) {
	r := l.once(request{kind: "playbook", name: file}, nil, func(ld *load, r *result) {
		path := ld.findPlaybook(file, l.workingDir)
		ld.topDir = filepath.Dir(path)
		r.plays = ld.playbook(path, value.Place{}, Keywords{})
		for _, p := range r.plays {
			p.Playbook = file
		}
		if len(r.plays) == 0 && len(ld.errs) == 0 {
			ld.fail(value.Place{File: file}, "the playbook has no plays")
		}
	})
	return r.plays, r.err
}

// File parses any YAML file as the loader would.
func (l *Loader) File(path string) (value.Node, error) { return l.parse(path) }

// Tasks loads the file of include_tasks.
func (l *Loader) Tasks(name string, from Origin) (*Included, error) {
	return l.include(request{kind: "tasks", name: name}, from, func(ld *load, s scope) []*Task {
		s.into.File = ld.findTasks(name, value.Place{}, from.File, false, s)
		return ld.taskFile(s.into.File, value.Place{}, s)
	})
}

// Role loads the role of include_role. Its Tasks are one task with a Role and a Block.
func (l *Loader) Role(name string, o RoleOptions, from Origin) (*Included, error) {
	return l.include(request{kind: "role", name: name, options: o}, from, func(ld *load, s scope) []*Task {
		t := &Task{}
		if !ld.role(t, use{name: name, RoleOptions: o, included: true}, s) {
			return nil
		}
		return []*Task{t}
	})
}

// RoleDir returns the directory of a role, as a playbook in the working directory finds it.
func (l *Loader) RoleDir(name string) (string, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	ld := l.begin()
	if r := ld.findRole(name, value.Place{}, scope{play: &Play{Dir: l.workingDir}}); r != nil {
		return r.Dir, nil
	}
	return "", errors.Join(ld.errs...)
}

func (l *Loader) include(key request, from Origin, read func(*load, scope) []*Task) (*Included, error) {
	key.play, key.role, key.file, key.handlers = from.Play, from.Role, from.File, from.Handlers
	r := l.once(key, from.Vars, func(ld *load, r *result) {
		s := scope{play: from.Play, role: from.Role, vars: slices.Clip(from.Vars), handlers: from.Handlers, into: &Included{}}
		if s.play == nil {
			s.play = &Play{Dir: l.workingDir}
		}
		ld.topDir = s.play.topDir
		s.collections = s.play.collections
		if s.role != nil {
			s.collections = s.role.collections
		}
		s.into.Tasks = read(ld, s)
		s.into.Read, s.into.Tried = slices.Sorted(maps.Keys(ld.stamps)), slices.Sorted(maps.Keys(ld.tried))
		r.included = s.into
	})
	return r.included, r.err
}

// once returns the stored result of a request, or else makes it.
func (l *Loader) once(key request, vars []value.Node, read func(*load, *result)) *result {
	l.mu.Lock()
	defer l.mu.Unlock()
	withVars := func() request {
		var b strings.Builder
		value.Node{Kind: value.List, Items: vars}.Fingerprint(&b)
		exact := key
		exact.vars = b.String()
		return exact
	}
	r := l.results[key]
	if r != nil && r.expanded {
		r = l.results[withVars()]
	}
	if r != nil && r.current() {
		return r
	}
	ld := l.begin()
	ld.again = func(other *load) { read(other, &result{}) }
	r = &result{}
	read(ld, r)
	if len(ld.errs) > 0 {
		r = &result{err: errors.Join(ld.errs...)}
	}
	if key.kind != "playbook" {
		r.sources = ld.sources
	}
	l.results[key], r.expanded = r, ld.expanded
	if r.expanded {
		l.results[withVars()] = r
	}
	return r
}

// current reports whether loading it again would give the same. A failure may be a file that
// an earlier task has created since.
func (r *result) current() bool { return r.err == nil && r.sources.current() }

// load is one call of the loader.
type load struct {
	*Loader
	sources
	topDir   string // of the playbook that imports the others
	errs     []error
	open     []string // the files and dependencies that are being expanded, outermost first
	size     int      // counts toward MaxTasks
	expanded bool
	stopped  bool // by a limit

	again func(*load)   // repeats the call; may be nil
	sizes map[sized]int // of the task files so far, in a load that only counts; otherwise nil
}

func (l *Loader) begin() *load { return &load{Loader: l, sources: newSources()} }

// fail records an error, once even if its file is imported many times.
func (ld *load) fail(at value.Place, format string, args ...any) {
	err := at.Errorf(format, args...)
	if ld.stopped || slices.ContainsFunc(ld.errs, func(e error) bool { return e.Error() == err.Error() }) {
		return
	}
	if len(ld.errs) == maxErrors {
		err, ld.stopped = fmt.Errorf("stopped after %d errors", maxErrors), true
	}
	ld.errs = append(ld.errs, err)
}

// count adds one to the size of the tree, and reports whether to go on.
func (ld *load) count(at value.Place) bool {
	ld.size++
	if ld.size == countAhead && ld.tooLarge() {
		ld.size = MaxTasks + 1
	}
	if ld.size > MaxTasks {
		ld.fail(at, "with its imports and roles, the playbook exceeds the limit of %d tasks", MaxTasks)
		ld.stopped = true
	}
	return !ld.stopped
}

// countAhead is the size at which a load finds out whether it will exceed [MaxTasks].
const countAhead = 5000

// sized is a task file, and the directory of the role in which it finds its imports.
type sized struct{ path, role string }

// tooLarge counts the whole tree, but expands each task file only once. Imports that multiply would
// otherwise take many seconds to reach the limit.
func (ld *load) tooLarge() bool {
	if ld.again == nil {
		return false
	}
	counting := ld.begin()
	counting.sizes = map[sized]int{}
	ld.again(counting)
	return counting.size > MaxTasks && !counting.expanded // a name with a variable may differ each time
}

// enter reports whether a file or a dependency may be expanded. If so, call leave afterward.
func (ld *load) enter(path string, at value.Place) bool {
	if i := slices.Index(ld.open, path); i >= 0 {
		var cycle []string
		for _, p := range append(slices.Clone(ld.open[i:]), path) {
			cycle = append(cycle, ld.Shown(p))
		}
		ld.fail(at, "imports or role dependencies form a cycle: %s", strings.Join(cycle, " -> "))
		ld.stopped = true // every other path into the cycle would report it again
	} else if len(ld.open) > MaxDepth { // the first one is not nested
		ld.fail(at, "imports and role dependencies are nested deeper than the limit of %d levels", MaxDepth)
		ld.stopped = true
	}
	if !ld.stopped {
		ld.open = append(ld.open, path)
	}
	return !ld.stopped
}

func (ld *load) leave() { ld.open = ld.open[:len(ld.open)-1] }

func (l *Loader) warn(warning string) {
	if !l.warned[warning] && l.o.Warn != nil {
		l.warned[warning] = true
		l.o.Warn(warning)
	}
}

// Shown shortens a path below the working directory, for messages.
func (l *Loader) Shown(path string) string {
	if short, ok := strings.CutPrefix(path, l.workingDir+string(filepath.Separator)); ok {
		return short
	}
	return path
}

// read returns the content of a file, or null after an error.
func (ld *load) read(path string) value.Node {
	root, err := ld.file(path)
	if err != nil {
		ld.fail(value.Place{}, "%w", err)
	}
	return root
}

func (ld *load) file(path string) (value.Node, error) {
	f, ok := ld.files[path]
	if !ok || !f.stamp.Current() {
		f.stamp = filestamp.Take(path)
		f.root, f.err = ld.parse(path)
		ld.files[path] = f
	}
	ld.stamps[path] = f.stamp
	return f.root, f.err
}

func (l *Loader) parse(path string) (value.Node, error) {
	name := l.Shown(path)
	if info, err := os.Stat(path); err == nil && info.Size() > MaxFileSize {
		return value.Node{}, &input.TooLongError{Name: name, Limit: MaxFileSize}
	}
	if l.o.Read != nil {
		return l.o.Read(name)
	}
	data, err := input.File(context.Background(), name, MaxFileSize)
	if err != nil {
		return value.Node{}, err
	}
	data = input.Text(data)
	if strings.HasPrefix(string(data), value.VaultHeader) {
		return value.Node{}, fmt.Errorf("%s: %w", name, value.ErrNoVaultPassword)
	}
	return value.ParseLenientYAML(data, value.Place{File: name, Base: filepath.Dir(path)}, func(text string) { l.warn(warning.DuplicateKey.Label(text)) })
}
