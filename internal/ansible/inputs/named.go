package inputs

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/checkout"
	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// This file finds the files that a play names, for its digest.

// mayChange reports whether a lookup reads a file that the run may write. The password lookup
// writes its own file, but only in a run with one queue; several have to agree on it.
func (s *scan) mayChange(path string) bool {
	if s.read[path] == "password" {
		return !s.run.Several
	}
	return s.read[path] != "" && s.writes
}

// mayWriteLocally reports whether a task may write on the control node, although its host is
// another machine.
func (r *Run) mayWriteLocally(p *Play, v walk.Visit) bool {
	if t := v.Task; v.Opaque || r.Modules[t.Module].WritesLocally {
		return true
	} else if t.Block != nil || !p.Connects(t) {
		return false
	}
	to := v.Inherited.DelegateTo
	how := v.Inherited.Connection
	mayDelegateLocally := to != nil && (to.HasTemplate() || r.isLocal(to.Text))
	mayConnectLocally := how != nil && (how.HasTemplate() || project.ShortName(how.Text) == "local")
	return mayDelegateLocally || mayConnectLocally
}

func (r *Run) isLocal(host string) bool { return r.Vars.Host(host).Connection.Kind == inventory.Local }

func (s *scan) play(p *Play, loader *project.Loader) {
	label := fmt.Sprint("play ", p.Number)
	dir := p.Tree.Dir
	if p.Tree.Hosts != nil { // the directory of a Go recipe has other things
		s.below(label, dir, append(contentDirs(), "group_vars", "host_vars", "collections")...)
	}
	for _, n := range p.Params {
		s.node(n)
	}
	s.hostVars = s.hostVars || slices.ContainsFunc(p.Nodes, NamesHostVars)
	search := SearchPath(p.Tree, nil, p.Tree.Place)
	for _, n := range p.Tree.VarsFiles {
		s.named(search, "vars", n)
	}
	s.lookups(search, present(p.Tree.Vars)...)
	s.writes = s.writes || slices.ContainsFunc(p.Hosts, s.run.isLocal)
	s.produces = s.produces || slices.ContainsFunc(p.Hosts, roster.IsLocal)
	w := walk.Walker{Loader: loader, Selects: p.Selects, Params: p.Params, EveryUse: true}
	w.Walk(p.Tree, func(v walk.Visit) {
		v.Opaque = v.Opaque || p.IsGoInclude(v.Task)
		search := SearchPath(p.Tree, v.Roles, v.Inherited.Place)
		t := v.Task
		if s.run.mayWriteLocally(p, v) {
			s.writes = true
			s.produces = s.produces || !v.Opaque
		}
		s.lookups(search, slices.Concat(t.Args, present(t.Vars))...)
		if t.Loop != nil {
			s.lookups(search, t.Loop.Items)
		}
		if t.Role != nil {
			s.lookups(search, present(t.Role.Defaults, t.Role.Vars)...)
			s.role(t.Role.StoredName(), t.Role.Dir)
		}
		if v.Opaque { // it may lead to any role
			s.hostVars = s.hostVars || t.Module == "include_role"
			s.roles(label, filepath.Join(dir, "roles"))
			for _, dir := range s.run.GoRoleDirs {
				s.role(filepath.Base(dir), dir)
			}
		}
		if t.Block == nil {
			s.task(search, t)
		}
	})
}

// present returns the nodes that are not nil.
func present(nodes ...*value.Node) (all []value.Node) {
	for _, n := range nodes {
		if n != nil {
			all = append(all, *n)
		}
	}
	return all
}

// SearchPath returns the directories in which a task at some place looks up a relative name.
// The roles are those around it, the outermost first.
func SearchPath(play *project.Play, roles []*project.Role, at value.Place) (dirs []string) {
	for _, r := range slices.Backward(roles) {
		dirs = append(dirs, r.Dir)
	}
	if at.File != "" {
		dirs = append(dirs, filepath.Dir(at.File))
	}
	return slices.Compact(append(dirs, play.Dir))
}

