package recipestest

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/simulation"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// hosts is a World during one run.
type hosts struct {
	world  *World
	memory memory // in check mode, a copy
	check  bool
	events []report.Event // of tasks
}

var _ simulation.Hosts = (*hosts)(nil)

// misuseError fails the test, and not just the task.
type misuseError string

func (e misuseError) Error() string { return string(e) }

func noSample(t simulation.Task, advice string) error {
	return misuseError(fmt.Sprintf("host %s: %s is not a tasks.Sampler: %s", t.Host, t.Task, advice))
}

func (h *hosts) Report(e report.Event) {
	if e.Kind == report.Task {
		h.events = append(h.events, e)
	}
}

func (h *hosts) saw(match func(report.Event) bool) bool { return slices.ContainsFunc(h.events, match) }

func (h *hosts) Exists(host string) bool {
	if !h.check || h.world.made[host] || h.world.lived[host] {
		return true
	}
	return !slices.ContainsFunc(h.world.play.Stages, func(s *recipes.Stage) bool {
		return slices.ContainsFunc(s.Creates, func(in inventory.Host) bool { return in.Name == host }) &&
			h.saw(func(e report.Event) bool { return e.Stage == s.Name && differs(e) })
	})
}

func (h *hosts) Probe(t simulation.Task) (string, error) {
	where := at{t.Host, t.Task.Probe()}
	if output, known := h.memory.get(where, t.Task.String()); known {
		return output, nil
	}
	sampler, ok := t.Task.(tasks.Sampler)
	if !ok {
		return "", noSample(t, "use World.Prints to say what its probe prints")
	}
	before, _ := sampler.Sample()
	h.memory.set(where, before)
	return before, nil
}

func (h *hosts) Apply(t simulation.Task, c tasks.Change, notify []*recipes.Handler) error {
	where, key := at{t.Host, t.Task.Probe()}, [2]string{t.Owner, t.Name}
	if f, fails := h.world.fails[key]; fails {
		if f.left != nil {
			h.Notify(t.Host, notify)
			h.memory.set(where, *f.left)
		}
		return errors.New("the apply script failed")
	}
	h.Notify(t.Host, notify)
	if sampler, ok := t.Task.(tasks.Sampler); ok {
		_, after := sampler.Sample()
		h.memory.done(where, t.Task.String(), after)
	} else if len(h.world.then[key]) == 0 {
		return noSample(t, "use World.Then to say what its probe prints once it is applied")
	}
	if c.Reboots > 0 {
		h.reboot(t.Host)
	}
	for _, f := range h.world.then[key] {
		f()
	}
	return nil
}

// reboot satisfies the pending handlers that can tell that they are no longer needed.
func (h *hosts) reboot(host string) {
	for p := range placesOf(h.world.play) {
		d, ok := p.task.(recipes.Debt)
		if ok && p.host == host && h.memory.prints[p.at] == recipes.Owed && d.Handler.Action.Paid() != "" {
			h.memory.set(p.at, recipes.PaidSince)
		}
	}
}

func (h *hosts) Notify(host string, handlers []*recipes.Handler) {
	for _, hd := range handlers {
		h.memory.set(at{host, recipes.Debt{Handler: hd}.Probe()}, recipes.Owed)
	}
}

func (h *hosts) Query(host string, source sh.Script) (string, error) {
	if output, known := h.memory.prints[at{host, source}]; known {
		return output, nil
	}
	return "", errors.New("its output is unknown (see World.Prints)")
}

func (h *hosts) Rank(host string, script sh.Script) string {
	switch word, known := h.memory.prints[at{host, script}]; {
	case known:
		return word
	case h.world.lived[host]:
		return "0"
	}
	return "free"
}

// assumed starts the field of a step that stands for an unknown change. The error of
// Plan follows it.
const assumed = "\x00"

func (h *hosts) Assume(stage, host string, probable tasks.Change, err error) (tasks.Change, error) {
	changed := h.world.cured || h.saw(func(e report.Event) bool { return differs(e) && (e.Stage != stage || e.Host == host) })
	if !changed || errors.As(err, new(misuseError)) {
		return probable, err
	}
	return tasks.Change{Steps: append([]tasks.Step{{Field: assumed + err.Error()}}, probable.Steps...)}, nil
}
