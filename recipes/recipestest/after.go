package recipestest

import (
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/secondrun"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/archive"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
)

// SimulateAfter returns simulated hosts to which an earlier play has been applied,
// to show the effect of changing a recipe or its parameters. Tasks of the two plays
// are matched by name, those of package file also by their path, and a packages.Set by
// its packages. A script with another guard, and an archive or a checkout from another
// source, run as on a new host. If the earlier sample cannot show the effect of an edit,
// as for a user's new group, the task only goes from "different" to "in sync".
// The earlier release of a ship.Service is the healthy one, to which a host rolls back.
//
// A file that neither play writes counts as empty, so an edited file.Replace shows no work there.
// Likewise, only what the plays make is there for a drop-in with Only or a grant with Exact to remove.
// The tasks that a function of [recipes.Host.After] adds find a new host.
func SimulateAfter(t testing.TB, earlier, play *recipes.Play) *World {
	t.Helper()
	before, w := Simulate(t, earlier), Simulate(t, play)
	if len(earlier.Needs()) > 0 || before.framed { // only a run shows all its stages, or what its YAML does
		before.order.unknown = true // its hosts need not have been new
		before.Apply()
		earlier = before.play
	}
	for where, out := range before.prints {
		if before.framed && out.text == program.StoodIn {
			w.prints[where] = out
		}
	}
	for _, s := range earlier.Stages {
		for _, h := range s.Creates {
			w.made[h.Name] = true
		}
	}
	w.facts.printed = before.facts.leftBy(earlier)
	w.facts.stale = before.facts.stale
	w.unseen = before.unseen
	w.refresh()
	w.earlier = earlier
	w.inherit()
	return w
}

// edition is the plain steps that one host runs before and after an edit of the recipe.
type edition struct {
	host           string
	earlier, later []ownedStep
}

// isHeir reports whether a later step has yet to see what the earlier ones have left.
func (w *World) isHeir(s ownedStep) bool { return !w.matched[[2]string{s.owner, s.Title}] }

// inherit lets the tasks that are new to the world see what the earlier play has left.
func (w *World) inherit() {
	namesakes := workOf(w.earlier)
	for host, part := range partsOf(w.earlier) {
		skipped := rescuesOf(part)
		for s := range stepsOf(part) {
			w.lived[host] = true
			if s.On != nil && s.On.Connection.Kind == inventory.Local { // the new play may not repeat it
				w.unseen.Files = true
			}
			if s.Kind != program.Try && s.Kind != program.Barrier {
				w.order.assume(hostOf(host, s), s.Task)
			}
			if key := [2]string{host, s.Title}; !skipped[s] && !w.matched[key] {
				w.applied(host, s, namesakes[key])
			}
		}
	}
	earlier := stepsByHost(w.earlier)
	for host, later := range stepsByHost(w.play) {
		e := edition{host, plain(earlier[host]), plain(later)}
		w.inheritFiles(e)
		w.inheritPackages(e, namesakes)
		w.inheritOpposites(e, standingAfter(earlier[host]))
		w.inheritDatabases(e)
	}
	if w.rebuild != nil || len(w.facts.samples) > 0 {
		for key := range w.work() {
			w.matched[key] = true
		}
	}
}

func rescuesOf(part *program.Part) map[*program.Step]bool {
	rescues := map[*program.Step]bool{}
	for s := range stepsOf(part) {
		if s.Block != nil {
			for rescue := range program.Walk(s.Block.Rescue...) {
				rescues[rescue] = true
			}
		}
	}
	return rescues
}

// applied lets the later tasks with the name of an earlier play's step see what that has left.
func (w *World) applied(host string, s *program.Step, namesakes []place) {
	key := [2]string{host, s.Title}
	for _, done := range places(host, s) {
		if !hasSample(done.task) {
			continue
		}
		left := w.leftBy(done.at, done.task)
		seen := map[at]bool{} // many tasks of one name may share a probe
		for _, p := range w.work()[key] {
			isEdited := !slices.ContainsFunc(namesakes, func(old place) bool { return old.at == p.at && reflect.DeepEqual(old.task, p.task) })
			switch {
			case s.Flow != nil && p.at != done.at: // a module's call is the same only with the same arguments
			case isEdited && p.task != nil && s.Flow == nil && s.Marker == nil:
				w.appliedBeforeEdit(done.task, p)
			case seen[p.at]:
			case p.at == done.at, p.task == nil, !isOtherWork(done.task, p.task) && canPlan(p.task, left):
				seen[p.at] = true
				w.done(p.at, done.task, left)
			}
		}
	}
}

// leftBy returns what the probe prints after a task of an earlier play. One that a namesake has satisfied changes nothing.
func (w *World) leftBy(where at, t tasks.Task) string {
	isNamesake := func(o ownOutput) bool { return o.name == t.String() }
	if slices.ContainsFunc(w.prints[where].own, isNamesake) {
		text, _ := w.get(where, t)
		change, err := plan(t, text)
		if err == nil && change.Empty() {
			return text
		}
	}
	_, left := sampleOf(t)
	return left
}

