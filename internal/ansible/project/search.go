package project

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/internal/value"
)

// collectionsDir is the directory that holds the namespaces of collections.
const collectionsDir = "ansible_collections"

func ansibleHome() string { return cmp.Or(os.Getenv("ANSIBLE_HOME"), "~/.ansible") }

func defaultRolesPath() []string {
	return []string{filepath.Join(ansibleHome(), "roles"), "/usr/share/ansible/roles", "/etc/ansible/roles"}
}

func defaultCollectionsPath() []string {
	return []string{filepath.Join(ansibleHome(), "collections"), "/usr/share/ansible/collections"}
}

// pythonDirs returns where pip and distributions put the collections of the package ansible.
func pythonDirs() (dirs []string) {
	for _, prefix := range []string{os.Getenv("VIRTUAL_ENV"), absolute("~/.local", ""), "/usr/local", "/usr"} {
		if prefix != "" {
			found, _ := filepath.Glob(filepath.Join(prefix, "lib", "python3*", "*-packages", collectionsDir)) // a bad pattern finds nothing
			dirs = append(dirs, found...)
		}
	}
	return dirs
}

// absolute expands ~, and resolves a relative name against a directory.
func absolute(name, dir string) string {
	if resolved, err := (value.Place{Base: dir}).Resolve(name); err == nil {
		name = resolved
	}
	return paths.Abs(name)
}

// candidates returns the different paths that a name has in the directories.
func candidates(name string, dirs ...string) (all []string) {
	for _, dir := range dirs {
		if path := absolute(name, absolute(dir, "")); !slices.Contains(all, path) {
			all = append(all, path)
		}
	}
	return all
}

// nearestFile suggests a similar name beside the first of the missing paths that has one.
func nearestFile(paths ...string) string {
	for _, path := range paths {
		entries, _ := os.ReadDir(filepath.Dir(path)) // without them there is no suggestion
		var stems []string
		for _, e := range entries {
			stems = append(stems, stem(e.Name()))
		}
		wanted := stem(filepath.Base(path))
		i := slices.Index(stems, wanted)
		if nearest := spelling.Nearest(wanted, stems); i < 0 && nearest != "" {
			i = slices.Index(stems, nearest)
		}
		if i >= 0 && entries[i].Name() != filepath.Base(path) {
			return spelling.Suggestion(entries[i].Name())
		}
	}
	return ""
}

func stem(name string) string { return strings.TrimSuffix(strings.TrimSuffix(name, ".yml"), ".yaml") }

// searched lists paths for an error.
func (ld *load) searched(paths []string) string {
	shown := make([]string, len(paths))
	for i, path := range paths {
		shown[i] = ld.Shown(path)
	}
	return strings.Join(shown, ", ")
}

// findTasks returns the path of a file of tasks that another file names, or "" after an error.
func (ld *load) findTasks(name string, at value.Place, from string, static bool, s scope) string {
	tried := taskPaths(name, from, static, s)
	path := ld.firstFile(tried)
	if path == "" {
		ld.notFound(at, "the file %s was not found%s; tried %s", name, nearestFile(tried...), ld.searched(tried))
	}
	return path
}

func taskPaths(name, from string, static bool, s scope) []string {
	beside := s.play.Dir
	if from != "" {
		beside = filepath.Dir(from)
	}
	if s.role == nil {
		return candidates(name, beside, s.play.Dir)
	}
	own := []string{filepath.Join(s.role.Dir, "tasks"), s.role.Dir}
	if s.handlers {
		own = append([]string{filepath.Join(s.role.Dir, "handlers")}, own...)
	}
	if static {
		own = append([]string{beside}, own...)
	}
	return candidates(name, append(own, beside, filepath.Join(s.play.Dir, "tasks"), s.play.Dir)...)
}

// findPlaybook returns the path of a playbook, which need not exist.
func (ld *load) findPlaybook(name, dir string) string {
	path := absolute(name, dir)
	if collection, rest := splitCollection(name); collection != "" && !ld.isFile(path) {
		if home := ld.findCollection(collection, dir); home != "" {
			base := filepath.Join(home, "playbooks", strings.ReplaceAll(rest, ".", "/"))
			return cmp.Or(ld.firstFile(append(variants(base), filepath.Join(home, "playbooks", rest))), base+".yml")
		}
	}
	return path
}

