package vars

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// Watch learns what the answers to one question depend on, so that the question need not be
// asked again for each of thousands of tasks. While it watches, values that are named like secrets
// are concealed.
type Watch struct {
	analysis *Analysis
	names    []string
	has      map[string]bool
	relevant map[*value.Entry]bool // whether a mapping has one of the names
	searches bool                  // files were looked for
	lists    bool                  // any name matters
	count    int
}

// Watch returns a watch that has seen nothing yet.
func (s *Analysis) Watch() *Watch {
	return &Watch{analysis: s, has: map[string]bool{}, relevant: map[*value.Entry]bool{}}
}

// During watches the evaluations of f.
func (w *Watch) During(f func()) {
	w.analysis.watched = w
	defer func() { w.analysis.watched = nil }()
	f()
}

func (w *Watch) add(name string) {
	if !w.has[name] {
		w.has[name], w.names, w.lists = true, append(w.names, name), w.lists || name == "vars"
		clear(w.relevant)
	}
}

func (s *Analysis) noteListing() {
	if s.watched != nil {
		s.watched.lists = true
	}
}

// Key returns text that is equal for two views if all that has been watched gives the same in both.
func (w *Watch) Key(v *View) string {
	w.count++
	if w.lists {
		return fmt.Sprint(w.count)
	}
	var key strings.Builder
	versions := 0
	for _, name := range w.names {
		versions += w.analysis.versions[name]
		got, ok := v.scope.Locals.Lookup(name)
		if !ok && v.scope.Magic != nil {
			got, _ = v.scope.Magic.Get(name)
		}
		if !isMissing(got) {
			text, _ := jinja.String(got)
			fmt.Fprintf(&key, "%s=%T%q%v", name, got, text, v.state.ledger().loops[name].place())
		}
		if w.analysis.versions[name] > 0 {
			for _, t := range []*tree[*assignment]{v.state.ledger().set, v.state.ledger().included} {
				for a, _ := t.get(name); a != nil; a = a.earlier {
					if len(a.setter.Doubts) > 0 {
						key.WriteString(strconv.Itoa(len(v.openDoubts(a.setter))))
					}
				}
			}
		}
	}
	for _, g := range v.state.ledger().groups {
		fmt.Fprint(&key, len(v.doubts(declaration{setter: g.setter})), ",")
	}
	fmt.Fprint(&key, " ", len(w.names), versions, w.analysis.epoch)
	for _, mappings := range [][]value.Node{v.scope.Defaults, v.scope.Play, v.scope.Params} {
		for i := range mappings {
			if pairs := mappings[i].Pairs; w.concerns(pairs) {
				fmt.Fprintf(&key, "%p:%d,", pairs, len(v.doubts(declaration{layer: &pairs[0]})))
			}
		}
		key.WriteByte(';')
	}
	if w.searches || w.has["ansible_search_path"] {
		fmt.Fprintf(&key, "%q", v.scope.Search)
	}
	return key.String()
}

func (w *Watch) concerns(pairs []value.Entry) bool {
	if len(pairs) == 0 {
		return false
	}
	relevant, known := w.relevant[&pairs[0]]
	if !known {
		relevant = slices.ContainsFunc(pairs, func(e value.Entry) bool { return w.has[e.Key] })
		w.relevant[&pairs[0]] = relevant
	}
	return relevant
}

func (o *Setter) place() value.Place {
	if o == nil {
		return value.Place{}
	}
	return o.Place
}
