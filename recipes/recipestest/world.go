package recipestest

import (
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
)

// World is the simulated hosts of a play, represented by what each probe prints. A
// probe prints the task's "before" sample (see [tasks.Sampler]) until the task is
// applied, and its "after" sample from then on.
//
// Tasks with the same probe see each other's changes. Otherwise a task only affects
// its own probe; use [World.Then] for side effects. But tasks that undo each other's files,
// systemd units, packages or PostgreSQL grants have work to do in every Apply, as on a real host,
// unless a script, a handler or another task in between may have done that work.
// A host that a stage creates exists once that stage has been applied.
//
// Naming a task that the host does not have fails the test, unless [recipes.Host.After],
// [recipes.Play.Result] or a playbook.Task may add it. A World is not safe for concurrent use.
type World struct {
	t    testing.TB
	play *recipes.Play                // as far as a run has built it
	work func() map[[2]string][]place // by host and name; only tests that name a task need it

	repeats func() map[[3]string]bool // see [repeatsOf]
	listed  func() map[stepKey]listedStep

	rebuild program.Rebuild[*recipes.Play] // nil unless the play may depend on results
	whole   bool                           // the first play has all stages, so later builds are only compared with it
	begun   bool                           // the current run has got that play
	stages  []*recipes.Stage               // of all builds
	earlier *recipes.Play                  // see [SimulateAfter]; may be nil
	matched map[[2]string]bool             // by host and name: the tasks that have seen what it has left

	certainErrors map[[2]string]bool // by host and text: those that no earlier task can have fixed

	handlers    map[string][]program.Marker // by host
	dynamic     map[string]bool             // hosts that may get tasks during a run
	interpreted map[string]bool             // hosts that call modules
	framed      bool                        // some have tasks in YAML
	creators    map[string][]string         // by host: the stages that create it

	outputs  map[[2]string]string // of tasks that always run
	unplaced map[[2]string]string // what probes print whose tasks have not been added yet

	opposable map[string][]tasks.Task // by the host that runs them; see [areOpposites]
	reopened  map[string][]reopening  // by that host, too

	order  order
	facts  sampledFacts
	unseen program.Unseen // of all runs, since a later one may skip the task that has made a file

	memory
	then  map[[2]string][]func()
	fails map[[2]string]failures // in the next Apply
	lived map[string]bool        // hosts that an Apply has been through
	made  map[string]bool        // hosts that a stage has made, see recipes.Stage.Creates
	cured bool                   // an Apply has changed something, or had a failure that the test has asked for
}

// What the probe of "handler NAME" prints; see [World.Prints].
const (
	Pending    = program.Pending
	NotPending = program.NotPending
	Satisfied  = program.Satisfied // pending, but no longer needed
)

// Simulate returns simulated hosts to which nothing has been applied yet.
func Simulate(t testing.TB, play *recipes.Play) *World {
	t.Helper()
	w := &World{
		t: t, order: newOrder(), facts: newSampledFacts(), memory: newMemory(), matched: map[[2]string]bool{}, certainErrors: map[[2]string]bool{},
		handlers: map[string][]program.Marker{}, dynamic: map[string]bool{}, interpreted: map[string]bool{},
		outputs: map[[2]string]string{}, unplaced: map[[2]string]string{}, creators: map[string][]string{},
		opposable: map[string][]tasks.Task{}, reopened: map[string][]reopening{},
		then: map[[2]string][]func(){}, fails: map[[2]string]failures{}, lived: map[string]bool{}, made: map[string]bool{},
	}
	w.whole = len(play.Needs()) == 0
	if !w.whole || len(program.OutlineOf(play.Context()).Setters) > 0 {
		w.rebuild = program.RebuildOf[*recipes.Play](program.BuildOf(play.Context()))
	}
	w.adopt(play)
	return w
}

// adopt takes note of the steps of a play, of which it may know some.
func (w *World) adopt(play *recipes.Play) {
	w.stages = append(w.stages, play.Stages...)
	w.play, w.work = play, sync.OnceValue(func() map[[2]string][]place { return workOf(play) })
	w.repeats = sync.OnceValue(func() map[[3]string]bool { return repeatsOf(play) })
	w.listed = sync.OnceValue(func() map[stepKey]listedStep { return listedSteps(play) })
	for host, part := range partsOf(play) {
		for s := range stepsOf(part) {
			w.add(host, s, s.Marker != nil || slices.Contains(slices.Concat(part.Before, part.After, part.Gate), s))
		}
		w.linkUpdate(host, part)
	}
	for _, s := range play.Stages {
		w.order.addHosts(s)
		for _, h := range s.Creates {
			w.creators[h.Name] = append(w.creators[h.Name], s.Name)
		}
	}
	if w.earlier != nil {
		w.inherit()
	}
}

// extend builds the play again during a run.
func (w *World) extend(results map[string]map[string]string) (*recipes.Play, error) {
	if w.whole && !w.begun {
		w.begun = true
		return w.play, nil
	}
	play, err := w.rebuild(merged(w.facts.printed, results))
	if err == nil && !w.whole {
		w.adopt(play)
	}
	return play, err
}

