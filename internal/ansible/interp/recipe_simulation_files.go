package interp

import (
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/jinja/syntax"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// A module reads its sources and renders its template before it asks its host anything, so a simulation
// can run that part. A failure there counts only if no deployment could prevent it, since a test lacks
// the variables, the environment and the other files of a real run. Otherwise the call goes on to its [StandIn].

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

	sought  bool // the module has looked for a file
	outside bool // one of the files is not the recipe's own
	varies  bool // another run may ask for other files
}

func newLocalFiles(c *call) *localFiles {
	f := &localFiles{call: c, varies: !keyword.IsConstant(c.scope.keywords.When)}
	layers := c.layers(c.scope, c.locals)
	layers.NoVault = true
	layers.Sought = func(path string) {
		if path != "/" && !isInAny(layers.Search, path) { // lookups ask for / to learn if they may read
			f.outside = true
		}
	}
	f.view = c.run.vars.ViewOf(c.inRecipe.frame.host, c.state, layers)
	f.view.Observe(f.noteRead)
	return f
}

// noteRead accounts for a variable, which a deployment may set or override.
func (f *localFiles) noteRead(a vars.Access) {
	if !slices.Contains([]string{"ansible_managed", "lookup", "query", "q"}, a.Name) {
		f.varies = true
	}
}

func isInAny(dirs []string, path string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return subpath.Within(filepath.Clean(path), paths.Abs(dir)) })
}

// rehearse runs the module up to its first task, and returns its error if it has looked for a file.
func (f *localFiles) rehearse(m module.Module, given *jinja.Dict) error {
	run := m.Run
	m.Run = func(c *module.Call) (module.Result, error) {
		f.Host = c.Host
		c.Host = f
		return run(c)
	}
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
	f.varies = f.varies || !f.call.hasLiteralSource(name)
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

// hasLiteralSource reports whether the task spells out a name as its local source.
func (c *call) hasLiteralSource(name string) (literal bool) {
	written := c.task.Args
	if c.single != nil {
		written = []value.Node{c.single.Unevaluated}
	}
	for _, args := range written {
		for _, e := range args.Pairs {
			switch e.Key {
			case "src":
				literal = e.Value.Text == name
			case "cmd", module.FreeForm:
				literal = strings.HasPrefix(e.Value.Text, name)
			case "remote_src":
				if jinja.IsTemplate(e.Value.Text) {
					return false
				}
			}
		}
	}
	return literal
}

func (f *localFiles) Read(path string) ([]byte, bool, error) { return f.view.Read(path) }

func (f *localFiles) Render(path string, options map[string]any) (string, error) {
	return f.view.Render(path, options)
}

// Var has no settings, since those only say how a module works on its host.
func (*localFiles) Var(string) (any, bool, error) { return nil, false, nil }

// isCertain reports whether every real run would have an error of the module.
func (f *localFiles) isCertain(err error) bool {
	c := f.call
	switch {
	case f.outside || isUnknown(c.inRecipe.missingPluginAsUnknown(err)):
		return false
	case errors.Is(err, fs.ErrNotExist):
		readEnvironment := f.view.Marks()&vars.Varies != 0
		return !f.varies && !readEnvironment && !c.unseen().Files
	}
	return errors.As(err, new(*syntax.Error)) || errors.As(err, new(jinja.NoPlugin))
}

func (w *walker) unseen() *program.Unseen { return program.BuildOf(w.ctx).Simulation.Unseen }

// noteUnseen accounts for a module that does not really run.
func (c *call) noteUnseen() {
	if c.ahead != nil {
		return
	}
	to, err := c.connection()
	if err != nil || to.Host.Connection.Kind == inventory.Local {
		c.unseen().Files = true
	}
}

// noteUnseenOfSkipped accounts for a call that only the simulation skips.
func (c *call) noteUnseenOfSkipped() {
	name := project.ShortName(c.task.Action)
	switch {
	case c.controlsFlow() || c.run.modules[name].WritesLocally:
		c.unseen().Files = true
	case c.run.actions[name].run == nil:
		c.noteUnseen()
	}
}
