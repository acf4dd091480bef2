package convert

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/expr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/typed"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/registry"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/value"
)

// pkg is what the units of a package share.
type pkg struct {
	loader   *project.Loader
	dir      string // of the role or the playbook
	pkgName  string
	rules    map[string]typed.Rule
	modules  map[string]module.Module
	defaults []string // see [Options]
	units    []*unit
	preamble string // the code before that of the units

	names   gocode.Names
	given   map[any]string // the names of tasks, files and methods
	types   shape.Types
	helpers map[string]string // their source, by name

	keep    map[string]bool // the directories to copy, among those that are left out otherwise
	assetOf func(file string) bool
	notes   []Note
	errs    []error

	// What does not change from pass to pass.
	made      map[*project.Task]value.Node    // the YAML of tasks, also of those that are in no file
	taskLines map[string]map[int][]value.Node // by file; see [tasksByLine]
	matched   map[*regexp.Regexp][]string
	listed    map[string][]string
	included  map[*project.Task][]string
	taskUses  map[*project.Task]uses
	templates map[string]uses
	parsed    map[string]uses
	roleWords map[*project.Task][]string
}

func newPackage(dir string, o Options) *pkg {
	p := &pkg{
		loader: o.Loader, dir: dir, pkgName: gocode.PackageName(cmp.Or(o.Package, filepath.Base(dir))),
		defaults: o.ModuleDefaults, rules: typed.Rules(), modules: map[string]module.Module{}, given: map[any]string{}, helpers: expr.Helpers(), keep: map[string]bool{},
		made: map[*project.Task]value.Node{}, listed: map[string][]string{}, included: map[*project.Task][]string{}, taskUses: map[*project.Task]uses{}, templates: map[string]uses{},
		matched: map[*regexp.Regexp][]string{}, parsed: map[string]uses{}, roleWords: map[*project.Task][]string{},
		taskLines: map[string]map[int][]value.Node{},
	}
	p.assetOf, p.types.Names = p.isRoleAsset, &p.names
	for _, m := range registry.Modules() {
		for _, name := range m.Names {
			p.modules[name] = m
		}
	}
	p.names.Reserve(p.reserved()...)
	p.names.Reserve("Role", "Recipe", "Defaults", "state", "site", "facts", "init", "main", "TestRole", "TestRecipe")
	return p
}

// reserved returns the names that no local variable may have.
func (p *pkg) reserved() []string {
	return slices.AppendSeq(strings.Fields("h r role err templates firstFound tidy tidyDir"), maps.Keys(p.helpers))
}

// nameOf returns the identifier for a task's step or handler, or for a file. It is the same in each pass.
func (p *pkg) nameOf(key any, names ...string) string {
	if p.given[key] == "" {
		p.given[key] = p.names.Take(true, names...)
	}
	return p.given[key]
}

func (u *unit) methodName(key string, names ...string) string {
	key = u.name + " " + key
	if u.given[key] == "" {
		u.given[key] = u.names.Take(false, names...)
	}
	return u.given[key]
}

// release reserves a name for a rule's function. What had it gets another one in the next pass.
func (p *pkg) release(name string) {
	p.names.Reserve(name)
	maps.DeleteFunc(p.given, func(_ any, given string) bool { return given == name })
}

func (p *pkg) fail(err error) {
	if !slices.ContainsFunc(p.errs, func(e error) bool { return e.Error() == err.Error() }) {
		p.errs = append(p.errs, err)
	}
}

// listFiles returns the files and links below a directory of the root, relative to the root.
func listFiles(root, dir string) (files []string) {
	// A file that cannot be listed is reported as missing by what uses it.
	_ = fs.WalkDir(os.DirFS(root), dir, func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && (d.Name() == ".git" || d.Name() == "__pycache__") {
			return fs.SkipDir
		} else if err == nil && !d.IsDir() {
			files = append(files, name)
		}
		return nil
	})
	return files
}

