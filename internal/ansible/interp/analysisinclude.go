package interp

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/internal/paths"
	"github.com/hrun-dev/hrun/internal/value"
)

// include follows include_tasks and include_role, first for the host of the walker and then for
// the others, which may include something else.
func (s *Analysis) include(t *project.Task, outer, at guardedScope) error {
	if t.Apply != nil {
		s.Label(t.Apply.Vars, vars.Setter{Level: "block vars"})
	}
	outer.loops = at.loops
	own := at.guards[len(outer.guards):]
	varies := t.Loop != nil || t.Target().IsTemplate()
	type pending struct {
		call   *call
		doubts []vars.Doubt
	}
	var calls []pending // as in a run, all conditions are evaluated before the first file is
	if !at.others {
		for c, doubts := range s.calls(s.w, t, at) {
			calls = append(calls, pending{c, doubts})
		}
	}
	for _, p := range calls {
		inner := outer.with(s.settle(own, p.doubts, outer)...)
		if varies {
			inner = inner.with(&guard{Guard: vars.Guard{Text: "that host includes the same", Place: t.Place}, host: s.w.host})
		}
		if err := s.follow(p.call, inner, len(p.doubts) > 0); err != nil {
			return err
		}
	}
	if len(s.hosts) == 1 || len(calls) > 0 && !t.Target().IsTemplate() {
		return nil
	}
	inner := outer.with(s.settle(own, nil, outer)...)
	inner.others = true
	if varies {
		inner = inner.with(doubtful("that host includes it", t.Place, theOtherHost))
	}
	return s.follow(s.call(s.w, t, at, at.anyItem(), nil), inner, true)
}

// settle returns the guards of the tasks in an include: its own conditions, which are not
// evaluated again, and what else is in doubt about it.
func (s *Analysis) settle(own []*guard, doubts []vars.Doubt, outer guardedScope) (all []*guard) {
	for _, g := range own {
		settled := &guard{Guard: g.Guard, when: g.when, host: s.w.host}
		if i := slices.IndexFunc(doubts, func(d vars.Doubt) bool { return d.Guard == &g.Guard }); i >= 0 {
			settled.cause = doubts[i].Cause
		}
		all = append(all, settled)
	}
	known := s.assumed(outer.with(own...))
	for _, d := range doubts {
		if !slices.Contains(known, d.Guard) {
			all = append(all, doubtful(d.Text, d.Place, d.Cause))
		}
	}
	return all
}

// follow goes through what a call includes or, if that is not known, through each file that it may.
func (s *Analysis) follow(c *call, at guardedScope, inDoubt bool) error {
	t := c.task
	given, err := c.knownArguments()
	if (inDoubt || err != nil) && slices.Contains(at.sc.followedIncludes, t.Place) { // nothing would end the recursion
		return nil
	}
	c.outer = new(*at.sc)
	c.outer.followedIncludes = extend(at.sc.followedIncludes, t.Place)
	var files []string
	if t.Module == "include_tasks" && (isUnknown(err) || at.others && t.Target().IsTemplate()) {
		files = c.candidates("tasks", t.Target(), !at.others)
	}
	if len(files) == 0 {
		if err == nil {
			err = c.perform(given)
		}
		if err == nil {
			return s.enter(c, at)
		}
		if !at.others {
			s.gap(t.Place, t.Module, err)
		}
		if t.Module == project.GoRole {
			s.allowFor(at.sc.role())
		}
		return nil
	}
	given.Delete(project.FreeForm)
	for _, path := range files {
		given.Set("file", path)
		if c.perform(given) != nil { // it is not a list of tasks
			continue
		}
		inner := at
		if !at.others {
			inner = at.with(doubtful("the file is "+filepath.Base(path), t.Place, causeOf(err)))
		}
		if err := s.enter(c, inner); err != nil {
			return err
		}
	}
	return nil
}

// allowFor accounts for the variables of a Go role, which only its code knows. It ignores other roles.
func (s *Analysis) allowFor(r *project.Role) {
	if r.Go {
		s.broadcast("", &vars.Setter{}, func(st vars.State) vars.State { return st.WithUnknownNames("the Go role " + fullName(r)) })
	}
}

