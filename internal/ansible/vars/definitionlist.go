package vars

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/value"
)

// definitionList collects the result of one call of [View.Definitions].
type definitionList struct {
	view   *View
	name   string
	all    []*Definition
	counts bool // the next one may
	number int  // among the lists of the analysis
}

// atPlace has the definitions from one place that are in the latest list.
type atPlace struct {
	list        int
	definitions []*Definition
}

// lastListed is how an assignment was last listed. Every later task lists it again, and nearly
// always in the same way.
type lastListed struct {
	counting, overridden *Definition
	place                *atPlace
}

func (v *View) newDefinitionList(name string) *definitionList {
	v.run.analysis.lists++
	return &definitionList{view: v, name: name, counts: true, number: v.run.analysis.lists}
}

// addFinal adds a value that has no declaration.
func (l *definitionList) addFinal(by Setter) {
	l.add(&Definition{Setter: by, Counts: true}, l.at(by.Place))
	l.counts = len(by.Doubts) > 0
}

func (l *definitionList) addDeclared(d *declaration) {
	if d.isFinal && d.setter == nil && slices.ContainsFunc(l.all, (*Definition).isCacheable) { // the same again, as a fact
		return
	}
	isReplaced := d.replaced && len(l.all) > 0 && len(l.all[len(l.all)-1].Doubts) == 0
	def, at := l.definition(d, l.counts && !isReplaced)
	added := l.add(def, at)
	if added && def.Counts {
		merges := l.view.run.config.Merge && def.Value != nil && def.Value.Kind == value.Mapping
		l.counts = len(def.Doubts) > 0 || merges
	}
}

// add reports whether a definition is new. A role's variables are in the scope twice, and a loop assigns
// for each item.
func (l *definitionList) add(d *Definition, at *atPlace) bool {
	if at.list != l.number {
		*at = atPlace{l.number, at.definitions[:0]}
	}
	if slices.ContainsFunc(at.definitions, func(earlier *Definition) bool { return earlier.repeats(d) }) {
		return false
	}
	at.definitions = append(at.definitions, d)
	l.all = append(l.all, d)
	return true
}

func (l *definitionList) at(place value.Place) *atPlace {
	places := l.view.run.analysis.places
	if places[place] == nil {
		places[place] = &atPlace{}
	}
	return places[place]
}

// definition returns that of a declaration, if possible the same as in an earlier list.
func (l *definitionList) definition(d *declaration, counts bool) (*Definition, *atPlace) {
	last := d.last
	if last == nil {
		last = &lastListed{}
	}
	def := &last.overridden
	if counts {
		def = &last.counting
	}
	if *def == nil || !slices.Equal((*def).Doubts, l.view.openDoubts(d.setter)) {
		*def = l.view.definition(l.name, *d, counts)
		last.place = l.at((*def).Place)
	}
	return *def, last.place
}
