package reference

import (
	"cmp"
	"go/ast"
	"go/doc"
	"go/parser"
	"go/printer"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/doccmd"
)

// usageFiles have the examples, as maps from names to functions.
const usageFiles = "cmd/hrun/internal/doccmd/usage_*_test.go"

// taskTable lists the tasks of a group, each with the first sentence of its comment.
func (g *generator) taskTable(group doccmd.Group) string {
	table := header("Task", "Description", "Fields")
	for _, t := range g.tasks {
		if t.Listed && t.Group == group {
			link := "[" + code(t.Name) + "](../../" + strings.TrimPrefix(t.Import, module) + ")"
			table += row(link, escape(strings.TrimSuffix(t.Summary, ":")), fieldNames(t))
		}
	}
	return table
}

func fieldNames(t doccmd.Task) string {
	var names []string
	for _, f := range t.Fields {
		names = append(names, code(f.Name))
	}
	return strings.Join(names, ", ")
}

// readTasks returns what "hrun doc" knows of Go: the comments and examples of the packages in root/tasks,
// and of what else a role needs. It lists the types with a plan, and all that docs/go/tasks.md names.
func readTasks(root string) (all []doccmd.Task, err error) {
	text, err := os.ReadFile(filepath.Join(root, "docs", "go", "tasks.md"))
	if err != nil {
		return nil, err
	}
	page := overview(text)
	usages, err := readUsages(os.DirFS(root))
	if err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(filepath.Join(root, "tasks"))
	if err != nil {
		return nil, err
	}
	dirs := []string{"files", "recipes", "recipes/facts", "recipes/vars"}
	for _, dir := range entries {
		if name := dir.Name(); dir.IsDir() && name != "internal" && !strings.HasSuffix(name, "test") && name != "testdata" {
			dirs = append(dirs, "tasks/"+name)
		}
	}
	for _, dir := range dirs {
		p, err := parseTasks(root, dir)
		if err != nil {
			return nil, err
		}
		if dir == "files" {
			all = append(all, doccmd.Task{Name: p.Name, Import: p.ImportPath, Doc: p.text(p.Doc)})
		}
		for _, t := range p.entries() {
			if isDeprecated(t.Doc) || dir == "recipes" && usages[t.Name] == "" {
				continue
			}
			t.Listed = strings.HasPrefix(dir, "tasks/") && (t.Listed || page.names(t.Name))
			page.classify(&t)
			if strings.Contains(p.Doc, "\nUnsupported:") {
				t.Group = doccmd.Unsupported
			}
			t.Example = exampleOf(t.Name, usages)
			all = append(all, t)
		}
	}
	slices.SortFunc(all, func(a, b doccmd.Task) int { return strings.Compare(a.Name, b.Name) })
	return all, nil
}

func isDeprecated(comment string) bool { return strings.Contains(comment, "\nDeprecated:") }

// readUsages returns the examples by name.
func readUsages(root fs.FS) (map[string]string, error) {
	paths, err := fs.Glob(root, usageFiles)
	var source []byte
	for _, path := range paths {
		text, err := fs.ReadFile(root, path)
		if err != nil {
			return nil, err
		}
		source = append(source, text...)
	}
	usages := map[string]string{}
	for _, m := range regexp.MustCompile(`(?ms)^\t\t"([\w. ]+)": func[^\n]*\n(.*?)^\t\t\treturn nil\n\t\t},`).FindAllStringSubmatch(string(source), -1) {
		body := strings.ReplaceAll(regexp.MustCompile(`(?m)^\t\t\t`).ReplaceAllString(m[2], ""), "\t", "  ")
		for name := range strings.FieldsSeq(m[1]) {
			usages[name] = body
		}
	}
	return usages, err
}

// exampleOf returns the example for a name, or else the shortest one that uses it.
func exampleOf(name string, usages map[string]string) (best string) {
	if own := usages[name]; own != "" {
		return own
	}
	uses := regexp.MustCompile(`\b` + regexp.QuoteMeta(name) + `\b`)
	for _, body := range slices.Sorted(maps.Values(usages)) {
		if uses.MatchString(body) && len(body) <= len(cmp.Or(best, body)) {
			best = body
		}
	}
	return best
}

type taskPackage struct {
	*doc.Package
	positions *token.FileSet
}

func parseTasks(root, dir string) (p taskPackage, err error) {
	p.positions = token.NewFileSet()
	paths, _ := filepath.Glob(filepath.Join(root, dir, "*.go"))
	var files []*ast.File
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(p.positions, path, nil, parser.ParseComments)
		if err != nil {
			return p, err
		}
		files = append(files, file)
	}
	p.Package, err = doc.NewFromFiles(p.positions, files, module+dir)
	return p, err
}

func (p taskPackage) entries() (all []doccmd.Task) {
	functions := p.Funcs
	for _, t := range p.Types {
		functions = append(functions, t.Funcs...)
		e, spec := p.entry(t.Name, t.Doc), t.Decl.Specs[0].(*ast.TypeSpec)
		e.Listed = slices.ContainsFunc(t.Methods, func(m *doc.Func) bool { return m.Name == "Plan" })
		if p.Name == "recipes" {
			e.Methods = p.methods(t)
		}
		used := []string{t.Name}
		if s, ok := spec.Type.(*ast.StructType); ok {
			for _, f := range s.Fields.List {
				var names []string
				for _, name := range f.Names {
					names = append(names, name.Name)
				}
				comment := strings.Join(strings.Fields(f.Doc.Text()+" "+f.Comment.Text()), " ")
				e.Fields = append(e.Fields, doccmd.Field{Name: strings.Join(names, ", "), Type: types.ExprString(f.Type), Doc: comment})
				used = append(used, strings.TrimLeft(types.ExprString(f.Type), "[]*"))
			}
		} else {
			e.Signature = p.source(t.Decl)
		}
		for _, other := range p.Types {
			for _, c := range other.Consts {
				if slices.Contains(used, other.Name) {
					e.Constants += p.source(c.Decl) + "\n"
				}
			}
		}
		all = append(all, e)
	}
	for _, f := range functions {
		e := p.entry(f.Name, f.Doc)
		e.Signature = p.source(f.Decl)
		all = append(all, e)
	}
	return all
}

func (p taskPackage) entry(name, comment string) doccmd.Task {
	return doccmd.Task{
		Name: p.Name + "." + name, Import: p.ImportPath, Doc: p.text(comment),
		Summary: strings.TrimSuffix(p.Synopsis(strings.TrimPrefix(comment, name+" ")), "."),
	}
}

func (p taskPackage) text(comment string) string {
	text := p.Printer()
	text.TextWidth, text.TextCodePrefix = 80, "  "
	return string(text.Text(p.Parser().Parse(comment)))
}

// methods returns the signature and the first sentence of each method.
func (p taskPackage) methods(t *doc.Type) (all []doccmd.Field) {
	for _, m := range t.Methods {
		if !isDeprecated(m.Doc) {
			all = append(all, doccmd.Field{Name: m.Name + strings.TrimPrefix(p.source(m.Decl.Type), "func"), Doc: p.Synopsis(m.Doc)})
		}
	}
	return all
}

func (p taskPackage) source(node any) string {
	var b strings.Builder
	_ = (&printer.Config{Mode: printer.UseSpaces, Tabwidth: 2}).Fprint(&b, p.positions, node) // it has been parsed
	return b.String()
}