// enter goes through the tasks that a call has included.
func (s *Analysis) enter(c *call, at guardedScope) error {
	w := s.w
	public := w.public
	included := w.included
	handlers := w.handlers
	if at.others {
		w.handlers = slices.Clone(handlers)
		defer func() {
			w.public = public
			w.included = included
			w.handlers = handlers
		}()
	}
	w.onInclude = func(tasks []*project.Task, sc *scope) error {
		if len(tasks) == 0 || at.others && s.followed[tasks[0]] {
			return nil
		}
		s.followed[tasks[0]] = true
		if added := w.public[len(public):]; len(added) > 0 && !at.others {
			doubts, _ := s.judge(w, at, nil)
			for _, r := range added {
				if !slices.ContainsFunc(public, func(other *project.Role) bool { return other.Dir == r.Dir && !s.maybePublic[r.Dir] }) {
					s.maybePublic[r.Dir] = false
					s.labelRole(r, doubts)
					s.maybePublic[r.Dir] = len(doubts) > 0
				}
			}
		}
		at.sc = sc
		return s.list(tasks, at)
	}
	return c.followUp(w)
}

// fileArgument returns the name of the file that a task reads, as it is written.
func fileArgument(t *project.Task) (file value.Node) {
	for _, args := range t.Args {
		for _, e := range args.Pairs {
			if e.Key == "file" || e.Key == project.FreeForm {
				file = e.Value
			}
		}
	}
	return file
}

// candidates returns the absolute paths of the files that a name may stand for, once a run has
// evaluated it. Kind is the subdirectory of a role that has such files.
func (c *call) candidates(kind string, name value.Node, exact bool) (files []string) {
	var patterns []string
	for _, n := range texts(name) {
		patterns = append(patterns, c.pattern(n, exact))
	}
	if l := c.task.Loop; l != nil && slices.Equal(patterns, []string{"*"}) && l.Items.Kind == value.List {
		patterns = nil
		for _, item := range l.Items.Items {
			patterns = append(patterns, c.itemPatterns(item, exact)...)
		}
	}
	search := c.layers(c.scope, nil).Search
	for _, pattern := range patterns {
		for _, path := range glob(pattern, kind, search) {
			isMain := strings.Contains(pattern, "*") && strings.HasPrefix(filepath.Base(path), "main.")
			if !isMain && path != paths.Abs(c.task.Place.File) && !slices.Contains(files, path) {
				files = append(files, path)
			}
		}
	}
	return files
}

// itemPatterns returns the files that an item of a loop names. For with_first_found, it may
// have files and paths.
func (c *call) itemPatterns(item value.Node, exact bool) (patterns []string) {
	files := item
	dirs := []value.Node{{}}
	if item.Kind == value.Mapping {
		files, _ = item.Get("files")
		if listed, ok := item.Get("paths"); ok {
			dirs = texts(listed)
		}
	}
	for _, file := range texts(files) {
		for _, dir := range dirs {
			patterns = append(patterns, filepath.Join(c.pattern(dir, true), c.pattern(file, exact)))
		}
	}
	return patterns
}

// glob returns the YAML and JSON files that match a pattern, in the first directory that has any.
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
			return err != nil || !info.Mode().IsRegular() || !slices.Contains([]string{".yml", ".yaml", ".json", ""}, filepath.Ext(path))
		})
		if len(found) > 0 {
			return found
		}
	}
	return nil
}

var expressions = lazyregexp.New(`(?s)\{%.*%\}|\{\{.*?\}\}`)

// pattern returns a name with an asterisk for each expression that is not known. Unless it is
// exact, only the directories of the role and the playbook are.
func (c *call) pattern(name value.Node, exact bool) string {
	return expressions().ReplaceAllStringFunc(strings.TrimSpace(name.Text), func(code string) string {
		if exact || slices.Contains([]string{"role_path", "playbook_dir"}, jinja.Reference(code)) {
			if text, err := c.view.Text(value.Node{Place: name.Place, Kind: value.Text, Text: code}); err == nil {
				return text
			}
		}
		return "*"
	})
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
