package ship

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
)

// testLaterWork tests the drop-ins again at the end of the service's stage, if other work follows there, and
// of each later stage that writes one. The host's last task must be the service's.
func (r rollout) testLaterWork(own *recipes.Host) {
	last, place, play := own.Work[len(own.Work)-1], program.UserSite(), program.PlayOf(own)
	ends := program.StageEndsOf[recipes.Host](play.Context(), play, own.Name)
	*ends = append(*ends, func(h *recipes.Host) error {
		later := h.Work
		if h == own {
			later = workAfter(last, later)
		}
		causes := r.dropInWriters(later)
		if h == own && len(later) > 0 { // any of it may write an environment file
			causes = append(causes, last)
		}
		defer program.AddFrom(h, place)()
		r.testDropIns(h, causes)
		return nil
	})
}

// testDropIns adds a test that runs whenever a filter selects one of the causes. Each set of tags gets its own,
// since one with all the tags would be skipped with any of them.
func (r rollout) testDropIns(h *recipes.Host, causes []recipes.Work) {
	test := recipes.RoleFunc(func(h *recipes.Host) error {
		h.Task(r.dropIns())
		return nil
	})
	var sets [][]string
	for _, w := range causes {
		sets = append(sets, w.Tags())
	}
	slices.SortFunc(sets, slices.Compare)
	for _, tags := range slices.CompactFunc(sets, slices.Equal) {
		h.AddError(recipes.Tagged(test, tags...).On(h))
	}
}

// workAfter goes by the title, since another service of the stage moves the work.
func workAfter(last recipes.Work, all []recipes.Work) []recipes.Work {
	i := slices.IndexFunc(all, func(w recipes.Work) bool { return w.Task.String() == last.Task.String() })
	return all[i+1:]
}

func (s Service) dropInWriters(all []recipes.Work) []recipes.Work {
	isDropIn := func(r tasks.Resource) bool { return strings.Contains(r.Name+"/", "/"+s.unitName()+".d/") }
	return slices.DeleteFunc(slices.Clone(all), func(w recipes.Work) bool {
		e, _ := effect.Of(w.Task, "")
		return !slices.ContainsFunc(e.Alters, isDropIn)
	})
}
