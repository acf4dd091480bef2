package interp

import (
	"errors"
	"io/fs"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
)

// A module reads its sources and renders its template before it asks its host anything, so a simulation
// can run that part. A failure there counts only if a real run would have it too. Otherwise the call goes
// on to its [StandIn].

// localFault returns why the call would fail on the control node, or nil.
func (c *call) localFault(m module.Module, given *jinja.Dict) error {
	if m.Run == nil {
		return nil
	}
	files := newLocalFiles(c)
	var err error
	mayReadOnDelegate := m.WritesLocally && c.scope.keywords.DelegateTo != nil // as synchronize does
	if c.ahead == nil && !mayReadOnDelegate {
		err = files.rehearse(m, given)
	}
	if err != nil && files.isCertain(err) && !c.mayGoOn(err) {
		return err
	}
	if m.WritesLocally && !files.sought && c.ahead == nil {
		c.unseen().Files = true
	}
	return nil
}

// mayGoOn reports whether the recipe provides for an error of the call, or a check would not count it.
func (c *call) mayGoOn(err error) bool {
	k := keyword.Evaluator{View: c.view}
	if k.Bool(c.scope.keywords.IgnoreErrors, false) || k.Err != nil || c.scope.rescues(err) || c.failureIsProvisional(err) {
		return true
	}
	err = c.judge(jinja.DictOf("changed", false, "failed", true, "msg", err.Error()), err)
	return err == nil || isUnknown(err)
}

// localFiles is a [module.Host] that has only the files of the control node.
type localFiles struct {
	module.Host // ends the module

	call *call
	view *vars.View

	sought      bool // the module has looked for a file
	readSample  bool // a template has read facts or results, of which a test gives only some keys
	readOutside bool // it has read the environment or the like, which differs in a test
}

func newLocalFiles(c *call) *localFiles {
	f := &localFiles{call: c}
	layers := c.layers(c.scope, c.locals)
	layers.NoVault = true
	layers.Volatile = func() { f.readOutside = true }
	f.view = c.run.vars.ViewOf(c.inRecipe.frame.host, c.state, layers)
	f.view.Observe(f.noteRead)
	return f
}

// rehearse runs the module up to its first task, and returns its error if it has looked for a file.
func (f *localFiles) rehearse(m module.Module, given *jinja.Dict) error {
	run := m.Run
	m.Run = func(c *module.Call) (module.Result, error) {
		f.Host = c.Host
		c.Host = f
		return run(c)
	}
	given = withLocals(&jinja.Dict{}, given)
	given.Delete("creates") // a new host lacks that path, so the module goes on
	err := mistakeIn(m, given)
	if !f.sought {
		return nil
	}
	return err
}

// maxRehearsed is the size in bytes above which a file is only looked for. Each host would hash it in each run.
const maxRehearsed = 1 << 20

func (f *localFiles) Find(kind, name string) (string, error) {
	f.sought = true
	path, err := f.view.FindTree(kind, name)
	if err != nil {
		return "", err
	}
	info, err := f.view.ControlNode().Stat(path)
	if err == nil && info.Mode().IsRegular() && info.Size() > maxRehearsed {
		return "", jinja.Unknown{Cause: "a large file"}
	}
	return path, nil
}

func (f *localFiles) Read(path string) ([]byte, bool, error) { return f.view.Read(path) }

func (f *localFiles) Render(path string, options map[string]any) (string, error) {
	return f.view.Render(path, options)
}

// Var has no settings, since those only say how a module works on its host.
func (*localFiles) Var(string) (any, bool, error) { return nil, false, nil }

func (f *localFiles) noteRead(a vars.Access) {
	c := f.call
	_, isSet := c.state.Set(a.Name)
	_, isOuterItem := c.scope.locals.Lookup(a.Name)
	if s := c.scope.single; s != nil {
		_, fromGo := s.Vars.Locals.Lookup(a.Name)
		isOuterItem = isOuterItem && !fromGo
	}
	isFact := strings.HasPrefix(a.Name, "ansible_") && a.Name != "ansible_managed"
	if isSet || isFact || isOuterItem || a.Name == "hostvars" || a.Name == "vars" {
		f.readSample = true
	}
}

// isCertain reports whether an error of the module does not come from what a simulation lacks.
func (f *localFiles) isCertain(err error) bool {
	c := f.call
	undefined, isUndefined := errors.AsType[jinja.Undefined](err)
	switch {
	case isUnknown(c.inRecipe.missingPluginAsUnknown(err)):
		return false
	case errors.Is(err, fs.ErrNotExist):
		return !c.unseen().Files
	case !isUndefined:
		return !f.readOutside
	case c.unseen().Variables || strings.HasPrefix(undefined.Variable(), "ansible_"):
		return false
	case undefined.Variable() != "":
		return true
	}
	if c.task.Loop != nil {
		_, _ = itemsOf(c.task, f.view) // only to see what the item is made of
	}
	return !f.readSample && !f.readOutside
}

func (w *walker) unseen() *program.Unseen { return program.BuildOf(w.ctx).Simulation.Unseen }

// noteUnseen accounts for a module that does not really run.
func (c *call) noteUnseen(action string) {
	if c.ahead != nil {
		return
	}
	to, err := c.connection()
	if err != nil || to.Host.Connection.Kind == inventory.Local {
		c.unseen().Files = true
	}
	if c.bridges(action) { // any module may return facts
		c.unseen().Variables = true
	}
}

// noteUnseenOfSkipped accounts for a call that only the simulation skips.
func (c *call) noteUnseenOfSkipped() {
	name := project.ShortName(c.task.Action)
	switch a := c.run.actions[name]; {
	case c.controlsFlow():
		*c.unseen() = program.Unseen{Files: true, Variables: true}
	case a.addsHosts:
		c.unseen().Variables = true
	case c.run.modules[name].WritesLocally:
		c.unseen().Files = true
	case a.run == nil:
		c.noteUnseen(c.task.Action)
	}
}
