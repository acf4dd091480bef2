package lint

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/value"
)

// These limit how far a survey follows variables, which may refer to each other.
const (
	maxSubstitutions = 500
	maxReferences    = 3
)

// candidates returns the files or roles that an include may mean by a template, and whether it can mean no others.
func (s *survey) candidates(v walk.Visit) (names []string, complete bool) {
	s.names.play = v.Play
	_, complete = v.RoleOptions()
	for _, pattern := range s.patterns(v, v.Target()) {
		switch {
		case v.Module == "include_role" && strings.Contains(pattern, "*"):
			names = append(names, s.roles(v, pattern)...)
			complete = false
		case v.Module == "include_role":
			names = append(names, pattern)
		default:
			files := s.taskFiles(v, pattern)
			names = append(names, files...)
			mayBeAnywhere := pattern == "*" || strings.HasPrefix(pattern, "*/")
			complete = complete && (isSearch(v) || !mayBeAnywhere && len(files) > 0)
		}
	}
	return names, complete && len(names) > 0
}

// roles returns those beside the playbook or the including role that match a pattern. If that matches anything,
// their names must start with a constant of the template, as for "{{ 'cloud-' + provider }}".
func (s *survey) roles(v walk.Visit, pattern string) (names []string) {
	patterns := []string{pattern}
	if uses := s.names.uses(source{text: v.Target().Text}); pattern == "*" && uses != nil {
		for _, text := range uses.Texts {
			patterns = append(patterns, text+"*")
		}
	}
	dirs := []string{filepath.Join(v.Play.Dir, "roles")}
	if v.In != nil {
		dirs = append(dirs, filepath.Dir(v.In.Dir))
	}
	for _, dir := range dirs {
		found, _ := fs.Glob(os.DirFS(dir), pattern+"/tasks") // an invalid pattern matches nothing
		for _, tasks := range found {
			if name := filepath.Dir(tasks); matchesAny(patterns, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// isSearch reports whether an include takes the first file that exists, which is usually one beside it.
func isSearch(v walk.Visit) bool {
	return strings.Contains(v.Target().Text, "first_found") || v.Loop != nil && strings.Contains(v.Loop.Lookup+v.Loop.Items.Text, "first_found")
}

// taskFiles returns the files that match a pattern. A wildcard only matches lists of tasks.
func (s *survey) taskFiles(v walk.Visit, pattern string) []string {
	files := s.names.find(v, "tasks", pattern)
	if !strings.Contains(pattern, "*") {
		return files
	}
	return slices.DeleteFunc(files, func(file string) bool {
		if file == paths.Abs(v.Place.File) || !slices.Contains([]string{".yml", ".yaml"}, filepath.Ext(file)) {
			return true
		}
		root, err := s.names.Loader.File(file)
		return err == nil && (root.Kind != value.List || slices.ContainsFunc(root.Items, isNoTask))
	})
}

// isNoTask recognizes a play, and an entry of requirements.yml.
func isNoTask(n value.Node) bool {
	return len(n.Pairs) == 1 && n.Pairs[0].Key == "name" || slices.ContainsFunc(n.Pairs, func(e value.Entry) bool {
		return slices.Contains([]string{"hosts", "import_playbook", "src", "version"}, project.ShortName(e.Key))
	})
}

// patterns returns what a name may be, with each value that the project gives its variables.
func (s *survey) patterns(v walk.Visit, name value.Node) (all []string) {
	pending := []string{name.Text}
	for i := 0; i < len(pending); i++ {
		var filled []string
		if len(pending) < maxSubstitutions && len(pending[i]) < maxSubstitutions {
			filled = s.substitute(v, pending[i])
		}
		pending = append(pending, filled...)
		if len(filled) == 0 {
			patterns, _ := s.names.expand(v, value.Node{Place: name.Place, Text: pending[i]})
			all = append(all, patterns...)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// substitute returns a text with each value of the first of its variables whose values are known.
func (s *survey) substitute(v walk.Visit, text string) (all []string) {
	for _, m := range plainRead().FindAllStringSubmatch(text, -1) {
		for _, n := range s.valuesOf(v, m[1], maxReferences) {
			if m[2] != "" {
				n, _ = n.Get(m[2])
			}
			if _, encrypted := n.Ciphertext(); n.Text == "" || encrypted || n.Secret || n.Place.Sealed {
				n.Text = "*"
			}
			all = append(all, strings.ReplaceAll(text, m[0], n.Text))
		}
		if len(all) > 0 {
			break
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// valuesOf returns the values that a variable may have. One that is not known is null.
func (s *survey) valuesOf(v walk.Visit, name string, references int) (all []value.Node) {
	for _, l := range slices.Backward(v.Loops) {
		if loopVariables(l)[0] == name {
			return s.itemsOf(v, l, references)
		}
	}
	for _, d := range s.names.variables[name] {
		all = append(all, d.value)
	}
	inventory := slices.DeleteFunc(slices.Clone(s.names.variables[name]), func(d definition) bool { return d.from != fromInventory })
	if len(inventory) >= maxOfFleet {
		all = append(all, value.Node{})
	}
	return all
}

// itemsOf is like valuesOf for the variable of a loop.
func (s *survey) itemsOf(v walk.Visit, l *project.Loop, references int) (all []value.Node) {
	if references == 0 || !slices.Contains([]string{"", "list", "items", "first_found"}, project.ShortName(l.Lookup)) {
		return nil
	}
	lists := []value.Node{l.Items}
	if name := jinja.Reference(l.Items.Text); name != "" {
		lists = s.valuesOf(v, name, references-1)
	}
	for _, list := range lists {
		all = append(all, list.Items...)
		if list.Kind != value.List {
			all = append(all, value.Node{})
		}
	}
	return all
}