func (w *World) appliedBeforeEdit(earlier tasks.Task, p place) {
	output, differs := outputAfterEdit(earlier, p.task)
	_, left := sampleOf(earlier)
	switch {
	case differs && output == left:
		w.done(p.at, earlier, output)
	case differs:
		w.undo(p.at, p.task, output)
	}
}

// inheritPackages lets the edited sets see the packages of the earlier play, and of the sets before them.
func (w *World) inheritPackages(e edition, namesakes map[[2]string][]place) {
	for i, s := range e.later {
		set, isSet := s.Task.(packages.Set)
		if !isSet || !w.isHeir(s) || namesakes[[2]string{s.owner, s.Title}] != nil {
			continue
		}
		output, related := packagesAfter(tasksOf(slices.Concat(e.earlier, e.later[:i])), set)
		if related {
			w.undo(probeAt(e.host, set.Probe()), set, output)
		}
	}
}

// inheritFiles lets the edited tasks see the files of the earlier play. A sample does not have all of their content,
// and the tasks of one path may have different names. A changed archive is extracted again.
func (w *World) inheritFiles(e edition) {
	outputs := secondrun.AfterChange(withTops(tasksOf(e.earlier)), tasksOf(e.later))
	var rewritten []effect.Resource
	for i, s := range e.later {
		output, predicted := outputs[i]
		if x, is := s.Task.(archive.Extracted); is && slices.Contains(rewritten, effect.Resource{Kind: effect.Path, Name: x.Source}) {
			output, _ = x.Sample()
			predicted = true
		}
		if !predicted {
			continue
		}
		rewritten = append(rewritten, rewrittenBy(s.Task, output)...)
		if w.isHeir(s) {
			w.correct(s, output)
		}
	}
}

// withTops follows all recursive permissions with those of their own path, since only these have a model.
func withTops(list []tasks.Task) (all []tasks.Task) {
	for _, t := range list {
		all = append(all, t)
		if p, is := byValue(t).(file.Permissions); is && p.Recursive {
			p.Recursive = false
			all = append(all, p)
		}
	}
	return all
}

// rewrittenBy returns what a task alters, unless it only sets a mode or an owner.
func rewrittenBy(t tasks.Task, output string) []effect.Resource {
	change, _ := t.Plan(output) // the run reports the error
	if !slices.ContainsFunc(change.Steps, func(s tasks.Step) bool { return s.Field != "mode" && s.Field != "owner" }) {
		return nil
	}
	e, _ := effect.Of(t, output)
	return e.Alters
}

// correct gives a task a predicted output. If its sample already shows work, it keeps that, so that users' golden files
// stay valid.
//
// A predicted error counts only if it is about the kind of file. Any other may come from content that a real host has,
// but that neither play has written.
func (w *World) correct(s ownedStep, predicted string) {
	where := probeAt(hostOf(s.owner, s.Step), s.Task.Probe())
	_, err := s.Task.Plan(predicted)
	_, isLink := s.Task.(file.Link)
	switch {
	case err == nil && !w.showsWork(where, s.Task):
		w.undo(where, s.Task, predicted)
	case err != nil && (isLink || errors.As(err, new(*file.KindError))):
		w.undo(where, s.Task, predicted)
		w.certainErrors[[2]string{s.owner, err.Error()}] = true
	}
}

func (w *World) showsWork(where at, t tasks.Task) bool {
	change, err := t.Plan(w.current(where, t))
	return err == nil && !change.Empty()
}

// current returns what the probe of a task would print now.
func (w *World) current(where at, t tasks.Task) string {
	output, known := w.get(where, t)
	if !known {
		output, _ = sampleOf(t)
	}
	return output
}

// ownedStep is a step with the host whose work it is.
type ownedStep struct {
	*program.Step
	owner     string
	mayNotRun bool // it is in a rescue, or around the work of a rolling update
}

// isPlain reports whether the step is a task that the play runs if none fails.
func (s ownedStep) isPlain() bool {
	return s.Task != nil && s.Flow == nil && s.Marker == nil && !s.mayNotRun
}

func plain(steps []ownedStep) []ownedStep {
	return slices.DeleteFunc(slices.Clone(steps), func(s ownedStep) bool { return !s.isPlain() })
}

// stepsByHost returns the steps of a play, by the host that runs them.
func stepsByHost(play *recipes.Play) map[string][]ownedStep {
	all := map[string][]ownedStep{}
	for owner, part := range partsOf(play) {
		for _, s := range ownedSteps(owner, part) {
			host := hostOf(owner, s.Step)
			all[host] = append(all[host], s)
		}
	}
	return all
}

func ownedSteps(owner string, part *program.Part) (all []ownedStep) {
	rescues := rescuesOf(part)
	for s := range program.Walk(part.Work...) {
		all = append(all, ownedStep{s, owner, rescues[s]})
	}
	for s := range program.Walk(slices.Concat(part.Before, part.After, part.Gate)...) {
		all = append(all, ownedStep{s, owner, true})
	}
	return all
}

func tasksOf(steps []ownedStep) (all []tasks.Task) {
	for _, s := range steps {
		all = append(all, s.Task)
	}
	return all
}
