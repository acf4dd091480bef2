// Package plugins finds the files of Ansible's plugins: in a project, in collections and in
// ansible-core. It runs no Python, so it can tell before a run what is certainly missing,
// but only ansible-core knows what a name really stands for.
package plugins

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/config/ansiblecore"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Kind is a type of plugin, by the name of its directory in a collection.
type Kind string

// The kinds that hrun can run.
const (
	Module Kind = "modules"
	Action Kind = "action"
	Filter Kind = "filter"
	Test   Kind = "test"
	Lookup Kind = "lookup"
)

// The kinds that take effect although no task names them; see discovery.go.
const (
	Become     Kind = "become"
	Cache      Kind = "cache"
	Callback   Kind = "callback"
	Connection Kind = "connection"
	Inventory  Kind = "inventory"
	Shell      Kind = "shell"
	Strategy   Kind = "strategy"
)

// Kinds returns the kinds that hrun can run.
func Kinds() []Kind { return []Kind{Module, Action, Filter, Test, Lookup} }

// Dir returns the name of the kind's directory in a role or beside a playbook, which is also
// that of its setting in ansible.cfg.
func (k Kind) Dir() string {
	if k == Module {
		return "library"
	}
	return string(k) + "_plugins"
}

// Index knows where the plugins of a run are. It is safe for concurrent use.
type Index struct {
	// Core returns the installed ansible-core, or [ansiblecore.ErrMissing].
	Core func() (*ansiblecore.Installation, error)

	configured      map[string][]string
	collectionsPath []string

	mu        sync.RWMutex
	owners    []string // the directories of playbooks and roles, in the order of loading
	playbooks []string
	own       map[Kind]map[string]string // see [Index.Own]; nil after [Index.Add]
	texts     sync.Map                   // of files, by path
	homes     sync.Map                   // of collections, by name
	groups    sync.Map                   // see [Index.Group]
}

// New returns an index without playbooks or roles. Configured has the search paths of
// ansible.cfg by [Kind.Dir]. Those that are empty have Ansible's defaults.
func New(ctx context.Context, configured map[string][]string, collectionsPath []string) *Index {
	return &Index{
		configured: configured, collectionsPath: collectionsPath,
		Core: sync.OnceValues(func() (*ansiblecore.Installation, error) {
			return ansiblecore.Find(context.WithoutCancel(ctx), os.Getenv("PATH"))
		}),
	}
}

// Add adds the directory of a playbook or a role. As in Ansible, its plugins then serve the
// rest of the run.
func (x *Index) Add(dir string, playbook bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	dir = paths.Abs(dir)
	if playbook && !slices.Contains(x.playbooks, dir) {
		x.playbooks = append(x.playbooks, dir)
	}
	if !slices.Contains(x.owners, dir) {
		x.owners = append(x.owners, dir)
	}
	x.own = nil // a role that is loaded again may have changed
	x.homes.Clear()
	x.texts.Clear()
}

// Owners returns the directories that were added, and those of playbooks among them.
func (x *Index) Owners() (all, playbooks []string) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return slices.Clip(x.owners), slices.Clip(x.playbooks)
}

// SearchPath returns the configured directories of a kind.
func (x *Index) SearchPath(k Kind) []string {
	if dirs := x.configured[k.Dir()]; len(dirs) > 0 {
		return dirs
	}
	if k == Shell { // Ansible has no such path
		return nil
	}
	return ansiblecfg.SharedDirs("plugins", string(k))
}

// CollectionsPath returns the configured directories of collections.
func (x *Index) CollectionsPath() []string {
	if len(x.collectionsPath) > 0 {
		return x.collectionsPath
	}
	return ansiblecfg.SharedDirs("collections")
}

// Own returns the file of a plugin that is in no collection, and so wins over a builtin one of
// that name, or "". A file of filters or tests only seems to define the name.
func (x *Index) Own(k Kind, name string) string {
	return x.ownFiles(k)[strings.TrimPrefix(name, "ansible.legacy.")]
}

// ownFiles returns the plugins that are in no collection, by name. Callers must not modify it.
func (x *Index) ownFiles(k Kind) map[string]string {
	x.mu.RLock()
	found := x.own[k]
	x.mu.RUnlock()
	if found == nil {
		found = x.scanOnce(k)
	}
	return found
}

func (x *Index) scanOnce(k Kind) map[string]string {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.own[k] == nil {
		if x.own == nil {
			x.own = map[Kind]map[string]string{}
		}
		x.own[k] = x.scan(k)
	}
	return x.own[k]
}

// anyName is the key of a file that may compute the names of its filters or tests.
const anyName = "*"

func (x *Index) scan(k Kind) map[string]string {
	var dirs []string
	for _, owner := range x.owners {
		dirs = append(dirs, filepath.Join(owner, k.Dir()))
	}
	for _, dir := range x.SearchPath(k) {
		below, _ := filepath.Glob(filepath.Join(dir, "*"))
		deeper, _ := filepath.Glob(filepath.Join(dir, "*", "*"))
		dirs = append(dirs, slices.Concat([]string{dir}, below, deeper)...)
	}
	found := map[string]string{}
	for _, dir := range dirs {
		for _, file := range files(k, dir) {
			names := []string{stem(file)}
			if k == Filter || k == Test {
				names = append(definedNames(x.text(file)), anyName)
			}
			for _, name := range names {
				found[name] = cmp.Or(found[name], file)
			}
		}
	}
	return found
}

// files returns the plugins in a directory, those in Python first.
func files(k Kind, dir string) (all []string) {
	entries, _ := os.ReadDir(dir) // most do not exist
	var others []string
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		switch ext := filepath.Ext(path); {
		case e.IsDir() || e.Name() == "__init__.py" || strings.HasSuffix(path, "~"):
		case ext == ".py":
			all = append(all, path)
		case k == Module && !slices.Contains(strings.Fields(".pyc .pyo .swp .bak .rpm .md .txt .rst .yml .yaml .ini .ps1 .orig"), ext):
			others = append(others, path)
		}
	}
	return append(all, others...)
}

func stem(file string) string { return strings.TrimSuffix(filepath.Base(file), filepath.Ext(file)) }

var (
	quotedKey = lazyregexp.New(`["'](\w+)["']\s*[:\]]`)
	namedKey  = lazyregexp.New(`\b(\w+)\s*=`)
	table     = lazyregexp.New(`def (filters|tests)\b`)
)

// definedNames returns the names that look like keys of a file's filters or tests.
func definedNames(source string) (names []string) {
	found := quotedKey().FindAllStringSubmatch(source, -1)
	if at := table().FindStringIndex(source); at != nil {
		found = append(found, namedKey().FindAllStringSubmatch(source[at[1]:], -1)...)
	}
	for _, match := range found {
		names = append(names, match[1])
	}
	return names
}

// text returns a file, or "" if it cannot be read.
func (x *Index) text(path string) string {
	if text, ok := x.texts.Load(path); ok {
		return text.(string)
	}
	content, _ := os.ReadFile(path)
	x.texts.Store(path, string(content))
	return string(content)
}
