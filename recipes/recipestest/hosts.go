package recipestest

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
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
	story  story
	misuse error // the first one

	differed, undone tally
	acted            bool               // it has done more than refuse tasks, which fixes nothing
	turns            []turn             // of an Apply, in order
	changed          map[[3]string]bool // by owner, ID and name; see [hosts.restoreAfterEvent]
}

// tally says where some kind of result has occurred.
type tally struct {
	hosts  map[string]bool
	stages map[string]map[string]bool // with their hosts
}

func (t *tally) add(e report.Event) {
	if t.hosts == nil {
		t.hosts, t.stages = map[string]bool{}, map[string]map[string]bool{}
	}
	if t.stages[e.Stage] == nil {
		t.stages[e.Stage] = map[string]bool{}
	}
	t.hosts[e.Host], t.stages[e.Stage][e.Host] = true, true
}

var _ simulation.Hosts = (*hosts)(nil)

// misuseError fails the test, and not just the task.
type misuseError string

func (e misuseError) Error() string { return string(e) }

func noSample(t simulation.Task, advice string) error {
	return misuseError(fmt.Sprintf("host %s: %s is not a tasks.Sampler: %s", t.Host, t.Task, advice))
}

func (h *hosts) Report(e report.Event) {
	if e.Kind != report.Task {
		return
	}
	if misuse, ok := errors.AsType[misuseError](e.Err); ok && h.misuse == nil {
		h.misuse = misuse
	}
	if !h.check {
		h.turns = withOutcome(h.turns, e)
		h.restoreAfterEvent(e)
	}
	f := h.failureOf(simulation.Task{Owner: e.Host, Name: e.Task, ID: e.ID})
	if f != nil && (e.Result == report.Failed || e.Result == report.Rescued) {
		f.id = e.ID // it may have failed before it could be applied
	}
	h.acted = h.acted || f != nil || e.Result == report.Changed // a test that asks for a failure expects a retry to work
	// A simulated host has no files to forecast, so any repeat would wait for the changes before it.
	if e.Result != report.Waiting || !h.world.repeats()[[3]string{e.Stage, e.Host, e.ID}] {
		h.story.add(e)
	}
	if differs(e) {
		h.differed.add(e)
	}
	if e.Result == report.Failed || e.Result == report.Skipped {
		h.undone.add(e)
	}
}

func (h *hosts) Exists(host string) bool {
	if !h.check || h.world.made[host] || h.world.lived[host] {
		return true
	}
	return !slices.ContainsFunc(h.world.creators[host], func(stage string) bool { return h.differed.stages[stage] != nil })
}

func (h *hosts) Probe(t simulation.Task) (string, error) {
	output, err := h.printed(t)
	if err != nil || h.failureOf(t) == nil {
		return output, err
	}
	return h.failProbe(t, output)
}

// printed returns what the task's probe prints, unless it fails.
func (h *hosts) printed(t simulation.Task) (string, error) {
	where, key := probeAt(t.Host, t.Task.Probe()), [2]string{t.Owner, t.Name}
	if h.world.dynamic[t.Owner] {
		h.world.noteOpposable(t.Host, t.Task) // the run may have added it
	}
	if text, ok := h.world.unplaced[key]; ok {
		h.memory.set(where, text)
		h.world.set(where, text) // a check has its own copy
		delete(h.world.unplaced, key)
	}
	output, known := h.memory.get(where, t.Task)
	if !known { // a check has copied the memory before the stages of a later build were added
		output, known = h.world.get(where, t.Task)
	}
	if known {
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
	where, key := probeAt(t.Host, t.Task.Probe()), [2]string{t.Owner, t.Name}
	h.acted = true
	if f := h.failureOf(t); f != nil {
		f.id = t.ID
		if f.left != nil || c.Always { // no probe can show that such a script has changed nothing
			h.Notify(t.Host, notify)
			h.world.restoreAfterChange(t)
		}
		if f.left != nil {
			h.memory.set(where, *f.left)
		}
		return errors.New("the apply script failed")
	}
	h.Notify(t.Host, notify)
	h.world.restoreAfterChange(t)
	if sampler, ok := t.Task.(tasks.Sampler); ok {
		_, after := sampler.Sample()
		h.memory.done(where, t.Task, after)
		h.world.undoOpposites(t)
	} else if len(h.world.then[key]) == 0 && !c.Always {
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

func (h *hosts) Output(t simulation.Task) string { return h.world.outputs[[2]string{t.Owner, t.Name}] }

// reboot satisfies the pending handlers that can tell that they are no longer needed.
func (h *hosts) reboot(host string) {
	for _, m := range h.world.handlers[host] {
		if where := probeAt(host, m.Probe()); h.memory.prints[where].text == Pending && m.Action.Paid() != "" {
			h.memory.set(where, Satisfied)
		}
	}
}

func (h *hosts) Notify(host string, handlers []*recipes.Handler) {
	for _, hd := range handlers {
		h.memory.set(probeAt(host, h.marker(host, hd.Name, hd.Action).Probe()), Pending)
	}
}

// marker returns a handler's marker. An interpreter knows only its name, and leaves the action nil.
func (h *hosts) marker(host, name string, action tasks.Action) program.Marker {
	if action == nil {
		h.world.addHandler(host, program.Marker{Name: name, Action: program.Interpreted{}})
		all := h.world.handlers[host]
		return all[slices.IndexFunc(all, func(m program.Marker) bool { return m.Name == name })]
	}
	return program.Marker{Name: name, Action: action}
}

func (h *hosts) Records(host string) (names []string) {
	for _, m := range h.world.handlers[host] {
		if text := h.memory.prints[probeAt(host, m.Probe())].text; h.world.interpreted[host] && (text == Pending || text == Satisfied) {
			names = append(names, m.Name)
		}
	}
	return names
}

func (h *hosts) Drop(host string, names []string) {
	for _, name := range names {
		h.memory.set(probeAt(host, h.marker(host, name, nil).Probe()), NotPending)
	}
}

func (h *hosts) Query(host string, source sh.Script) (string, error) {
	if output, known := h.memory.prints[probeAt(host, source)]; known {
		return output.text, nil
	}
	return "", errors.New("its output is unknown (see World.Prints)")
}

func (h *hosts) Rank(host string, script sh.Script) string {
	switch word, known := h.memory.prints[probeAt(host, script)]; {
	case known:
		return word.text
	case h.world.lived[host]:
		return "0"
	}
	return "free"
}

// assumed starts the field of a step that stands for an unknown change. The error of
// Plan follows it.
const assumed = "\x00"

func (h *hosts) Assume(stage, host string, probable tasks.Change, err error) (tasks.Change, error) {
	if failed, ok := errors.AsType[probeError](err); ok {
		if h.failureOf(failed.task) == nil { // it was probed together with a namesake, which has taken the failure
			return tasks.Change{}, nil
		}
		return probable, err
	}
	stages := h.differed.stages
	elsewhere := len(stages) > 1 || len(stages) == 1 && stages[stage] == nil
	changed := h.world.cured || elsewhere || stages[stage][host]
	if !changed || h.world.certainErrors[[2]string{host, err.Error()}] || errors.As(err, new(misuseError)) {
		return probable, err
	}
	return tasks.Change{Steps: append([]tasks.Step{{Field: assumed + err.Error()}}, probable.Steps...)}, nil
}
