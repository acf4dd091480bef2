package recipes

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
)

// A task or an action of the user's may keep a value in a function, or behind a lock. Two builds then look the same
// whatever that value is, so hrun compares what their methods return.

// isOpaque reports whether a task of the user's has a function or a lock. Those in hrun's own types hide no content.
func isOpaque(t tasks.Task) bool {
	return stepid.HidesPart(undelegated(t), func(pkg string) bool { return program.IsOwn(pkg + ".") })
}

// hidesContent reports whether the work's fields may be the same for different tasks of the user's.
func (w Work) hidesContent() bool { return w.opaque || w.hasUserMake() }

// warnOfHiddenTwins warns if two tasks with IfChanged look the same, since they get their markers by position.
func (h *Host) warnOfHiddenTwins(members map[*options]*stepid.Member) {
	seen := map[string]bool{}
	for _, w := range h.Work {
		m := members[w.options]
		if m == nil || h.play == nil || !w.hidesContent() {
			continue
		}
		key := m.Line + m.Content.Sum()
		if seen[key] {
			h.play.Warn("%s", warning.VaryingTask.Labelf("%s: several tasks are called %s, and differ only in a function or behind a lock; "+
				"if one fails and their order changes, as in a loop over a map, the next run repeats another; give each its own name", m.Line, w.Task))
			return
		}
		seen[key] = true
	}
}

// noteLocalWork sets [program.Outline.HasLocalWork] if the work runs over a local connection.
func (h *Host) noteLocalWork(w Work) {
	_, on := w.target(h.Host)
	if h.play != nil && on.Connection.Kind == inventory.Local {
		program.OutlineOf(h.play.Context()).HasLocalWork.Store(true)
	}
}

// probeKeeper implements [program.Step.NoteProbe]. It returns nil unless the work is opaque.
func (h *Host) probeKeeper(w Work) func(output string) {
	if !w.opaque || h.play == nil {
		return nil
	}
	key := h.keyOf(w)
	return func(output string) { program.OutlineOf(h.play.Context()).Answers.Store(key, output) }
}

// plannedBy is like [Host.madeBy] for opaque work. Its content is the probe, and the plan for the output of the run.
func (h *Host) plannedBy(w Work) func(map[any]any) (stepid.Content, bool) {
	return func(all map[any]any) (stepid.Content, bool) {
		output, probed := all[h.keyOf(w)].(string)
		if !probed {
			return stepid.Content{}, false
		}
		defer func() { _ = recover() }() // the run has reported it
		change, err := w.Task.Plan(output)
		return stepid.Of(w.Task.Probe(), change, fmt.Sprint(err)), true
	}
}

// content returns what the handler does.
func (hd *Handler) content() (content stepid.Content) {
	interpreted, _ := hd.Action.(program.Interpreted)
	if source, inYAML := interpreted.Source.(program.HandlerSource); inYAML {
		return stepid.Of(hd.Name, hd.Action, source.Values())
	}
	content = stepid.Of(hd.Name, hd.Action)
	if content.Partial {
		defer func() { _ = recover() }() // the run reports it
		content.Texts = append(content.Texts, string(hd.Action.Do()))
	}
	return content
}
