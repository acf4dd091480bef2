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
	testWord     = lazyregexp.New(`^(cat|grep|diff|stat|ls)\s|(^|[\s-])(-t|(config)?test|check\w*|validate|verify|status|version)(\s|$)`)
)

// causesToRecord implements [program.Ordering.Causes]. An undo has systemd read its files by itself. Reloads often
// have "changed_when: false" too, so that alone does not make a task a mere test of the file.
func causesToRecord(c *call) []string {
	if !c.isCertain() {
		return nil
	}
	causes := causesOf(c)
	if len(causes) == 0 || anyTextMatches(daemonReload(), c.task.Args...) {
		return nil
	}
	isTest := anyTextMatches(testWord(), c.task.Args...) && !anyTextMatches(reloadWord(), c.task.Args...)
	if isTest && keyword.IsFalse(c.task.ChangedWhen) {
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

// provenance has the places of the tasks that a variable tells about.
type provenance struct {
	results []string // it is their result
	changes []string // it is a fact that depends on whether they have changed something
}

// provenances has those of variables, by name.
type provenances map[string]provenance

func (ps provenances) with(name string, p provenance) provenances {
	if ps == nil {
		ps = provenances{}
	}
	ps[name] = p
	return ps
}

// noteProvenance is for later plays and other hosts, which do not see the assignments of this walker.
func noteProvenance(w *walker, t *project.Task, sc *scope) {
	if w.ahead != nil {
		return
	}
	if t.Module == "set_fact" {
		changes := searchCauses(w, t, sc, nil)
		for _, arguments := range t.Args {
			for _, fact := range arguments.Pairs {
				w.run.setProvenance(w.host, fact.Key, provenance{changes: changes})
			}
		}
	}
	if t.Register != nil {
		w.run.setProvenance(w.host, t.Register.Text, provenance{results: []string{w.run.siteOf(t, sc).Place}})
	}
}

func (r *Run) setProvenance(host, name string, p provenance) {
	r.with(host, func(s *hostState) {
		s.provenances = s.provenances.with(name, p)
		all := r.provenances[name]
		r.provenances = r.provenances.with(name, provenance{distinctPlaces(all.results, p.results), distinctPlaces(all.changes, p.changes)})
	})
}

func distinctPlaces(lists ...[]string) []string {
	places := slices.Concat(lists...)
	slices.Sort(places)
	return slices.Compact(places)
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
	return searchCauses(c.walker, c.task, c.scope, c.assignments)
}

func searchCauses(w *walker, t *project.Task, sc *scope, earlier *assignment) []string {
	search := causeSearch{walker: w, seen: map[*assignment]bool{}}
	search.add(t, sc, earlier)
	return distinctPlaces(search.places)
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
		case a == nil:
			s.addNoted(word, words["hostvars"], testsChange)
		case s.seen[a]:
		case !a.registers(word):
			s.seen[a] = true
			s.add(a.task, a.scope, a.earlier)
		case testsChange:
			s.places = append(s.places, s.walker.run.siteOf(a.task, a.scope).Place)
		}
	}
}

// addNoted adds what [noteProvenance] has kept about a variable.
func (s *causeSearch) addNoted(name string, ofAnyHost, testsChange bool) {
	r := s.walker.run
	r.with(s.walker.host, func(state *hostState) {
		p := state.provenances[name]
		if ofAnyHost {
			p = r.provenances[name]
		}
		s.places = append(s.places, p.changes...)
		if testsChange {
			s.places = append(s.places, p.results...)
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
