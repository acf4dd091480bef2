package recordscript

import (
	"slices"

	"github.com/hrun-dev/hrun/tasks"
)

// Names returns what the log of a change has in clear text: its paths, its units, and the targets of its links.
func (w Work) Names(c tasks.Change) []string {
	names := slices.Concat(w.Paths, w.Trees)
	for _, u := range w.Units {
		names = append(names, u.Name)
	}
	for _, r := range w.Repeats {
		names = append(names, r.Name)
	}
	for _, s := range c.Steps {
		isLink := slices.Contains([]string{"link", "src", "target"}, s.Field) && len(w.Paths)+len(w.Trees) > 0
		if isLink {
			names = append(names, s.Was, s.Want)
		}
	}
	return names
}