// files returns those below a directory of the role.
func (p *pkg) files(dir string) []string {
	return cached(p.listed, dir, func() []string { return listFiles(p.dir, dir) })
}

func cached[K comparable, V any](cache map[K]V, key K, compute func() V) V {
	v, ok := cache[key]
	if !ok {
		v = compute()
		cache[key] = v
	}
	return v
}

// relative returns the name of a file within the role.
func (p *pkg) relative(file string) string {
	name, _ := filepath.Rel(p.dir, paths.Abs(file)) // both are absolute
	return filepath.ToSlash(name)
}

// text returns the content of a file of the role, or "".
func (p *pkg) text(file string) string {
	data, _ := os.ReadFile(filepath.Join(p.dir, file)) // the error is reported when it is copied
	return string(data)
}

func (p *pkg) hasDefaults(module string) bool { return slices.Contains(p.defaults, module) }

// hasPlugin reports whether the role replaces a module by one of its own.
func (p *pkg) hasPlugin(action string) bool { return len(p.pluginFiles(action)) > 0 }

func (p *pkg) pluginFiles(action string) []string {
	return slices.DeleteFunc(slices.Concat(p.files("library"), p.files("action_plugins")), func(file string) bool {
		return strings.TrimSuffix(path.Base(file), path.Ext(file)) != action
	})
}

// pluginSetsFacts reports whether one of the role's own modules may return facts. Only one that is
// a single file of Python shows that it does not.
func (p *pkg) pluginSetsFacts(action string) bool {
	return slices.ContainsFunc(p.pluginFiles(action), func(file string) bool {
		return !strings.HasPrefix(file, "library/") || path.Ext(file) != ".py" || len(p.files("module_utils")) > 0 || strings.Contains(p.text(file), "facts")
	})
}

// isEmbeddable reports whether go:embed takes a path without quotes.
func isEmbeddable(file string) bool {
	const allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-+@=/"
	return strings.Trim(file, allowed) == "" && !strings.HasSuffix(file, ".") && path.Base(file) != "go.mod"
}

// embeddable reports whether go:embed takes a directory with all its files.
func (p *pkg) embeddable(dir string) bool {
	files := p.files(dir)
	return len(files) > 0 && !slices.ContainsFunc(files, func(file string) bool { return !p.isPlainFile(file) })
}

// isPlainFile reports whether go:embed takes a file of the role. It follows no link on the way.
func (p *pkg) isPlainFile(file string) bool {
	info, err := os.Lstat(filepath.Join(p.dir, file))
	return err == nil && info.Mode().IsRegular() && isEmbeddable(file) && slices.Contains(p.files("."), file)
}

// declaredFiles, among the directories to keep, stands for the files whose variables have become fields.
// An include_vars may still name them.
const declaredFiles = "vars and defaults"

// isRoleAsset reports whether a file of the role is copied.
func (p *pkg) isRoleAsset(file string) bool {
	top, _, _ := strings.Cut(file, "/")
	if p.keep[declaredFiles] && (top == "vars" || top == "defaults") {
		return true
	}
	switch top {
	case "tasks", "handlers", "vars":
		return p.keep[top] && !isMain(file)
	case "meta":
		return isMain(file) || strings.HasPrefix(file, "meta/argument_specs.")
	case "defaults", "tests", "molecule", "go.mod", "go.sum":
		return false
	}
	const compiled = ".go .c .cc .cpp .cxx .m .s .S .f .swig .syso" // Go would take these for part of the package
	return top[0] != '.' && (top != file || !slices.Contains(strings.Fields(compiled), path.Ext(file)))
}

