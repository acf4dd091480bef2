package inventory

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/config/ansiblecore"
	"github.com/hrun-dev/hrun/internal/config/ansiblecore/python"
	"github.com/hrun-dev/hrun/internal/config/varsplugins"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/fileowner"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/value"
)

// varsPlugins are those of an inventory. Most have none, and then start no Python.
type varsPlugins struct {
	from   Sources
	python *pythonOwner

	found     []varsplugins.Plugin // the ignored ones too
	owners    []string             // the directories of the playbooks and roles that were searched
	dirs      []string             // their directories with plugins
	playbooks []string             // the strongest first
	asked     []string             // the directories of inventories and playbooks, the weakest first

	session *varsplugins.Session // nil if no plugin runs

	derived sync.Map // the results of [varsPlugins.with], so that each build of a play has the same values
	files   sync.Map // see [ranking.filesOf]
}

// pythonOwner stops the Python of an inventory when nothing refers to that any more.
type pythonOwner struct{ process *python.Process }

func newPythonOwner(env *environment) *pythonOwner {
	config := env.from.Config
	settings := config.defaults.Playbook
	ctx := context.WithoutCancel(env.Context())
	process := &python.Process{
		Settings: python.Settings{Config: config.File, CollectionsPath: settings.CollectionsPath, SearchPaths: settings.SearchPaths()},
		Warn:     env.from.Warn,
		Core:     sync.OnceValues(func() (*ansiblecore.Installation, error) { return ansiblecore.Find(ctx, os.Getenv("PATH")) }),
	}
	owner := &pythonOwner{process}
	runtime.AddCleanup(owner, func(p *python.Process) { go p.Stop() }, process)
	return owner
}

func (p *varsPlugins) settings() *ansiblecfg.Playbook { return &p.from.Config.defaults.Playbook }

// findVarsPlugins returns those that are configured, or beside the playbooks. Bases are the directories of
// the inventories, the weakest first. Earlier are the plugins of an inventory that is read again, or nil.
func findVarsPlugins(env *environment, bases []string, earlier *varsPlugins) *varsPlugins {
	p := &varsPlugins{from: env.from}
	p.found = varsplugins.Configured(p.settings())
	p.asked = slices.Clone(bases)
	playbooks := slices.Clone(env.from.PlayDirs)
	slices.Reverse(playbooks)
	owners := playbooks
	if earlier == nil {
		p.python = newPythonOwner(env)
	} else {
		p.python = earlier.python
		owners = earlier.owners
		playbooks = earlier.playbooks
	}
	p.search(owners, playbooks)
	p.start(0)
	return p
}

// search adds the plugins of playbooks and roles, in the order in which Ansible loads those.
func (p *varsPlugins) search(owners, playbooks []string) {
	for _, owner := range owners {
		owner = paths.Abs(owner)
		if slices.Contains(p.owners, owner) {
			continue
		}
		p.owners = append(p.owners, owner)
		dir := filepath.Join(owner, varsplugins.Dir)
		found := varsplugins.In(dir, p.settings())
		switch {
		case len(found) == 0:
		case fileowner.WorldWritable(owner):
			p.from.warn(warning.FilePermissions, value.Place{File: varsplugins.Shown(dir)}, fileowner.IgnoredInPublic)
		default:
			p.dirs = append(p.dirs, dir)
			p.add(found)
		}
	}
	for _, dir := range slices.Backward(playbooks) {
		if !slices.Contains(p.playbooks, paths.Abs(dir)) && !fileowner.WorldWritable(dir) {
			p.playbooks = slices.Insert(p.playbooks, 0, paths.Abs(dir))
			p.asked = append(p.asked, dir)
		}
	}
}

// add adds plugins, each in place of an entry that has only its name.
func (p *varsPlugins) add(found []varsplugins.Plugin) {
	for _, plugin := range found {
		p.found = slices.DeleteFunc(p.found, func(other varsplugins.Plugin) bool { return other == varsplugins.Plugin{Name: plugin.Name} })
		p.found = append(p.found, plugin)
	}
}

// start prepares the session, if any plugin runs. It warns of the ignored ones, but for the first few.
func (p *varsPlugins) start(warned int) {
	runs := false
	for i, plugin := range p.found {
		ignored := plugin.IsIgnored(p.settings())
		runs = runs || !ignored
		if ignored && i >= warned {
			p.from.warn(warning.IgnoredPlugin, value.Place{}, "%s has no effect, because ignore_settings lists it", plugin)
		}
	}
	if !runs {
		return
	}
	limit := input.Patience
	if set := p.from.Config.defaults.InventoryTimeout; set != nil {
		limit = *set
	}
	from := p.from
	p.session = varsplugins.New(varsplugins.Options{
		Python: p.python.process, Settings: p.settings(), Plugins: p.found, Dirs: p.dirs, Playbooks: p.playbooks, Limit: limit,
		Need: varsplugins.NeedOf(from.Context),
		Warn: func(text string) { from.warn(warning.VarsPlugin, value.Place{}, "%s", text) },
	})
}

// with returns the plugins after more playbooks and roles have been loaded, or p if those make no difference.
func (p *varsPlugins) with(owners, playbooks []string) *varsPlugins {
	key := fmt.Sprintf("%q %q", owners, playbooks)
	known, ok := p.derived.Load(key)
	if ok {
		return known.(*varsPlugins)
	}
	more := &varsPlugins{
		from: p.from, python: p.python, found: slices.Clone(p.found), owners: slices.Clone(p.owners),
		dirs: slices.Clone(p.dirs), playbooks: slices.Clone(p.playbooks), asked: slices.Clone(p.asked),
	}
	more.search(owners, playbooks)
	more.start(len(p.found))
	differs := !slices.Equal(more.running(), p.running()) || len(more.asked) > len(p.asked)
	if more.session == nil || !differs {
		more = p
	}
	known, _ = p.derived.LoadOrStore(key, more)
	return known.(*varsPlugins)
}

// running returns the plugins that are not ignored.
func (p *varsPlugins) running() []varsplugins.Plugin {
	return slices.DeleteFunc(slices.Clone(p.found), func(plugin varsplugins.Plugin) bool { return plugin.IsIgnored(p.settings()) })
}
