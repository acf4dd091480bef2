package interp

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/ansible/inputs"
	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
)

// Written is a task or a handler in the source of a Go recipe. All hosts share it.
type Written struct {
	Node  value.Node
	Task  *project.Task
	Role  *project.Role // the directory of the Go file; nil for an [Invocation]
	Title string        // of a handler: its name

	sum      string
	handlers []*project.Task // of the roles that it imports
	public   []*project.Role

	tags        [][]string // see [program.Call.Tags]
	includes    bool
	notifies    bool  // it may have notify
	loads       bool  // it may give the host variables from a file, which may be templates
	stopsOthers bool  // it may have any_errors_fatal
	once        error // says where it has run_once; may be nil
	refusal     error // see [recipePosition.refusal]

	roleMarkers func() program.RoleMarkers
}

// recipe is the play of all the tasks in YAML that a Go recipe has.
type recipe struct {
	roles   map[[2]string]*project.Role // by directory and name, since those without their source share a directory
	hosts   map[int][]string            // by stage
	loading map[string]bool             // the hosts that may have a task with [Written.loads] so far
	singles []*Single                   // except those that are added during the run
	syncOrder
}

// Recipe adds the play for the tasks in YAML of a Go recipe. Dir stands for the playbook's.
func (r *Run) Recipe(dir string) (*Play, error) {
	p, err := r.Play(r.Loader.Bare(dir))
	if err == nil {
		p.recipe = &recipe{roles: map[[2]string]*project.Role{}, hosts: map[int][]string{}, loading: map[string]bool{}}
	}
	return p, err
}

// Read parses a task or a handler of the role whose directory is the node's base. Late says that hosts
// are already running, so it is not part of the run's digest.
func (p *Play) Read(n value.Node, roleName string, handler, late bool) (*Written, error) {
	dir := n.Place.Base
	key := [2]string{dir, roleName}
	role := p.recipe.roles[key]
	if role == nil {
		role = &project.Role{Name: roleName, Dir: dir, Recipe: true}
		p.recipe.roles[key] = role
		p.run.bridge.Add(dir, false)
	}
	read, err := p.run.Loader.Written(n, project.Origin{Play: p.tree, Role: role, File: n.Place.File, Handlers: handler})
	if err != nil {
		return nil, err
	}
	err = p.run.refuseWrittenVarsPlugins(dir, read.Tasks)
	if err != nil {
		return nil, err
	}
	t := read.Tasks[0]
	w := &Written{Node: n, Task: t, Role: role, Title: titleOfWritten(t, n), sum: inputs.Fingerprint(n), handlers: read.Handlers, public: read.Public}
	switch {
	case !handler:
	case t.Block != nil:
		return nil, t.Place.Errorf("a handler cannot be a block or an import; declare each of its tasks, or use include_tasks")
	case t.Name == "" && len(t.Listen) == 0:
		return nil, t.Place.Errorf("a handler needs a name, or a topic to listen to")
	case t.Name == "":
		w.Title = handlerName(t) + instanceMark + w.sum[:6]
	}
	p.inspect(w)
	if tree := w.Tree(p.tree.Dir, handler); !late {
		p.tree.Tasks = append(p.tree.Tasks, tree.Tasks...)
		p.tree.Handlers = append(p.tree.Handlers, tree.Handlers...)
	}
	return w, nil
}

func titleOfWritten(t *project.Task, n value.Node) string {
	for _, e := range n.Pairs {
		if name := project.ShortName(e.Key); t.Name == "" && t.Block != nil && (name == "block" || strings.HasPrefix(name, "import_")) {
			return name
		}
	}
	return cmp.Or(t.Name, t.Action, "block")
}

// Tree returns a play of only this task or handler.
func (w *Written) Tree(dir string, handler bool) *project.Play {
	inRole := func(tasks ...*project.Task) []*project.Task {
		return []*project.Task{{Role: w.Role, Block: &project.Block{Tasks: tasks}}}
	}
	if handler {
		return &project.Play{Dir: dir, Handlers: inRole(w.Task)}
	}
	return &project.Play{Dir: dir, Tasks: inRole(w.Task), Handlers: inRole(w.handlers...)}
}

// inspect records what is known about a task before the run.
func (p *Play) inspect(w *Written) {
	sc := p.scope()
	templated := false
	sc.single = &Single{Written: w}
	sc.roles = []*project.Role{w.Role}
	w.loads = len(w.public) > 0
	p.forEachWithin(w.Task, sc, func(found foundTask) {
		t := found.task
		k := &found.scope.keywords
		w.includes = w.includes || p.includes(t)
		w.loads = w.loads || found.opaque || t.Module == "include_vars" || t.Module == "include_role"
		w.notifies = w.notifies || found.opaque || len(k.Notify) > 0
		w.stopsOthers = w.stopsOthers || found.opaque || k.AnyErrorsFatal != nil
		w.refusal = cmp.Or(w.refusal, refusalInRecipe(t, found.scope))
		if k.RunOnce != nil && !keyword.IsFalse([]value.Node{*k.RunOnce}) {
			w.once = cmp.Or(w.once, k.RunOnce.Place.Errorf("run_once cannot be used in a function of After, since hosts cannot tell which of them get there"))
		}
		if t.Block != nil || len(found.scope.followedIncludes) > 0 { // an include decides for its tasks
			return
		}
		tags, known := project.TagNames(k.Tags, nil)
		templated = templated || !known
		if !slices.ContainsFunc(w.tags, func(other []string) bool { return slices.Equal(other, tags) }) {
			w.tags = append(w.tags, tags)
		}
	})
	w.roleMarkers = sync.OnceValue(func() program.RoleMarkers {
		var all []foundTask
		collect := func(found foundTask) { all = append(all, found) }
		p.forEachWithin(w.Task, sc, collect)
		for _, t := range w.handlers {
			p.forEachWithin(t, sc.forHandler(), collect)
		}
		return p.roleMarkers(all)
	})
	if templated {
		w.tags = nil
		w.includes = true
	}
}

// refusalInRecipe returns why a task cannot mean in a Go recipe what it does in a playbook, or nil.
func refusalInRecipe(t *project.Task, sc *scope) error {
	if t.Module != "meta" {
		return nil
	}
	switch action := metaAction(t); {
	case action == "end_role" && len(sc.roles) > 1:
	case strings.HasPrefix(action, "end_"):
		return t.Place.Errorf("meta: %s cannot end the tasks of a Go recipe; return from the role instead, or call it from a playbook", action)
	case action == "clear_host_errors" || action == "refresh_inventory":
		return t.Place.Errorf("meta: %s has no effect on the stages of a Go recipe; call the role from a playbook", action)
	}
	return nil
}

// fingerprints yields the name that each task has among the inputs of a plan, and its sum.
func (r *recipe) fingerprints(yield func(name, sum string) bool) {
	for _, s := range r.singles {
		if !yield("the task "+s.Title, s.fingerprint()) {
			return
		}
	}
}

// nodes returns the tasks, and the variables that may have templates.
func (r *recipe) nodes() (all []value.Node) {
	for i := 0; r != nil && i < len(r.singles); i++ {
		s := r.singles[i]
		all = append(all, s.Node, s.Vars.Defaults, s.Vars.Vars, s.Vars.Included)
	}
	return all
}
