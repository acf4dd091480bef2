package explain

import (
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/lint"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/text/spelling"
)

// strayNotes names the files that set a variable of the answer, but belong to no group or host. Those of other
// hosts are left out unless they look misspelled, since a project may have many for another inventory.
func (in *inquiry) strayNotes(strays []lint.Stray, loader *project.Loader) (notes []string) {
	for _, s := range strays {
		if s.Kind == "host" && s.Nearest != in.Host || s.Kind == "group" && in.analysis.Regrouping(s.Name) != "" {
			continue
		}
		root, _ := loader.File(s.File) // no run reads it, so it may be broken
		for _, e := range root.Pairs {
			if slices.ContainsFunc(in.answer.Results, func(r *Result) bool { return r.usesAny([]string{e.Key}) }) {
				notes = append(notes, fmt.Sprintf("%s sets %s, but is not read, because the inventory has no %s %s%s",
					source(e.Place), e.Key, s.Kind, s.Name, spelling.Suggestion(s.Nearest)))
			}
		}
	}
	return notes
}

// NeedsFacts reports whether the host's facts may make more of the answer known.
func (a *Answer) NeedsFacts() bool {
	return slices.ContainsFunc(a.Results, func(r *Result) bool { return r.Status == Unknown && r.Reason == interp.UnknownFacts })
}
