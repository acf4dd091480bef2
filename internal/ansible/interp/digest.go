package interp

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/internal/paths"
	"github.com/hrun-dev/hrun/internal/roster"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// Digest identifies the inventory, the settings and the files of all plays of the run, wherever
// they are checked out. A playbook may lie in a large directory, so only the conventional
// subdirectories count, and the files that tasks name.
//
// A worker that takes over needs the same digest, so a file that a lookup names is left out if
// the run may write it.
func (p *Play) Digest() (string, error) {
	files, err := p.run.files()
	return files.digest, err
}

// projectFiles is what the files of a run come to.
type projectFiles struct {
	digest   string
	hostVars bool // one of them may read that variable
}

// contentDirs returns the subdirectories that count, both in a role and beside a playbook.
func contentDirs() []string {
	return []string{
		"tasks", "handlers", "defaults", "vars", "meta", "files", "templates", "library", "module_utils",
		"action_plugins", "filter_plugins", "test_plugins", "lookup_plugins",
	}
}

// isClutter reports whether tools leave a file or a directory of that name in a checkout.
func isClutter(name string) bool {
	return slices.Contains([]string{".git", ".hg", ".svn", ".hrun", ".ansible", ".cache", ".DS_Store", ".galaxy_install_info", "__pycache__"}, name) ||
		slices.Contains([]string{".retry", ".pyc", ".swp"}, filepath.Ext(name)) || strings.HasSuffix(name, "~")
}

// scan hashes the files of a run.
type scan struct {
	run      *Run
	top      string            // the first playbook's directory
	sums     map[string]string // by absolute path
	entries  map[string]bool   // each a name that is the same on all machines, and a sum
	visited  map[[2]string]bool
	open     []string // the directories that it is in, without links
	hostVars bool
	err      error

	files  map[string][]string // by absolute path: its entries, until it is known that they count
	lookup string              // the plugin whose file is being added
	read   map[string]string   // by absolute path: the plugin that reads it
	writes bool                // a task may write on the control node
}

func (r *Run) scanFiles() (projectFiles, error) {
	s := &scan{run: r, top: paths.Abs(r.plays[0].tree.Dir), sums: map[string]string{}, entries: map[string]bool{}, visited: map[[2]string]bool{}}
	s.files, s.read = map[string][]string{}, map[string]string{}
	r.mu.Lock()
	sources := slices.Collect(maps.Keys(r.sources))
	r.mu.Unlock()
	loader := r.quietLoader(func(path string) { sources = append(sources, path) })
	for _, p := range r.plays {
		s.play(p, loader)
	}
	for _, path := range sources {
		s.add(portable(path, s.top, nil), path)
		delete(s.read, paths.Abs(path))
	}
	for i, source := range roster.Unwrap(r.options.Inventory.Roster(r.options.Localhost)).Sources() {
		if dir := paths.FirstDir([]string{source}); dir != "" {
			s.below(fmt.Sprint("inventory ", i), dir, "group_vars", "host_vars")
		}
	}
	s.inventory()
	s.settings()
	for setting, dirs := range r.options.Settings.PluginPaths {
		for _, dir := range dirs {
			s.add(setting, dir)
		}
	}
	if inline := r.caller().Play; inline != nil {
		s.node(*inline)
	}
	for path, entries := range s.files {
		if !s.mayChange(path) {
			for _, entry := range entries {
				s.entries[entry] = true
			}
		}
	}
	sum := sha256.Sum256([]byte(strings.Join(slices.Sorted(maps.Keys(s.entries)), "\n")))
	return projectFiles{digest: fmt.Sprintf("%x", sum), hostVars: s.hostVars}, s.err
}

// mayChange reports whether a lookup reads a file that the run may write. The password lookup
// writes its own file, but only in a run with one queue; several have to agree on it.
func (s *scan) mayChange(path string) bool {
	if s.read[path] == "password" {
		return !s.run.several
	}
	return s.read[path] != "" && s.writes
}

