package interp

import (
	"regexp"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/keyword"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// An ordinary task may do the work of a handler:
//
//	- {template: {src: app.j2, dest: /etc/app}, register: config}
//	- {command: app reload, when: config is changed}
//
// If an undo restored the file, no later run would reload it. So the host record has to know of the condition.

var (
	daemonReload = lazyregexp.New(`^([^;&|\n]*/)?systemctl( --system)? daemon-reload\s*$`)
	reloadWord   = lazyregexp.New(`reload|restart|HUP`)
)

// causesToRecord implements [program.Ordering.Causes]. An undo has systemd read its files by itself. A task that
// claims to change nothing is taken for a test of the file, unless it looks like a reload.
func causesToRecord(c *call) []string {
	if !c.isCertain() {
		return nil
	}
	causes := causesOf(c)
	if len(causes) == 0 || anyTextMatches(daemonReload(), c.task.Args...) {
		return nil
	}
	if keyword.IsFalse(c.task.ChangedWhen) && !anyTextMatches(reloadWord(), c.task.Args...) {
		return nil
	}
	return causes
}

func anyTextMatches(pattern *regexp.Regexp, nodes ...value.Node) bool {
	inValue := func(e value.Entry) bool { return anyTextMatches(pattern, e.Value) }
	return slices.ContainsFunc(nodes, func(n value.Node) bool {
		return pattern.MatchString(n.Text) || anyTextMatches(pattern, n.Items...) || slices.ContainsFunc(n.Pairs, inValue)
	})
}

// noteRegistration keeps the place of a task for later plays, which start without assignments.
func noteRegistration(w *walker, t *project.Task, sc *scope) {
	if t.Register == nil || w.ahead != nil {
		return
	}
	place := w.run.siteOf(t, sc).Place
	w.run.with(w.host, func(s *hostState) {
		if s.registeredAt == nil {
			s.registeredAt = map[string]string{}
		}
		s.registeredAt[t.Register.Text] = place
	})
}

// causesOf returns the places of the tasks whose change decides whether a call runs. A handler has none, since an
// undo can make it pending.
func causesOf(c *call) []string {
	if c.scope.handler {
		return nil
	}
	if len(c.scope.keywords.When) == 0 && c.task.Loop == nil {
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
	words := s.decidingWords(t, sc)
	testsChange := words["changed"] || words["change"]
	for word := range words {
		switch a := earlier.find(word); {
		case a == nil && testsChange:
			s.addFromEarlierPlay(word)
		case a == nil || s.seen[a]:
		case !a.registers(word):
			s.seen[a] = true
			s.add(a.task, a.scope, a.earlier)
		case testsChange:
			s.places = append(s.places, s.walker.run.siteOf(a.task, a.scope).Place)
		}
	}
}

func (s *causeSearch) addFromEarlierPlay(name string) {
	s.walker.run.with(s.walker.host, func(state *hostState) {
		if place, known := state.registeredAt[name]; known {
			s.places = append(s.places, place)
		}
	})
}

// decidingWords returns the words that decide whether a task runs, and which facts it sets.
func (s *causeSearch) decidingWords(t *project.Task, sc *scope) map[string]bool {
	view := s.walker.quietVariables(sc, nil)
	words := map[string]bool{}
	for _, n := range sc.keywords.When {
		view.Mention(words, n, true)
	}
	if t.Loop != nil {
		view.Mention(words, t.Loop.Items, false)
	}
	if t.Module == "set_fact" {
		for _, n := range t.Args {
			view.Mention(words, n, false)
		}
	}
	return words
}
