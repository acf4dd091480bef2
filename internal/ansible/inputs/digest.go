package inputs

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

	"github.com/hrun-dev/hrun/internal/ansible/checkout"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/internal/value"
)

// Summary is what the workers of a distributed run need to know about its inputs.
type Summary struct {
	// Digest identifies the inventory, the settings and the files of all plays, wherever they are
	// checked out. A playbook may lie in a large directory, so only the conventional subdirectories
	// count, and the files that tasks name.
	//
	// A worker that takes over needs the same digest, so a file that a lookup names is left out if
	// the run may write it.
	Digest string

	Paths    []string        // of the files that were found; absolute
	Dirs     map[string]bool // of those files
	HostVars bool            // one of them may read that variable
	Writes   bool            // a task may write on the control node
	Produces bool            // it is meant to, since its host is not the control node, or is localhost
}

// contentDirs returns the subdirectories that count, both in a role and beside a playbook.
func contentDirs() []string {
	return append([]string{"tasks", "handlers", "defaults", "vars", "meta", "files", "templates"}, PluginDirs()...)
}

// PluginDirs returns the subdirectories of a role or a playbook that have code.
func PluginDirs() []string {
	return []string{"library", "module_utils", "action_plugins", "filter_plugins", "test_plugins", "lookup_plugins"}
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

	// By absolute path:
	direct  map[string]bool // more than a lookup may read it
	sources map[string]bool // it is a playbook, or a role's or an include's YAML

	writes, produces bool // see [Summary]
}

// newScan returns an empty scan, which adds to the sums.
func (r *Run) newScan(sums map[string]string) *scan {
	return &scan{
		run: r, top: paths.Abs(r.Plays[0].Tree.Dir), sums: sums, entries: map[string]bool{}, visited: map[[2]string]bool{},
		files: map[string][]string{}, read: map[string]string{}, direct: map[string]bool{}, sources: map[string]bool{},
	}
}

// scan finds the files of the run.
func (r *Run) scan(sums map[string]string) *scan {
	s := r.newScan(sums)
	sources := slices.Clone(r.Sources)
	loader := r.NewLoader(func(path string) { sources = append(sources, path) })
	for _, p := range r.Plays {
		s.play(p, loader)
	}
	for _, path := range sources {
		s.add(PortableName(path, s.top, nil), path)
		delete(s.read, paths.Abs(path))
		s.sources[paths.Abs(path)] = true
	}
	for i, source := range r.roster().Sources() {
		if dir := paths.FirstDir([]string{source}); dir != "" {
			s.below(fmt.Sprint("inventory ", i), dir, "group_vars", "host_vars")
		}
	}
	for setting, dirs := range r.Settings.PluginPaths {
		for _, dir := range dirs {
			s.add(setting, dir)
		}
	}
	return s
}