// mayWriteLocally reports whether a task may write on the control node, although its host is
// another machine.
func (p *Play) mayWriteLocally(v foundTask) bool {
	if t := v.task; v.opaque || t.Module == "fetch" || t.Module == "synchronize" {
		return true
	} else if t.Block != nil || !p.connects(t) {
		return false
	}
	to, how := v.scope.keywords.DelegateTo, v.scope.keywords.Connection
	return to != nil && (to.HasTemplate() || p.run.isLocal(to.Text)) || how != nil && (how.HasTemplate() || project.ShortName(how.Text) == "local")
}

func (r *Run) isLocal(host string) bool { return r.vars.Host(host).Connection.Kind == inventory.Local }

// portable names a file without the place of the checkout. The role may be nil.
func portable(path, playDir string, role *project.Role) string {
	path = paths.Abs(path)
	if role != nil {
		if rest, ok := strings.CutPrefix(path, roleDir(role)+"/"); ok {
			return filepath.Base(role.Name) + ":" + rest
		}
	}
	if rest, ok := strings.CutPrefix(path, paths.Abs(playDir)+"/"); ok {
		return rest
	}
	return filepath.Base(path)
}

// inventory adds the groups, and the hosts' variables except those for logging in, which each
// worker may set for itself.
func (s *scan) inventory() {
	o := s.run.options
	all, login := roster.Unwrap(o.Inventory.Roster(o.Localhost)), map[string]bool{}
	for _, name := range all.Settings() {
		for _, alias := range all.Aliases(name) {
			login[alias] = true
		}
	}
	for _, group := range all.Groups() {
		members, _ := all.Members(fmt.Sprint(group))
		s.entries[fmt.Sprintf("group %q %q", group, members)] = true
	}
	type collection struct {
		items *value.Node
		pairs *value.Entry
		size  int
	}
	sums := map[collection]string{} // many hosts share those of a group, which may be large
	for _, h := range o.Inventory.Hosts() {
		sum := sha256.New()
		for _, name := range slices.Sorted(maps.Keys(h.Vars)) {
			if login[name] {
				continue
			}
			n, _ := all.Variable(&h, name)
			key := collection{size: len(n.Items) + len(n.Pairs)}
			if len(n.Items) > 0 {
				key.items = &n.Items[0]
			} else if len(n.Pairs) > 0 {
				key.pairs = &n.Pairs[0]
			}
			if key.size == 0 || sums[key] == "" {
				sums[key] = fingerprint(n)
			}
			_, _ = fmt.Fprintf(sum, "%q %s", name, sums[key]) // never fails
		}
		s.entries[fmt.Sprintf("host %q %x", h.Name, sum.Sum(nil))] = true
	}
}

// settings adds those of ansible.cfg that change what a playbook means.
func (s *scan) settings() {
	o := s.run.options
	_, config := roster.Unwrap(o.Inventory.Roster(o.Localhost)).Config()
	set, private := o.Settings, "unset"
	if set.PrivateRoleVars != nil {
		private = fmt.Sprint(*set.PrivateRoleVars)
	}
	flags := []bool{config.Merge, config.Native, o.LegacyValues, o.ForceHandlers, set.NoInjectedFacts, set.SmartGathering, set.MissingHandlersWarn}
	keywords := fingerprint(value.Node{Kind: value.Mapping, Pairs: set.Keywords})
	s.entries[fmt.Sprintf("settings %t %s %q %q %s", flags, private, set.Managed, set.FactModules, keywords)] = true
}

