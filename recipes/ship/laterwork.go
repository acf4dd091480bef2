package ship

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// checkLaterWork tests the drop-ins again at the end of the service's stage, if other work follows there, and
// of each later stage that writes one. The host's last task must be the service's.
func (r rollout) checkLaterWork(own *recipes.Host, always bool) {
	last, place, play := own.Work[len(own.Work)-1], program.UserSite(), program.PlayOf(own)
	ends := program.StageEndsOf[recipes.Host](play.Context(), play, own.Name)
	*ends = append(*ends, func(h *recipes.Host) error {
		later := h.Work
		if h == own {
			later = workAfter(last, later)
		}
		writers := slices.DeleteFunc(slices.Clone(later), func(w recipes.Work) bool { return !r.writesDropIn(w.Task) })
		tags := last.Tags()
		switch {
		case len(writers) > 0: // a run may select one without the service
			tags = writers[0].Tags()
		case h != own, len(later) == 0 && !always:
			return nil
		}
		defer program.AddFrom(h, place)()
		if slices.ContainsFunc(writers, leavesReloadToHandler) {
			h.Flush()
		}
		check := recipes.RoleFunc(func(h *recipes.Host) error {
			h.Task(r.dropIns())
			return nil
		})
		return recipes.Tagged(check, tags...).On(h)
	})
}

// workAfter goes by the title, since another service of the stage moves the work.
func workAfter(last recipes.Work, all []recipes.Work) []recipes.Work {
	i := slices.IndexFunc(all, func(w recipes.Work) bool { return w.Task.String() == last.Task.String() })
	return all[i+1:]
}

func (s Service) writesDropIn(t tasks.Task) bool {
	e, _ := effect.Of(t, "")
	return slices.ContainsFunc(e.Alters, func(r tasks.Resource) bool { return strings.Contains(r.Name+"/", "/"+s.unitName()+".d/") })
}

// leavesReloadToHandler reports whether systemd reads the work's drop-in only when a handler restarts the service.
func leavesReloadToHandler(w recipes.Work) bool {
	_, reloads := w.Task.(systemd.DropIn)
	return !reloads && len(w.Notify) > 0
}
