package interp

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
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

// causesOf implements [program.Ordering.DependsOn]. A handler has no causes, since an undo can make it pending.
func causesOf(c *call) []string {
	switch {
	case c.scope.handler:
		return nil
	case len(c.scope.keywords.When) == 0 && c.task.Loop == nil:
		return c.scope.causes
	}
	search := causeSearch{walker: c.walker, seen: map[*assignment]bool{}}
	search.add(c.task, c.scope, c.assignments)
	slices.Sort(search.places)
	return slices.Compact(search.places)
}

// causeSearch follows conditions back to the tasks that have registered their results, also through set_fact.
type causeSearch struct {
	walker *walker
	seen   map[*assignment]bool
	places []string
}

func (s *causeSearch) add(t *project.Task, sc *scope, earlier *assignment) {
	s.places = append(s.places, sc.causes...)
	for name := range s.decidingNames(t, sc) {
		switch a := earlier.find(name); {
		case a == nil || s.seen[a]:
		case a.registers(name):
			s.places = append(s.places, s.walker.run.siteOf(a.task, a.scope).Place)
		default:
			s.seen[a] = true
			s.add(a.task, a.scope, a.earlier)
		}
	}
}

// decidingNames returns the variables that decide whether a task runs, and which facts it sets.
func (s *causeSearch) decidingNames(t *project.Task, sc *scope) map[string]bool {
	view := s.walker.quietVariables(sc, nil)
	names := map[string]bool{}
	for _, n := range sc.keywords.When {
		n.Text = typeTest().ReplaceAllString(n.Text, "")
		view.Mention(names, n, true)
	}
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
