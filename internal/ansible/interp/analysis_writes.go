package interp

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/config/roster"
	effects "github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

// localWrites is what the tasks so far may have written on the control node, so that an analysis cannot
// go by what is there now. Each cause is a task. It is immutable.
//
// A command may write any file. Roles, templates and files of tasks count only if it names them, since
// nothing would be known otherwise.
type localWrites struct {
	named    []localWrite
	anywhere string   // the cause for all files but those
	outside  string   // the cause for the files outside the project, such as a package's
	project  string   // the directory of the playbook
	roles    []string // their directories
}

// localWrite is a path that a task writes, or else the name of a file that it mentions.
type localWrite struct {
	path, name string
	below      bool // it may also write below the path
	cause      string
}

// altered implements [vars.Scope.Altered].
func (l localWrites) altered(r effects.Resource) string {
	if l.isEmpty() {
		return ""
	}
	path := resolved(r.Name)
	for _, w := range slices.Backward(l.named) {
		if w.alters(path, r.Kind == effects.Tree) {
			return w.cause
		}
	}
	isTemplate := strings.HasSuffix(path, ".j2") || strings.Contains(path, "/templates/")
	switch {
	case isTemplate || slices.ContainsFunc(l.roles, func(dir string) bool { return subpath.Within(path, dir) }):
		return ""
	case l.anywhere == "" && !subpath.Within(path, l.project):
		return l.outside
	}
	return l.anywhere
}

func (l localWrites) isEmpty() bool { return len(l.named) == 0 && l.anywhere+l.outside == "" }

func (w localWrite) alters(path string, tree bool) bool {
	if w.path == "" {
		return w.name == filepath.Base(path)
	}
	return path == w.path || w.below && subpath.Within(path, w.path) || tree && subpath.Within(w.path, path)
}

// resolved returns an absolute path without links, even if its end does not exist yet.
func resolved(path string) string {
	path = paths.Abs(path)
	if real, err := filepath.EvalSymlinks(path); err == nil {
		return real
	}
	if filepath.Dir(path) == path {
		return path
	}
	return filepath.Join(resolved(filepath.Dir(path)), filepath.Base(path))
}

// setWrites gives later views other writes. Earlier views keep theirs.
func (s *Analysis) setWrites(l localWrites) {
	s.writes = l
	s.w.ahead = &lookahead{altered: l.altered}
	s.Changed()
}

// afterWrites returns a copy of a call that allows for other writes.
func afterWrites(c *call, l localWrites) *call {
	other := *c
	other.walker = new(*c.walker)
	other.ahead = &lookahead{altered: l.altered}
	other.newView()
	return &other
}

// onlyReads reports whether a task is sure to write no file.
func (r *Run) onlyReads(t *project.Task) bool {
	m := r.modules[t.Module]
	_, isAction := r.actions[t.Module]
	return isAction || m.Reports || m.Waits || t.Module == "ping"
}

// allowForWrites accounts for what a task may change, on its hosts and on the control node.
func (s *Analysis) allowForWrites(t *project.Task, at guardedScope) {
	if s.run.onlyReads(t) {
		return
	}
	m := s.run.modules[t.Module]
	s.facts.outdated = true
	hosts := s.localHosts
	if m.WritesLocally || at.sc.keywords.DelegateTo != nil || connectsLocally(s.call(s.w, t, at, at.anyItem(), nil)) {
		hosts = s.hosts
	}
	for _, host := range hosts {
		for c := range s.calls(s.as(host), t, at) {
			if m.WritesLocally || runsLocally(c) {
				s.setWrites(s.writes.after(c))
			}
		}
	}
}

func isControlNode(h inventory.Host) bool {
	return h.Connection.Kind == inventory.Local || roster.IsLocal(h.Name) || roster.IsLocal(h.Connection.Address)
}

// connectsLocally reports whether a keyword or a variable of the playbook asks for a local connection.
func connectsLocally(c *call) bool {
	k := keyword.Evaluator{View: c.view}
	variable, _ := c.view.Setting("ansible_connection")
	return project.ShortName(k.Text(c.scope.keywords.Connection)) == "local" || k.Err != nil || variable == "local"
}

func runsLocally(c *call) bool {
	k := keyword.Evaluator{View: c.view}
	delegate := k.Text(c.scope.keywords.DelegateTo)
	if delegate != "" {
		return isControlNode(c.run.vars.Host(delegate)) || connectsLocally(c)
	}
	return k.Err != nil || isControlNode(c.run.vars.Host(c.host)) || connectsLocally(c)
}

var fileNames = lazyregexp.New(`[\w+-]*(\.[\w+-]+)+`)

// after adds the writes of a call on the control node.
func (l localWrites) after(c *call) localWrites {
	t := c.task
	m := c.run.modules[t.Module]
	cause := "what the task at " + t.Place.String() + " writes"
	given, err := c.knownArguments()
	state, _ := given.Lookup("state")
	written := writtenPaths(c, given)
	for _, path := range written {
		path, _ = value.Place{}.Resolve(path) // the task fails if it has no home directory
		l.named = extend(l.named, localWrite{path: resolved(path), below: state != "directory", cause: cause})
		if !filepath.IsAbs(path) {
			l.named = extend(l.named, localWrite{path: resolved(filepath.Join(c.tree.Dir, path)), below: true, cause: cause})
		}
	}

	isOpaque := m.Command || m.Run == nil || t.Module == "script" || t.Module == "raw" || err != nil
	if !isOpaque {
		if len(written) == 0 {
			l.outside = cause
		}
		return l
	}
	l.anywhere = cause
	text, _ := jinja.String(given)
	for _, args := range t.Args {
		text += fmt.Sprint(" ", args.Plain("", false))
	}
	for _, name := range fileNames().FindAllString(text, -1) {
		l.named = extend(l.named, localWrite{name: name, cause: cause})
	}
	return l
}

// writtenPaths returns the arguments that name what a module writes.
func writtenPaths(c *call, given *jinja.Dict) (all []string) {
	for key, v := range given.All {
		if path, err := jinja.String(v); err == nil && path != "" && namesDestination(c, fmt.Sprint(key)) {
			all = append(all, path)
		}
	}
	return all
}

func namesDestination(c *call, argument string) bool {
	if p, ok := c.run.modules[c.task.Module].Param(argument); ok {
		argument = p.Name
	}
	return argument == "dest" || argument == "path"
}

// writerOf returns the cause for which an entry of vars_files may have other content in a run, or "".
func (s *Analysis) writerOf(entry value.Node, at guardedScope) string {
	k := keyword.Evaluator{View: s.view(s.w, at, nil, nil)}
	for _, name := range k.Strings(&entry) {
		_, err := k.View.Find("vars", name)
		if err == nil || isUnknown(err) {
			return causeOf(err)
		}
	}
	return ""
}