func (s *scan) play(p *Play, loader *project.Loader) {
	label, dir := fmt.Sprint("play ", p.number), p.tree.Dir
	if p.tree.Hosts != nil { // the directory of a Go recipe has other things
		s.below(label, dir, append(contentDirs(), "group_vars", "host_vars", "collections")...)
	}
	for _, n := range p.params {
		s.node(n)
	}
	for _, n := range p.tree.VarsFiles {
		s.named(p, p.scope(), "vars", n)
	}
	s.lookups(p, p.scope(), extendBy(nil, p.tree.Vars)...)
	s.writes = s.writes || slices.ContainsFunc(slices.Concat(p.hosts, p.assigned), s.run.isLocal)
	p.forEachTask(loader, func(v foundTask) {
		t := v.task
		s.writes = s.writes || p.mayWriteLocally(v)
		s.lookups(p, v.scope, extendBy(t.Args, t.Vars)...)
		if t.Loop != nil {
			s.lookups(p, v.scope, t.Loop.Items)
		}
		if t.Role != nil {
			s.lookups(p, v.scope, extendBy(extendBy(nil, t.Role.Defaults), t.Role.Vars)...)
			s.below("role "+filepath.Base(t.Role.Name), t.Role.Dir, contentDirs()...)
		}
		if v.opaque { // it may lead to any role
			s.hostVars = s.hostVars || t.Module == "include_role"
			s.roles(label, filepath.Join(dir, "roles"))
		}
		if t.Block == nil {
			s.task(p, t, v.scope)
		}
	})
}

func (s *scan) roles(label, dir string) {
	if !s.first(label, dir) {
		return
	}
	entries, _ := os.ReadDir(dir) // most playbooks have none
	for _, e := range entries {
		if !isClutter(e.Name()) {
			s.below("role "+e.Name(), filepath.Join(dir, e.Name()), contentDirs()...)
		}
	}
}

// task adds the files that a task names, and its module if that is not hrun's.
func (s *scan) task(p *Play, t *project.Task, sc *scope) {
	kind, keys := "files", []string{"src"}
	switch t.Module {
	case "copy", "unarchive", "assemble":
	case "template":
		kind = "templates"
	case "script":
		keys = []string{"cmd", project.FreeForm}
	case "include_vars":
		kind, keys = "vars", []string{"file", "dir", project.FreeForm}
	case "include_tasks":
		kind, keys = "tasks", []string{"file", project.FreeForm}
	default:
		if _, native := s.run.modules[t.Module]; !native {
			if file, _ := s.run.bridge.Custom(t.Action, t.Collections); file != "" {
				s.add("module "+t.Action, file)
			}
		}
		return
	}
	for _, args := range t.Args {
		if there, ok := args.Get("remote_src"); ok && !isFalse([]value.Node{there}) {
			return
		}
	}
	for _, args := range t.Args {
		for _, key := range keys {
			n, ok := args.Get(key)
			if t.Module == "script" {
				n.Text = firstWord().FindString(n.Text)
			}
			if ok {
				s.named(p, sc, kind, n)
			}
		}
	}
}

var (
	firstWord  = lazyregexp.New(`(\{\{.*?\}\}|\S)+`)
	projectDir = lazyregexp.New(`^\{\{\s*(playbook_dir|role_path)\s*\}\}/`)
	expression = lazyregexp.New(`\{\{.*?\}\}`)
	fileLookup = lazyregexp.New(`\b(?:lookup|query|q)\(\s*['"](?:ansible\.builtin\.)?(file|template|password)['"]\s*,\s*['"]([^'"]+)['"]\s*[,)]`)
)

// lookups adds the files that lookups in the nodes name with a constant.
func (s *scan) lookups(p *Play, sc *scope, nodes ...value.Node) {
	for _, n := range nodes {
		for _, match := range fileLookup().FindAllStringSubmatch(n.Text, -1) {
			kind, name := "files", match[2]
			switch match[1] {
			case "template":
				kind = "templates"
			case "password": // its options follow
				name = firstWord().FindString(name)
			}
			s.lookup = match[1]
			s.named(p, sc, kind, value.Node{Text: name})
			s.lookup = ""
		}
		s.lookups(p, sc, n.Items...)
		for _, e := range n.Pairs {
			s.lookups(p, sc, e.Value)
		}
	}
}