func (s *scan) role(name, dir string) {
	s.below("role "+name, dir, contentDirs()...)
	if project.IsGoRole(dir) {
		s.below("role "+name, dir, planinput.CodeFiles(dir)...)
	}
}

func (s *scan) roles(label, dir string) {
	if !s.first(label, dir) {
		return
	}
	entries, _ := os.ReadDir(dir) // most playbooks have none
	for _, e := range entries {
		if !checkout.IsClutter(e.Name()) {
			s.role(e.Name(), filepath.Join(dir, e.Name()))
		}
	}
}

// task adds the files that a task names, and its module if that is not hrun's.
func (s *scan) task(search []string, t *project.Task) {
	if _, native := s.run.Modules[t.Module]; !native {
		if file, _ := s.run.Bridge.Custom(t.Action, t.Collections); file != "" {
			s.add("module "+t.Action, file)
		}
	}
	if s.run.Modules[t.Module].WritesLocally { // workers may write its files
		return
	}
	kind, names := SourcesOf(s.run.Modules[t.Module], t)
	for _, n := range names {
		s.named(search, kind, n)
	}
}

// SourcesOf returns the arguments of a task that name files on the control node, and the subdirectory
// in which they are looked up.
func SourcesOf(m module.Module, t *project.Task) (kind string, names []value.Node) {
	for _, args := range t.Args {
		there, remote := args.Get("remote_src")
		if mode, _ := args.Get("mode"); remote && !keyword.IsFalse([]value.Node{there}) || mode.Text == "pull" {
			return "", nil
		}
		for _, key := range m.Sources.Params {
			n, ok := args.Get(key)
			if m.Command {
				n.Text = firstWord().FindString(n.Text)
			}
			if ok {
				names = append(names, n)
			}
		}
	}
	return m.Sources.Dir, names
}

var (
	firstWord  = lazyregexp.New(`(\{\{.*?\}\}|\S)+`)
	projectDir = lazyregexp.New(`^\{\{\s*(playbook_dir|role_path)\s*\}\}/`)
	expression = lazyregexp.New(`\{\{.*?\}\}`)
	fileLookup = lazyregexp.New(`\b(?:lookup|query|q)\(\s*['"](?:ansible\.builtin\.)?(file|template|password)['"]\s*,\s*['"]([^'"]+)['"]\s*[,)]`)
)

// lookups adds the files that lookups in the nodes name with a constant.
func (s *scan) lookups(search []string, nodes ...value.Node) {
	for _, n := range nodes {
		for _, match := range fileLookup().FindAllStringSubmatch(n.Text, -1) {
			kind := "files"
			name := match[2]
			switch match[1] {
			case "template":
				kind = "templates"
			case "password": // its options follow
				name = firstWord().FindString(name)
			}
			s.lookup = match[1]
			s.named(search, kind, value.Node{Text: name})
			s.lookup = ""
		}
		s.lookups(search, n.Items...)
		for _, e := range n.Pairs {
			s.lookups(search, e.Value)
		}
	}
}

// named adds the files that a relative name, or a list of names, may stand for. An expression in
// it matches anything, unless it could be a whole path.
func (s *scan) named(search []string, kind string, n value.Node) {
	for _, item := range n.Items {
		s.named(search, kind, item)
	}
	name := projectDir().ReplaceAllString(strings.TrimSpace(n.Text), "")
	pattern := expression().ReplaceAllString(name, "*")
	if first, _, _ := strings.Cut(pattern, "/"); strings.Trim(first, "*~") == "" {
		return
	}
	for _, dir := range search {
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
		if info, err := os.Stat(path); err == nil && !info.IsDir() && !checkout.IsClutter(info.Name()) {
			relative, _ := filepath.Rel(dir, path)
			s.add("named/"+relative, path)
		}
	}
}
