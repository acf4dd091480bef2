package lint

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/internal/value"
)

// A name with a template is treated as a pattern, in which * stands for any text.

var (
	templatePart = lazyregexp.New(`(?s)\{%.*%\}|\{\{.*?\}\}`)
	plainRead    = lazyregexp.New(`\{\{\s*(\w+)(?:\.(\w+))?\s*\}\}`)
	indexedRead  = lazyregexp.New(`\{\{\s*(\w+)(?:\[[^}]*\])?\s*\}\}`)
)

// maxCandidates limits the search for the files of one pattern.
const maxCandidates = 2000

func wildcards(text string) string {
	if !strings.Contains(text, "{") {
		return text
	}
	return templatePart().ReplaceAllString(text, "*")
}

func patternsOf(texts []string) (patterns []string) {
	for _, text := range texts {
		patterns = append(patterns, wildcards(text))
	}
	return patterns
}

func matches(pattern, name string) bool {
	start, rest, wild := strings.Cut(pattern, "*")
	name, ok := strings.CutPrefix(name, start)
	if !ok || !wild {
		return ok && name == ""
	}
	parts := strings.Split(rest, "*")
	for _, part := range parts[:len(parts)-1] {
		if _, name, ok = strings.Cut(name, part); !ok {
			return false
		}
	}
	return strings.HasSuffix(name, parts[len(parts)-1])
}

// matchesAny leaves out the pattern that matches everything.
func matchesAny(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool { return pattern != "*" && matches(pattern, name) })
}

// literalItems returns the items of a loop over a list that is written out.
func literalItems(l *project.Loop) []value.Node {
	if lookup := project.ShortName(l.Lookup); lookup == "" || lookup == "list" ||
		lookup == "items" && !slices.ContainsFunc(l.Items.Items, func(n value.Node) bool { return n.Kind == value.List || n.IsTemplate() }) {
		return l.Items.Items
	}
	return nil
}

// expand returns the patterns for a name, one for each item of the task's loop if that is known.
func (k *review) expand(v walk.Visit, n value.Node) (patterns []string, exact bool) {
	if n.Text == "" || n.Place.Sealed {
		return nil, false
	}
	items, itemName := []value.Node{{}}, ""
	if v.Loop != nil && len(literalItems(v.Loop)) > 0 {
		items, itemName = literalItems(v.Loop), loopVariables(v.Loop)[0]
	}
	exact = true
	for _, item := range items {
		pattern := wildcards(plainRead().ReplaceAllStringFunc(n.Text, func(part string) string {
			switch m := plainRead().FindStringSubmatch(part); {
			case m[1] == "playbook_dir":
				return paths.Abs(k.play.Dir)
			case m[1] == "role_path" && v.In != nil:
				return paths.Abs(v.In.Dir)
			case m[1] == itemName && m[2] == "" && item.Text != "":
				return item.Text
			case m[1] == itemName:
				if field, _ := item.Get(m[2]); field.Text != "" {
					return field.Text
				}
			}
			return part
		}))
		pattern = strings.TrimSpace(pattern)
		if !slices.Contains(patterns, pattern) {
			patterns, exact = append(patterns, pattern), exact && !strings.Contains(pattern, "*")
		}
	}
	return patterns, exact
}

// find returns the file that a task finds by a name, or all that may match a pattern. It looks where
// the run does, and then in more directories.
func (k *review) find(v walk.Visit, kind, pattern string, more ...string) (files []string) {
	pattern, _ = value.Place{}.Resolve(pattern) // ~
	var dirs []string
	for _, r := range slices.Backward(v.Roles) {
		dirs = append(dirs, r.Dir)
	}
	for _, dir := range slices.Concat(dirs, []string{filepath.Dir(v.Place.File), k.play.Dir}, more) {
		for _, path := range []string{filepath.Join(dir, kind, pattern), filepath.Join(dir, pattern)} {
			if filepath.IsAbs(pattern) {
				path = pattern
			}
			path = paths.Abs(path)
			if strings.Contains(pattern, "*") {
				files = append(files, glob(path, subpath.Below(path, paths.Abs(filepath.Join(dir, kind))))...)
			} else if _, err := os.Stat(path); err == nil && dir != "" {
				return []string{path}
			}
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// glob returns the regular files that match a pattern. If it is deep, * also matches a slash.
func glob(pattern string, deep bool) (files []string) {
	start, _, _ := strings.Cut(pattern, "*")
	root, seen := filepath.Dir(start+"x"), 0
	_ = filepath.WalkDir(root+"/", func(path string, e fs.DirEntry, err error) error { // unreadable files are skipped
		seen++
		switch {
		case err != nil || seen > maxCandidates:
			return fs.SkipAll
		case e.IsDir() && seen > 1 && (e.Name()[0] == '.' || !deep && strings.Count(path, "/") >= strings.Count(pattern, "/")):
			return fs.SkipDir
		case e.Name()[0] != '.' && matches(pattern, path):
			if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
				files = append(files, path)
			}
		}
		return nil
	})
	return files
}

// includable returns what an include with a template may name, and whether it names exactly that.
func (k *review) includable(v walk.Visit) (names []string, exact bool) {
	patterns, exact := k.expand(v, v.Target())
	if exact {
		return patterns, true
	}
	if v.Module == "include_role" {
		return k.substitutions(v.Target().Text), false
	}
	for _, pattern := range patterns {
		names = append(names, k.find(v, "tasks", pattern)...)
	}
	return slices.DeleteFunc(names, func(file string) bool {
		return file == paths.Abs(v.Place.File) || !slices.Contains([]string{".yml", ".yaml"}, filepath.Ext(file))
	}), false
}

// substitutions returns a text with each constant value of its only variable, or of that one's items.
func (k *review) substitutions(text string) (all []string) {
	m := indexedRead().FindStringSubmatch(text)
	if m == nil {
		return nil
	}
	for _, d := range k.variables[m[1]] {
		values := append([]value.Node{d.value}, d.value.Items...)
		for _, e := range d.value.Pairs {
			values = append(values, e.Value)
		}
		for _, n := range values {
			if filled := strings.Replace(text, m[0], n.Text, 1); n.Text != "" && wildcards(filled) == filled {
				all = append(all, filled)
			}
		}
	}
	return all
}
