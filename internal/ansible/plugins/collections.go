package plugins

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

const (
	builtin        = "ansible.builtin"
	legacy         = "ansible.legacy"
	collectionsDir = "ansible_collections"
)

// split splits NAMESPACE.COLLECTION.REST. The collection is "" for other names.
func split(name string) (collection, rest string) {
	if parts := strings.SplitN(name, ".", 3); len(parts) == 3 {
		return parts[0] + "." + parts[1], parts[2]
	}
	return "", name
}

// Home returns the directory of a collection, or "".
func (x *Index) Home(collection string) string {
	if home, ok := x.homes.Load(collection); ok {
		return home.(string)
	}
	_, playbooks := x.Owners()
	var roots []string
	for _, dir := range playbooks {
		roots = append(roots, filepath.Join(dir, "collections"))
		if root, _, ok := strings.Cut(dir, "/"+collectionsDir+"/"); ok {
			roots = append(roots, root)
		}
	}
	find := func(roots ...string) string {
		for i, root := range roots {
			roots[i] = filepath.Join(strings.TrimSuffix(filepath.Clean(root), "/"+collectionsDir), collectionsDir, strings.Replace(collection, ".", "/", 1))
		}
		return paths.FirstExisting(roots)
	}
	home := find(append(roots, x.CollectionsPath()...)...)
	if home == "" {
		home = find(x.pythonPath()...)
	}
	x.homes.Store(collection, home)
	return home
}

// pythonPath returns where the installed ansible-core probably imports collections from.
func (x *Index) pythonPath() []string {
	core, err := x.Core()
	if err != nil || core.Package == "" {
		return nil
	}
	dirs := append(filepath.SplitList(os.Getenv("PYTHONPATH")), filepath.Dir(core.Package))
	if strings.HasPrefix(core.Package, "/usr/") {
		home, _ := os.UserHomeDir()
		for _, prefix := range []string{filepath.Join(home, ".local"), "/usr/local", "/usr"} {
			found, _ := filepath.Glob(filepath.Join(prefix, "lib", "python3*", "*-packages"))
			dirs = append(dirs, found...)
		}
	}
	return dirs
}

// layout returns the directory of a collection's plugins of a kind, and the file that
// redirects its names. Both are "" if it is not installed.
func (x *Index) layout(k Kind, collection string) (dir, routing string) {
	if collection != builtin {
		if home := x.Home(collection); home != "" {
			return filepath.Join(home, "plugins", string(k)), filepath.Join(home, "meta", "runtime.yml")
		}
		return "", ""
	}
	core, err := x.Core()
	if err != nil || core.Package == "" {
		return "", ""
	}
	dir = filepath.Join(core.Package, "plugins", string(k))
	if k == Module {
		dir = filepath.Join(core.Package, "modules")
	}
	return dir, filepath.Join(core.Package, "config", "ansible_builtin_runtime.yml")
}

// fileIn returns the file of a plugin in a directory of a collection, or "".
func fileIn(k Kind, dir, name string) string {
	path := filepath.Join(dir, strings.ReplaceAll(name, ".", "/"))
	if _, err := os.Stat(path + ".py"); err == nil {
		return path + ".py"
	}
	for _, file := range files(k, filepath.Dir(path)) {
		if stem(file) == filepath.Base(path) {
			return file
		}
	}
	return ""
}

// Custom returns the file of a module or an action plugin that a task gets instead of a builtin
// one: from the collection that it names, from those of its keyword collections, or else the
// project's own. It returns "" if there is none.
func (x *Index) Custom(name string, collections []string) (file string, k Kind) {
	collection, rest := split(name)
	if collection != "" {
		collections = []string{collection}
	}
	for _, collection := range append(slices.Clip(collections), legacy) {
		for _, k := range []Kind{Action, Module} {
			if collection == legacy {
				file = x.Own(k, name)
			} else if collection != builtin {
				if dir, _ := x.layout(k, collection); dir != "" {
					file = fileIn(k, dir, rest)
				}
			}
			if file != "" {
				return file, k
			}
		}
	}
	return "", ""
}