// splitCollection splits NAMESPACE.COLLECTION.REST. The collection is "" for other names.
func splitCollection(name string) (collection, rest string) {
	if parts := strings.SplitN(name, ".", 3); len(parts) == 3 && !strings.Contains(name, "/") {
		return parts[0] + "." + parts[1], parts[2]
	}
	return "", name
}

// collectionOf returns the collection that a directory is in and where that is installed, or "".
func collectionOf(dir string) (root, collection string) {
	before, after, _ := strings.Cut(filepath.ToSlash(dir), "/"+collectionsDir+"/")
	if parts := strings.Split(after, "/"); len(parts) >= 2 {
		return filepath.Join(before, collectionsDir), parts[0] + "." + parts[1]
	}
	return "", ""
}

// collectionRoots returns where the collections of a playbook in a directory may be.
func (ld *load) collectionRoots(dir string) (roots []string) {
	all := []string{filepath.Join(dir, "collections")}
	if ld.topDir != "" {
		all = append(all, filepath.Join(ld.topDir, "collections"))
	}
	if root, _ := collectionOf(dir); root != "" {
		all = append(all, root)
	}
	for _, root := range slices.Concat(all, ld.o.CollectionsPath, pythonDirs()) {
		root = absolute(root, "")
		if filepath.Base(root) != collectionsDir {
			root = filepath.Join(root, collectionsDir)
		}
		if !slices.Contains(roots, root) {
			roots = append(roots, root)
		}
	}
	return roots
}

// findCollection returns the directory of a collection, or "".
func (ld *load) findCollection(collection, playDir string) string {
	key := [3]string{collection, playDir, ld.topDir}
	if ld.collections[key] == nil {
		ld.collections[key] = candidates(strings.Replace(collection, ".", "/", 1), ld.collectionRoots(playDir)...)
	}
	return ld.firstDir(ld.collections[key])
}

// collectionRole returns the directory and the collection of a role, or "" if it is in none.
func (ld *load) collectionRole(name string, s scope) (dir, collection string) {
	collections := s.collections
	if named, rest := splitCollection(name); named != "" {
		collections, name = []string{named}, rest
	}
	for _, collection := range collections {
		if home := ld.findCollection(collection, s.play.Dir); home != "" && name != "" && !strings.Contains(name, "/") {
			if dir := filepath.Join(home, "roles", strings.ReplaceAll(name, ".", "/")); ld.isDir(dir) {
				return dir, collection
			}
		}
	}
	return "", ""
}

// findRole returns a role with only its names and directory, or nil after an error.
func (ld *load) findRole(name string, at value.Place, s scope) *Role {
	if dir, collection := ld.collectionRole(name, s); dir != "" {
		return &Role{Name: strings.TrimPrefix(name, collection+"."), Collection: collection, Dir: dir}
	}
	dirs := append([]string{filepath.Join(s.play.Dir, "roles")}, ld.o.RolesPath...)
	if s.role != nil {
		dirs = append(dirs, filepath.Dir(s.role.Dir))
		if s.role.Recipe {
			dirs = slices.Insert(dirs, 0, filepath.Join(s.role.Dir, "roles"))
		}
		for original, standIn := range ld.o.Replace {
			if standIn == s.role.Dir {
				dirs = append(dirs, filepath.Dir(original))
			}
		}
	}
	tried := candidates(name, append(dirs, s.play.Dir)...)
	if dir := ld.firstDir(tried); dir != "" && name != "" {
		return &Role{Name: name, Dir: dir}
	}
	if dir := absolute(os.ExpandEnv(name), ld.workingDir); ld.isDir(dir) && os.ExpandEnv(name) != "" {
		return &Role{Name: filepath.Base(dir), Dir: dir}
	}
	if collection, rest := splitCollection(name); collection != "" {
		home := ld.findCollection(collection, s.play.Dir)
		if home == "" {
			ld.notInstalled(at, NotFoundError{Role: name, Collection: collection, Install: InstallCollection(collection, s.play.Dir)},
				"the role %s was not found, because the collection %s is in none of %s", name, collection, ld.searched(ld.collectionRoots(s.play.Dir)))
			return nil
		}
		tried = []string{filepath.Join(home, "roles", rest)}
	}
	if command := installListed("role", name, []string{s.play.Dir}); command != "" {
		ld.notInstalled(at, NotFoundError{Role: name, Install: command}, "the role %s is not installed", name)
		return nil
	}
	ld.notFound(at, "the role %s was not found%s; tried %s", name, nearestFile(tried...), ld.searched(tried))
	return nil
}