// Summarize reads the files of the run. The error is about those that exist, but cannot be read.
func (r *Run) Summarize() (Summary, error) {
	s := r.scan(map[string]string{})
	s.inventory()
	s.settings()
	for _, p := range r.Plays {
		if p.FromGo == nil {
			continue
		}
		for _, sum := range p.FromGo {
			s.entries[sum] = true
		}
	}
	if inline := r.Build.Options.InlinePlay; inline != nil {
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
	dirs := map[string]bool{}
	for path := range s.files {
		dirs[filepath.Dir(path)] = true
	}
	return Summary{
		Digest: fmt.Sprintf("%x", sum), Paths: slices.Collect(maps.Keys(s.files)), Dirs: dirs,
		HostVars: s.hostVars, Writes: s.writes, Produces: s.produces,
	}, s.err
}

// PortableName names a file without the place of the checkout. The role may be nil.
func PortableName(path, playDir string, role *project.Role) string {
	path = paths.Abs(path)
	if role != nil {
		if rest, ok := strings.CutPrefix(path, paths.Abs(role.Dir)+"/"); ok {
			return role.StoredName() + ":" + rest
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
	r := s.run
	all := r.roster()
	login := map[string]bool{}
	for _, name := range all.Settings() {
		for _, alias := range all.Aliases(name) {
			login[alias] = true
		}
	}
	for _, group := range all.Groups() {
		members, _ := all.Members(fmt.Sprint(group))
		s.entries[fmt.Sprintf("group %s %s", stable.Quote(group), stable.Quote(members))] = true
	}
	type collection struct {
		items *value.Node
		pairs *value.Entry
		size  int
	}
	sums := map[collection]string{} // many hosts share those of a group, which may be large
	for _, h := range r.Inventory.Hosts() {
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
				sums[key] = Fingerprint(n)
			}
			_, _ = fmt.Fprintf(sum, "%s %s", stable.Quote(name), sums[key]) // never fails
		}
		s.entries[fmt.Sprintf("host %s %x", stable.Quote(h.Name), sum.Sum(nil))] = true
	}
}

// settings adds those of ansible.cfg that change what a playbook means.
func (s *scan) settings() {
	r := s.run
	_, config := r.roster().Config()
	set := r.Settings
	private := "unset"
	if set.PrivateRoleVars != nil {
		private = fmt.Sprint(*set.PrivateRoleVars)
	}
	flags := []bool{config.Merge, config.Native, r.LegacyValues, r.ForceHandlers, set.NoInjectedFacts, set.SmartGathering, set.MissingHandlersWarn}
	keywords := Fingerprint(value.Node{Kind: value.Mapping, Pairs: set.Keywords})
	s.entries[fmt.Sprintf("settings %t %s %s %s %s", flags, private, stable.Quote(set.Managed), stable.Quote(set.FactModules), keywords)] = true
	if set.AnsibleVersion != "" {
		s.entries["version "+set.AnsibleVersion] = true
	}
	if set.MaskPrinted {
		s.entries["mask printed"] = true
	}
	if r.CheckCommands {
		s.entries["check commands"] = true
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
	path = paths.Abs(path)
	if s.lookup != "" && s.read[path] != "password" {
		s.read[path] = s.lookup
	}
	s.direct[path] = s.direct[path] || s.lookup == ""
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
		s.files[path] = append(s.files[path], fmt.Sprintf("%s %s", stable.Quote(label), s.sums[path]))
	case info.IsDir() && !slices.Contains(s.open, paths.Real(path)):
		entries, err := os.ReadDir(path)
		s.open = append(s.open, paths.Real(path))
		s.err = errors.Join(s.err, err)
		for _, e := range entries {
			if !checkout.IsClutter(e.Name()) {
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
	sum := sha256.New()
	content := &bytes.Buffer{}
	to := io.Writer(sum)
	if !s.hostVars && size <= vars.MaxTemplate {
		to = io.MultiWriter(sum, content)
	}
	_, err = io.Copy(to, f)
	text := content.Bytes()
	if bytes.HasPrefix(text, []byte(value.VaultHeader)) {
		text, _, _ = s.run.Vars.Inspect(path) // no host reads what cannot be decrypted
	}
	s.hostVars = s.hostVars || bytes.Contains(text, []byte(vars.HostVars))
	return fmt.Sprintf("%x", sum.Sum(nil)), err
}

// node adds a part of the playbook that has no file.
func (s *scan) node(n value.Node) {
	s.entries[Fingerprint(n)] = true
	s.hostVars = s.hostVars || NamesHostVars(n)
}

// Fingerprint hashes a node without its place.
func Fingerprint(n value.Node) string {
	sum := sha256.New()
	n.At(value.Place{}).Fingerprint(sum)
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// NamesHostVars reports whether a text in a node mentions that variable.
func NamesHostVars(n value.Node) bool {
	return strings.Contains(n.Text, vars.HostVars) || slices.ContainsFunc(n.Items, NamesHostVars) ||
		slices.ContainsFunc(n.Pairs, func(e value.Entry) bool { return NamesHostVars(e.Value) })
}
