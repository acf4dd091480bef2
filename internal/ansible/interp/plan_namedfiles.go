package interp

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/checkout"
	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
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
		return !s.run.several
	}
	return s.read[path] != "" && s.writes
}

// mayWriteLocally reports whether a task may write on the control node, although its host is
// another machine.
func (p *Play) mayWriteLocally(v foundTask) bool {
	if t := v.task; v.opaque || p.run.modules[t.Module].WritesLocally {
		return true
	} else if t.Block != nil || !p.connects(t) {
		return false
	}
	to := v.scope.keywords.DelegateTo
	how := v.scope.keywords.Connection
	mayDelegateLocally := to != nil && (to.HasTemplate() || p.run.isLocal(to.Text))
	mayConnectLocally := how != nil && (how.HasTemplate() || project.ShortName(how.Text) == "local")
	return mayDelegateLocally || mayConnectLocally
}

func (r *Run) isLocal(host string) bool { return r.vars.Host(host).Connection.Kind == inventory.Local }

func (s *scan) play(p *Play, loader *project.Loader) {
	label := fmt.Sprint("play ", p.number)
	dir := p.tree.Dir
	if p.tree.Hosts != nil { // the directory of a Go recipe has other things
		s.below(label, dir, append(contentDirs(), "group_vars", "host_vars", "collections")...)
	}
	for _, n := range p.params {
		s.node(n)
	}
	s.hostVars = s.hostVars || slices.ContainsFunc(p.recipe.nodes(), namesHostVars)
	for _, n := range p.tree.VarsFiles {
		s.named(p, p.scope(), "vars", n)
	}
	s.lookups(p, p.scope(), extendBy(nil, p.tree.Vars)...)
	s.writes = s.writes || slices.ContainsFunc(slices.Concat(p.hosts, p.assigned), s.run.isLocal)
	s.produces = s.produces || slices.ContainsFunc(slices.Concat(p.hosts, p.assigned), roster.IsLocal)
	p.forEachTask(loader, func(v foundTask) {
		t := v.task
		if p.mayWriteLocally(v) {
			s.writes = true
			s.produces = s.produces || !v.opaque
		}
		s.lookups(p, v.scope, extendBy(t.Args, t.Vars)...)
		if t.Loop != nil {
			s.lookups(p, v.scope, t.Loop.Items)
		}
		if t.Role != nil {
			s.lookups(p, v.scope, extendBy(extendBy(nil, t.Role.Defaults), t.Role.Vars)...)
			s.role(filepath.Base(t.Role.Name), t.Role.Dir)
		}
		if v.opaque { // it may lead to any role
			s.hostVars = s.hostVars || t.Module == "include_role"
			s.roles(label, filepath.Join(dir, "roles"))
			for dir := range s.run.options.GoRoles {
				s.role(filepath.Base(dir), dir)
			}
		}
		if t.Block == nil {
			s.task(p, t, v.scope)
		}
	})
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
func (s *scan) task(p *Play, t *project.Task, sc *scope) {
	if _, native := s.run.modules[t.Module]; !native {
		if file, _ := s.run.bridge.Custom(t.Action, t.Collections); file != "" {
			s.add("module "+t.Action, file)
		}
	}
	if s.run.modules[t.Module].WritesLocally { // workers may write its files
		return
	}
	kind, names := s.run.sourcesOf(t)
	for _, n := range names {
		s.named(p, sc, kind, n)
	}
}

// sourcesOf returns the arguments of a task that name files on the control node, and the subdirectory
// in which they are looked up.
func (r *Run) sourcesOf(t *project.Task) (kind string, names []value.Node) {
	m := r.modules[t.Module]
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
func (s *scan) lookups(p *Play, sc *scope, nodes ...value.Node) {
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
		if info, err := os.Stat(path); err == nil && !info.IsDir() && !checkout.IsClutter(info.Name()) {
			relative, _ := filepath.Rel(dir, path)
			s.add("named/"+relative, path)
		}
	}
}