// add records a step. Those that may undo each other share their probe's output.
func (w *World) add(host string, s *program.Step, undoes bool) {
	w.dynamic[host] = w.dynamic[host] || s.Kind == program.After
	w.noteOpposable(hostOf(host, s), s.Task)
	if s.On != nil {
		w.order.addHost(*s.On)
	}
	if sampler, ok := s.Task.(program.FactSampler); ok {
		w.facts.add(host, sampler.SampleFact())
	}
	if s.Marker != nil {
		w.addHandler(host, *s.Marker)
	}
	if s.Flow != nil && s.Flow.Call != nil {
		framed := s.Flow.Call.Frame != nil
		w.dynamic[host], w.interpreted[host], w.framed = w.dynamic[host] || framed, true, w.framed || framed
		for _, hd := range s.Flow.Call.Handlers {
			w.addHandler(host, hd.Marker)
		}
	}
	if undoes {
		for _, p := range places(host, s) {
			w.shared[p.at] = true
		}
	}
}

func (w *World) addHandler(host string, m program.Marker) {
	if !slices.ContainsFunc(w.handlers[host], func(other program.Marker) bool { return other.Name == m.Name }) {
		w.handlers[host] = append(w.handlers[host], m)
	}
}

// Prints sets what the task's probe prints on the host, until the task is applied.
// For "handler NAME", the text is [Pending], [NotPending] or [Satisfied].
// For a deferred task of the host, it is what the source prints
// on all queried hosts (see [World.Answers]).
func (w *World) Prints(host, task, text string) {
	w.t.Helper()
	found := w.find(host, task)
	for _, p := range found {
		w.set(p.at, text)
		w.order.assume(p.host, p.task)
	}
	if len(found) == 0 {
		w.order.unknown = true
		w.unplaced[[2]string{host, task}] = text
	}
}

// Outputs sets what a task that always runs, such as command.Run, prints on the host, or
// the result of a playbook.Call or a playbook.Task, in JSON. For a task that only reads, use [World.Prints].
func (w *World) Outputs(host, task, stdout string) {
	w.t.Helper()
	w.find(host, task)
	w.outputs[[2]string{host, task}] = stdout
}

// Answers sets what the source of the host's deferred task prints on one queried
// host.
func (w *World) Answers(host, task, asked, text string) {
	w.t.Helper()
	found := false
	for _, p := range w.find(host, task) {
		if p.task == nil && p.host == asked {
			w.set(p.at, text)
			found = true
		}
	}
	if !found {
		w.t.Fatalf("host %s: %s does not query %s", host, task, asked)
	}
}

// Then calls f whenever the task is applied on the host. F can simulate side effects
// with [World.Prints].
func (w *World) Then(host, task string, f func()) {
	w.t.Helper()
	w.find(host, task)
	key := [2]string{host, task}
	w.then[key] = append(w.then[key], f)
}

// Fail makes the task fail in the next [World.Apply], without changing anything. As in a run,
// a script that always runs still notifies its handlers. A task that only waits, checks or
// reads fails even if it has succeeded so far; any other needs work to do.
// Of several tasks with that name, each call fails one more, in the order of the run.
//
// The test fails if no Apply follows, or if that has no such task to fail.
func (w *World) Fail(host, task string) {
	w.t.Helper()
	w.addFailure(host, task, &failure{})
}

// FailHalfway is like [World.Fail], but the task fails after a partial change
// that makes its probe print the text.
func (w *World) FailHalfway(host, task, text string) {
	w.t.Helper()
	w.addFailure(host, task, &failure{left: &text})
}

// Ranks sets what every [recipes.Rolling.Rank] prints on the host. The default is
// "free" before the host's first successful Apply, and "0" afterwards.
func (w *World) Ranks(host, word string) {
	w.t.Helper()
	found := false
	for of, part := range partsOf(w.play) {
		if of == host && part.Batches != nil {
			w.set(probeAt(host, part.Rank), word)
			found = true
		}
	}
	if !found {
		w.t.Fatalf("host %s is not part of a rolling update", host)
	}
}

// Pending returns the names of the host's pending handlers, in declared order. It leaves out tasks
// with IfChanged; [World.Check] shows those, and the next [World.Apply] runs them.
func (w *World) Pending(host string) []string {
	var pending []string
	seen := map[string]bool{}
	for _, s := range w.stages {
		for _, h := range s.Hosts {
			for _, hd := range h.Handlers {
				marker := program.Marker{Name: hd.Name, Action: hd.Action}
				if h.Name == host && !seen[hd.Name] && w.prints[probeAt(host, marker.Probe())].text == Pending {
					pending = append(pending, hd.Name)
				}
				seen[hd.Name] = seen[hd.Name] || h.Name == host
			}
		}
	}
	return pending
}

// find returns the tasks of that name.
func (w *World) find(host, task string) []place {
	w.t.Helper()
	found := w.work()[[2]string{host, task}]
	if len(found) == 0 && !w.dynamic[host] && w.rebuild == nil {
		var names []string
		for key := range w.work() {
			if key[0] == host {
				names = append(names, key[1])
			}
		}
		w.t.Fatalf("host %s has no task %q, only:\n%s", host, task, strings.Join(slices.Sorted(slices.Values(names)), "\n"))
	}
	return found
}
