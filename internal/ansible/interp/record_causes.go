package interp

import (
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// typeTest matches the uses of a result of stat that cannot tell two contents apart.
var typeTest = lazyregexp.New(`\w+\.stat\.(exists|isreg|isdir|islnk)\b`)

// resultIsUsed implements [program.Ordering.ResultUsed].
func resultIsUsed(c *call) bool {
	for _, s := range c.scope.steps {
		if s.Name != "" {
			return true
		}
	}
	return c.task.Register != nil
}

// causesOf implements [program.Ordering.DependsOn].
func causesOf(c *call) []program.Dependency {
	if len(c.scope.keywords.When) == 0 && c.task.Loop == nil {
		return c.scope.causes
	}
	search := causeSearch{walker: c.walker, seen: map[*assignment]bool{}, words: map[string]bool{}}
	search.add(c.task, c.scope, c.assignments)
	for _, a := range search.results {
		search.causes = append(search.causes, program.Dependency{
			Place:   c.run.siteOf(a.task, a.scope).Place,
			Details: slices.ContainsFunc(detailsOf(a.task.Module), func(key string) bool { return search.words[key] }),
			AnyHost: search.words["hostvars"],
		})
	}
	if search.words["hostvars"] && c.driver != nil && c.driver.Shared() {
		search.causes = append(search.causes, program.Dependency{OtherWorker: true})
	}
	return search.causes
}

// detailsOf returns the keys of a module's result that describe its change, or the state before that.
func detailsOf(module string) []string {
	keys := []string{"diff", "msg", "backup_file", "backupdest", "change_count", "checksum_dest", "extract_results", "sources_added", "sources_removed"}
	switch module {
	case "git", "apt_key":
		return append(keys, "before", "remote_url_changed", "submodules_changed", "git_dir_before")
	case "lineinfile":
		return append(keys, "backup", "found")
	case "get_url", "uri", "service", "systemd", "systemd_service", "sysvinit":
		return append(keys, "status", "status_code")
	}
	return keys
}

// assignmentIndex has one assignment of each task that has set a variable, in any play and on any host.
type assignmentIndex struct {
	mu     sync.Mutex
	byName map[string][]*assignment
}

func (x *assignmentIndex) add(a *assignment) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.byName == nil {
		x.byName = map[string][]*assignment{}
	}
	for _, name := range a.names() {
		if !slices.ContainsFunc(x.byName[name], func(other *assignment) bool { return other.task.Place == a.task.Place }) {
			x.byName[name] = append(x.byName[name], a)
		}
	}
}

func (x *assignmentIndex) of(name string) []*assignment {
	x.mu.Lock()
	defer x.mu.Unlock()
	return slices.Clone(x.byName[name])
}

// causeSearch follows conditions back to the tasks that have registered their results, also through set_fact
// and changed_when.
type causeSearch struct {
	walker  *walker
	seen    map[*assignment]bool
	words   map[string]bool // the variables and keys on the way
	results []*assignment
	causes  []program.Dependency
}

func (s *causeSearch) add(t *project.Task, sc *scope, earlier *assignment) {
	for _, cause := range sc.causes {
		if !slices.Contains(s.causes, cause) {
			s.causes = append(s.causes, cause)
		}
	}
	s.follow(s.decidingNames(t, sc), earlier)
}

func (s *causeSearch) follow(names map[string]bool, earlier *assignment) {
	for name := range names {
		s.words[name] = true
		own := earlier.find(name)
		if own != nil {
			s.visit(own, name)
		}
		if own == nil || names["hostvars"] {
			for _, a := range s.walker.run.assigned.of(name) {
				s.visit(a, name)
			}
		}
	}
}

func (s *causeSearch) visit(a *assignment, name string) {
	if s.seen[a] {
		return
	}
	s.seen[a] = true
	if !a.registers(name) {
		s.add(a.task, a.scope, a.earlier)
		return
	}
	s.results = append(s.results, a)
	if len(a.task.ChangedWhen) > 0 {
		s.follow(namesIn(s.walker.quietVariables(a.scope, nil), a.task.ChangedWhen), a)
	}
}

func namesIn(view *vars.View, conditions []value.Node) map[string]bool {
	names := map[string]bool{}
	for _, n := range conditions {
		n.Text = typeTest().ReplaceAllString(n.Text, "")
		view.Mention(names, n, true)
	}
	return names
}

// decidingNames returns the variables that decide whether a task runs, and which facts it sets.
func (s *causeSearch) decidingNames(t *project.Task, sc *scope) map[string]bool {
	view := s.walker.quietVariables(sc, nil)
	names := namesIn(view, sc.keywords.When)
	if t.Loop != nil {
		view.Mention(names, t.Loop.Items, false)
	}
	if t.Module == "set_fact" {
		for _, n := range t.Args {
			view.Mention(names, n, false)
		}
	}
	return names
}
