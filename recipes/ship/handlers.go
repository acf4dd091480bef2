package ship

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// flushOthers runs the handlers declared so far, since the service may depend on them. That leaves only
// its own for the flushes of the switch and the rollback, so no other handler can fail those.
//
// The service's own handlers cannot run before it has its unit. So they are taken out of all earlier
// flushes, such as those of another service, and declared again after them. A flush thus still covers
// exactly the handlers declared before it, which saved plans rely on when they reorder a host's work.
func (s Service) flushOthers(h *recipes.Host) {
	var own, others []*recipes.Handler
	for _, hd := range h.Handlers {
		if s.owns(hd.Action) {
			own = append(own, hd)
		} else {
			others = append(others, hd)
		}
	}
	h.Handlers = others
	h.Flush()
	h.Handlers = slices.Concat(others, own)
	for _, hd := range own {
		h.Work = slices.DeleteFunc(h.Work, func(w recipes.Work) bool { return runsHandler(w, hd) })
	}
}

// owns reports whether the action of a handler restarts or reloads the service, or is a script that names it.
func (s Service) owns(do tasks.Action) bool {
	_, action := program.UserOf(do)
	script, isScript := action.(command.Action)
	return s.restartedBy(do) || isScript && slices.Contains(word().FindAllString(script.Directory+" "+string(script.Script), -1), s.Name)
}

// restartedBy reports whether the action of a handler restarts or reloads the service.
func (s Service) restartedBy(do tasks.Action) bool {
	_, action := program.UserOf(do)
	switch action {
	case systemd.Restart(s.Name), systemd.Restart(s.unitName()), systemd.Reload(s.Name), systemd.Reload(s.unitName()):
		return true
	}
	return false
}

var word = lazyregexp.New(`[\w-]+`)

// runsHandler reports whether the work is the handler's part of a flush.
func runsHandler(w recipes.Work, hd *recipes.Handler) bool {
	flushed, ok := w.Task.(interface{ File() string })
	return ok && flushed.File() == program.Marker{Name: hd.Name}.File()
}