// named adds the files that a relative name, or a list of names, may stand for. An expression in
// it matches anything, unless it could be a whole path.
func (s *scan) named(p *Play, sc *scope, kind string, n value.Node) {
	for _, item := range n.Items {
		s.named(p, sc, kind, item)
	}
	name := projectDir().ReplaceAllString(strings.TrimSpace(n.Text), "")
	pattern := expression().ReplaceAllString(name, "*")
	if first, _, _ := strings.Cut(pattern, "/"); strings.Trim(first, "*~") == "" {
		return
	}
	for _, dir := range (&walker{Play: p}).layers(sc, nil).Search {
		for _, dir := range []string{filepath.Join(dir, kind), dir} {
			if pattern != name {
				s.matches(dir, pattern)
			} else if path := paths.FirstExisting([]string{filepath.Join(dir, name)}); path != "" {
				s.add("named/"+name, path)
				return
			}
		}
	}
}

// matches adds the files that match a pattern, but no directories, which may be large.
func (s *scan) matches(dir, pattern string) {
	if !s.first(pattern, dir) {
		return
	}
	found, _ := filepath.Glob(filepath.Join(dir, pattern)) // a bad pattern finds nothing
	for _, path := range found {
		if info, err := os.Stat(path); err == nil && !info.IsDir() && !isClutter(info.Name()) {
			relative, _ := filepath.Rel(dir, path)
			s.add("named/"+relative, path)
		}
	}
}

func (s *scan) below(label, dir string, names ...string) {
	for _, name := range names {
		s.add(label+"/"+name, filepath.Join(dir, name))
	}
}

// first reports whether the scan has yet to see a path under a label.
func (s *scan) first(label, path string) bool {
	seen := s.visited[[2]string{label, path}]
	s.visited[[2]string{label, path}] = true
	return !seen
}

// add adds a file or all files in a directory, if that exists. It follows links.
func (s *scan) add(label, path string) {
	if path = paths.Abs(path); s.lookup != "" && s.read[path] != "password" {
		s.read[path] = s.lookup
	}
	if !s.first(label, path) {
		return
	}
	switch info, err := os.Stat(path); {
	case errors.Is(err, fs.ErrPermission):
		s.err = errors.Join(s.err, err)
	case err != nil:
	case info.Mode().IsRegular():
		if s.sums[path] == "" {
			s.sums[path], err = s.sum(path, info.Size())
			s.err = errors.Join(s.err, err)
		}
		s.files[path] = append(s.files[path], fmt.Sprintf("%q %s", label, s.sums[path]))
	case info.IsDir() && !slices.Contains(s.open, paths.Real(path)):
		entries, err := os.ReadDir(path)
		s.open, s.err = append(s.open, paths.Real(path)), errors.Join(s.err, err)
		for _, e := range entries {
			if !isClutter(e.Name()) {
				s.add(label+"/"+e.Name(), filepath.Join(path, e.Name()))
			}
		}
		s.open = s.open[:len(s.open)-1]
	}
}

// sum hashes a file, and searches it unless it is too large for a playbook or a template.
func (s *scan) sum(path string, size int64) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	sum, content := sha256.New(), &bytes.Buffer{}
	to := io.Writer(sum)
	if !s.hostVars && size <= project.MaxFileSize {
		to = io.MultiWriter(sum, content)
	}
	_, err = io.Copy(to, f)
	text := content.Bytes()
	if bytes.HasPrefix(text, []byte(value.VaultHeader)) {
		text, _, _ = s.run.vars.Read(path) // no host reads what cannot be decrypted
	}
	s.hostVars = s.hostVars || bytes.Contains(text, []byte(vars.HostVars))
	return fmt.Sprintf("%x", sum.Sum(nil)), err
}

// node adds a part of the playbook that has no file.
func (s *scan) node(n value.Node) {
	s.entries[fingerprint(n)] = true
	s.hostVars = s.hostVars || namesHostVars(n)
}

// fingerprint hashes a node without its place.
func fingerprint(n value.Node) string {
	sum := sha256.New()
	n.At(value.Place{}).Fingerprint(sum)
	return fmt.Sprintf("%x", sum.Sum(nil))
}

func namesHostVars(n value.Node) bool {
	return strings.Contains(n.Text, vars.HostVars) || slices.ContainsFunc(n.Items, namesHostVars) ||
		slices.ContainsFunc(n.Pairs, func(e value.Entry) bool { return namesHostVars(e.Value) })
}