// Replaces reports whether the project has its own version of a module that hrun implements.
func (x *Index) Replaces(name string, collections []string) bool {
	implemented := func(collection string) bool { return project.ShortName(collection+".x") == "x" }
	if collection, _ := split(name); collection != "" && collection != legacy {
		return false
	}
	file, _ := x.Custom(name, slices.DeleteFunc(slices.Clone(collections), implemented))
	return file != ""
}

// ErrUnknown says that the installed ansible-core has no plugin of some name either.
var ErrUnknown = errors.New("is not supported")

// MissingCollection is the error for a plugin of a collection that is not installed.
type MissingCollection struct{ Name, Command string }

func (m *MissingCollection) Error() string {
	return fmt.Sprintf("needs the collection %s, which is not installed; run \"%s\"", m.Name, m.Command)
}

// Is marks the error as an unmet need.
func (*MissingCollection) Is(target error) bool { return target == unmet.Err }

// Locate reports whether ansible-core may have a plugin, and returns its file if that is
// known. Otherwise the error may say what has to be installed; it completes a sentence about
// the plugin.
func (x *Index) Locate(k Kind, name string, collections []string) (file string, may bool, err error) {
	file, may, missing := x.locate(k, name, collections, 0)
	core, err := x.Core()
	switch {
	case err != nil:
		return file, false, err
	case may || core.Package == "":
		return file, true, nil
	case missing != "":
		_, playbooks := x.Owners()
		return "", false, &MissingCollection{missing, project.InstallCollection(missing, playbooks...)}
	}
	return "", false, nil
}

// maxRedirects ends a cycle.
const maxRedirects = 8

func (x *Index) locate(k Kind, name string, collections []string, redirects int) (file string, may bool, missing string) {
	collection, rest := split(name)
	inTable := k == Filter || k == Test
	if collection == "" || collection == legacy {
		file = x.Own(k, name)
		if file != "" || inTable && x.Own(k, anyName) != "" {
			return file, true, ""
		}
		collections = append(slices.Clip(collections), builtin)
	} else {
		collections = []string{collection}
	}
	for _, candidate := range collections {
		dir, routing := x.layout(k, candidate)
		switch {
		case dir == "" && candidate != builtin && candidate != legacy:
			missing = candidate
			continue
		case dir == "":
			continue
		case inTable && (candidate != builtin || x.inCoreTable(k, dir, rest)):
			return "", true, ""
		case !inTable:
			file = fileIn(k, dir, rest)
			if file != "" {
				return file, true, ""
			}
		}
		if to := redirect(x.text(routing), k, rest); to != "" && redirects < maxRedirects {
			return x.locate(k, to, nil, redirects+1)
		}
	}
	return "", false, missing
}

// inCoreTable reports whether ansible-core or its Jinja seems to have a filter or a test.
func (x *Index) inCoreTable(k Kind, dir, name string) bool {
	jinja := filepath.Join(dir, "..", "..", "..", "jinja2", string(k)+"s.py")
	return slices.ContainsFunc(append(files(k, dir), jinja), func(file string) bool {
		text := x.text(file)
		return strings.Contains(text, "'"+name+"':") || strings.Contains(text, `"`+name+`":`)
	})
}

// redirect returns the name that a file of routes gives a plugin, or "". Matching its usual
// layout takes a small part of the time that parsing its thousands of entries would.
func redirect(routing string, k Kind, name string) string { return route(routing, k, name, "redirect") }

// route returns any field of a plugin's entry in a file of routes, or "".
func route(routing string, k Kind, name, field string) string {
	_, section, _ := strings.Cut(routing, "\n  "+string(k)+":\n")
	before, entry, _ := strings.Cut("\n"+section, "\n    "+name+":\n")
	for line := range strings.Lines(before) {
		if text := strings.TrimSpace(line); !strings.HasPrefix(line, "   ") && text != "" && text[0] != '#' {
			return "" // the section has ended
		}
	}
	for line := range strings.Lines(entry) {
		if !strings.HasPrefix(line, "     ") {
			break
		}
		if to, ok := strings.CutPrefix(strings.TrimSpace(line), field+":"); ok {
			return strings.Trim(strings.Fields(to + " ''")[0], `'"`)
		}
	}
	return ""
}
