package interp

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// nameMatcher finds what the name of a file or a group may be, if only a run can evaluate it. In
//
//	include_vars: "{{ ansible_os_family }}.yml"
//
// the name becomes the pattern "*.yml", and each file that matches is followed as one that may be read.
type nameMatcher struct {
	task   *project.Task
	view   *vars.View
	search []string // the directories of relative names, in order

	// exact says that the view is that of the host in question. Otherwise the name stands for that of
	// any host, and only the directories of the role and the playbook are evaluated.
	exact bool
}

func newNameMatcher(c *call, exact bool) nameMatcher {
	return nameMatcher{task: c.task, view: c.view, search: c.layers(c.scope, nil).Search, exact: exact}
}

// files returns the absolute paths of the files that a name may stand for. Kind is the subdirectory
// of a role that has such files.
func (m nameMatcher) files(kind string, name value.Node) (files []string) {
	var patterns []string
	for _, n := range texts(name) {
		patterns = append(patterns, m.pattern(n))
	}
	if l := m.task.Loop; l != nil && slices.Equal(patterns, []string{"*"}) && l.Items.Kind == value.List {
		patterns = nil
		for _, item := range l.Items.Items {
			patterns = append(patterns, m.itemPatterns(item)...)
		}
	}
	for _, pattern := range patterns {
		for _, path := range glob(pattern, kind, m.search) {
			isMain := kind != "templates" && strings.Contains(pattern, "*") && strings.HasPrefix(filepath.Base(path), "main.")
			if !isMain && path != paths.Abs(m.task.Place.File) && !slices.Contains(files, path) {
				files = append(files, path)
			}
		}
	}
	return files
}

// mayBeElsewhere reports whether a name that could not be evaluated may lead to other files than
// [nameMatcher.files] finds. A fact is taken to be a part of a file's name, but a result may be any path.
func (m nameMatcher) mayBeElsewhere(name value.Node, err error) bool {
	return causeOf(err) != theFacts && slices.ContainsFunc(texts(name), func(n value.Node) bool { return strings.HasPrefix(m.pattern(n), "*") })
}

// itemPatterns returns the files that an item of a loop names. For with_first_found, it may
// have files and paths.
func (m nameMatcher) itemPatterns(item value.Node) (patterns []string) {
	files := item
	dirs := []value.Node{{}}
	if item.Kind == value.Mapping {
		files, _ = item.Get("files")
		if listed, ok := item.Get("paths"); ok {
			dirs = texts(listed)
		}
	}
	forDirs := m
	forDirs.exact = true
	for _, file := range texts(files) {
		for _, dir := range dirs {
			patterns = append(patterns, filepath.Join(forDirs.pattern(dir), m.pattern(file)))
		}
	}
	return patterns
}

// groups returns patterns for the groups that some of the task's arguments name.
func (m nameMatcher) groups(params ...string) (patterns []string) {
	for _, args := range m.task.Args {
		for _, e := range args.Pairs {
			if !slices.Contains(params, e.Key) {
				continue
			}
			for _, n := range texts(e.Value) {
				for name := range strings.SplitSeq(m.pattern(n), ",") {
					patterns = append(patterns, strings.ReplaceAll(strings.TrimSpace(name), " ", "-"))
				}
			}
		}
	}
	return patterns
}

// pattern returns a name with an asterisk for each expression that is not known.
func (m nameMatcher) pattern(name value.Node) string {
	return expressions().ReplaceAllStringFunc(strings.TrimSpace(name.Text), func(code string) string {
		if m.exact || slices.Contains([]string{"role_path", "playbook_dir"}, jinja.Reference(code)) {
			if text, err := m.view.Text(value.Node{Place: name.Place, Kind: value.Text, Text: code}); err == nil {
				return text
			}
		}
		return "*"
	})
}

var expressions = lazyregexp.New(`(?s)\{%.*%\}|\{\{.*?\}\}`)

// glob returns the templates, or else the YAML and JSON files, that match a pattern, in the first directory that has any.
func glob(pattern, kind string, search []string) []string {
	var tried []string
	for _, dir := range search {
		tried = append(tried, filepath.Join(dir, kind, pattern))
		if !strings.HasPrefix(pattern, "*") || kind == "tasks" { // or else it matches all that is next to the playbook
			tried = append(tried, filepath.Join(dir, pattern))
		}
	}
	if filepath.IsAbs(pattern) {
		tried = []string{pattern}
	}
	for _, pattern := range tried {
		found, _ := filepath.Glob(paths.Abs(pattern)) // a malformed pattern matches nothing
		found = slices.DeleteFunc(found, func(path string) bool {
			info, err := os.Stat(path)
			isOfKind := kind == "templates" || slices.Contains([]string{".yml", ".yaml", ".json", ""}, filepath.Ext(path))
			return err != nil || !info.Mode().IsRegular() || !isOfKind
		})
		if len(found) > 0 {
			return found
		}
	}
	return nil
}

// texts returns a text, or those of a list.
func texts(n value.Node) (all []value.Node) {
	if n.Kind == value.Text {
		return []value.Node{n}
	}
	for _, item := range n.Items {
		all = append(all, texts(item)...)
	}
	return all
}