// finish formats the source files, and copies the others. The kind is "role" or "recipe".
func (p *pkg) finish(kind, name, test string) (*Package, error) {
	out := &Package{Name: p.pkgName, Notes: p.notes}
	var declarations, methods string
	typedTasks, inYAML := map[*project.Task]bool{}, map[value.Place]bool{}
	for _, u := range p.units {
		declarations, methods, out.Notes = declarations+u.declarations(), methods+u.methods(), append(out.Notes, u.log.notes...)
		for _, dir := range u.log.keep {
			p.keep[dir] = true
		}
		for _, t := range u.log.yaml {
			inYAML[t.Place] = true
		}
		for _, c := range u.log.tasks {
			before, seen := typedTasks[c.task]
			typedTasks[c.task] = c.typed && (before || !seen)
		}
	}
	// A task of a file that is included twice has two trees.
	byPlace := map[value.Place]bool{}
	for t, isTyped := range typedTasks {
		before, seen := byPlace[t.Place]
		byPlace[t.Place] = isTyped && (before || !seen)
	}
	for _, isTyped := range byPlace {
		out.Tasks++
		if isTyped {
			out.Typed++
		}
	}
	out.YAML = len(inYAML)
	methods = p.preamble + methods
	declarations += p.types.Declare(declarations + methods)
	embedded, helpers := p.usedHelpers(methods)
	add := func(name, comment, body string) {
		if body != "" {
			source, err := gocode.File(comment, p.pkgName, body)
			if err != nil {
				p.fail(err)
			}
			out.Files = append(out.Files, File{name, 0o644, source})
		}
	}
	add(kind+".go", "Package "+p.pkgName+" is a "+kind+", converted from "+name+".", embedded+methods)
	add("vars.go", "", declarations)
	add("helpers.go", "", helpers)
	add(kind+"_test.go", "", test)
	for _, file := range p.files(".") {
		if p.assetOf(file) {
			out.Files = append(out.Files, p.copied(file))
		}
	}
	slices.SortFunc(out.Files, func(a, b File) int { return strings.Compare(a.Name, b.Name) })
	slices.SortStableFunc(out.Notes, func(a, b Note) int {
		return cmp.Or(strings.Compare(a.Place.File, b.Place.File), a.Place.Line-b.Place.Line, strings.Compare(a.Text, b.Text))
	})
	out.Notes = slices.Compact(out.Notes)
	if err := errors.Join(p.errs...); err != nil {
		return nil, err
	}
	return out, nil
}

// usedHelpers returns the embedded files and the functions that code needs.
func (p *pkg) usedHelpers(code string) (embedded, functions string) {
	used := gocode.Identifiers(code)
	for range 3 { // a helper may call one that calls another
		for name, source := range p.helpers {
			if used[name] {
				maps.Copy(used, gocode.Identifiers(source))
			}
		}
	}
	if used["templates"] {
		pattern := "templates"
		if slices.ContainsFunc(p.files("templates"), func(file string) bool { return strings.Contains(file, "/.") || strings.Contains(file, "/_") }) {
			pattern = "all:templates"
		}
		embedded = "//go:embed " + pattern + "\nvar templates embed.FS\n\n"
	}
	for _, name := range slices.Sorted(maps.Keys(p.helpers)) {
		if source := p.helpers[name]; used[name] && strings.HasPrefix(source, "//go:embed") {
			embedded += source + "\n\n"
		} else if used[name] {
			functions += source + "\n\n"
		}
	}
	return embedded, functions
}

// copied returns a file of the role as it is. A link that leads out of the role becomes its target.
func (p *pkg) copied(name string) File {
	file := filepath.Join(p.dir, name)
	if target, err := os.Readlink(file); err == nil && !filepath.IsAbs(target) {
		if inside := path.Join(path.Dir(name), target); filepath.IsLocal(inside) && p.assetOf(inside) {
			return File{name, fs.ModeSymlink | 0o777, []byte(target)}
		}
	}
	info, err := os.Stat(file)
	if err == nil && !info.Mode().IsRegular() {
		err = fmt.Errorf("%s is neither a regular file nor a link to one", p.loader.Shown(file))
	}
	var data []byte
	if err == nil {
		data, err = os.ReadFile(file)
	}
	if err != nil {
		p.fail(err)
		return File{}
	}
	return File{name, info.Mode().Perm(), data}
}
