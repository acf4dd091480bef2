package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/definition"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/oldformat"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/rename"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/seal"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
)

// planKeySize is the size in bytes of a new secret [plan.KeyName].
const planKeySize = 32

// pinned completes a plan, given the sources of the check that has found its tasks.
func (j *Job) pinned(ctx context.Context, made plan.Plan, sources []planinput.Source) plan.Plan {
	key := j.planKey(ctx, !j.preview)
	made.Pins.Values = key.Encrypt(j.book.Values().Recorded(key.ID() == ""))
	if slices.ContainsFunc(made.Tasks, isInexact) {
		in := j.inputs(ctx, made.Tasks, sources, nil)
		made.Pins.Inputs = j.digestsOf(in, key)
		if sources != nil {
			made.Pins.Deferred = j.deferredDigests(in, key)
			made.Snapshot = j.snapshot(in, key)
		}
	}
	made.Pins.JobTokens = planinput.PlainTokens()
	made.Order = j.savedOrder(key)
	made.Rollbacks = j.savedRollbacks(key)
	made.Places = j.places()
	if made.Pins.Values != "" || made.Pins.Inputs != nil {
		made.Pins.Key = key.ID()
	}
	return made.Keyed(key.Secret)
}

// replay makes the job's templates get the clock and the random values of a plan.
func (j *Job) replay(ctx context.Context, made plan.Plan) (err error) {
	var values map[string][]byte
	if key, known := j.keyOf(ctx, made); known && made.Pins.Values != "" {
		if values, err = key.Decrypt(made.Pins.Values); err != nil {
			return fmt.Errorf("the recorded values of the plan are damaged: %w", err)
		}
		// Without a key, only the job that has made the plan has its random values.
		if own := j.book.Values().Recorded(false); key.ID() == "" && own != nil {
			maps.Copy(own, values)
			values = own
		}
	}
	j.book.Values().Replay(values)
	return nil
}

// comparePinned compares a plan with the check that has just ended, given the sources of that. It replaces
// the check's tasks with those that the run is to be held to, or sets its error to a [*plan.StaleError].
func (j *Job) comparePinned(ctx context.Context, made plan.Plan, s checked, sources []planinput.Source) checked {
	var stale plan.StaleError
	var in *planinput.Inputs
	var added []plan.Task
	s.tasks, added = oldformat.SplitAdded(made.Tasks, s.tasks)
	made.Tasks = rename.Positions(rename.AwaitedFile(made.Tasks, s.tasks), s.tasks)
	if key, known := j.keyOf(ctx, made); known {
		made.Tasks = withDigests(made.Tasks, s.tasks, key)
		s.guard, s.err = j.newGuard(made, key)
		if s.err != nil {
			s.err = j.request.abort(s.err)
			return s
		}
		if made.Pins.Inputs != nil {
			in = j.inputs(ctx, slices.Concat(made.Tasks, added), sources, s.guard)
			stale.Inputs = j.compareInputs(made, in, key)
		}
		lines, hidden := j.arguments.changes(made.Tasks, s.tasks, key, j.book.Applied().Moved)
		stale.Inputs = append(stale.Inputs, lines...)
		s.otherArguments = hidden
	} else {
		j.request.warn(errNoPlanKey)
	}
	found := s.tasks
	s.tasks, stale.Differences = j.compare(made, found)
	if stale.Differences != nil {
		if in == nil {
			in = j.inputs(ctx, made.Tasks, sources, nil)
		}
		made.Tasks = rename.Tasks(made.Tasks, found, j.book.Applied().Moved, in.IdleNames)
		made.Tasks = rename.Labels(made.Tasks, found, in.Delegated)
		s.tasks, stale.Differences = j.compare(made, found)
	}
	if made.NamesDelegates {
		elsewhere := targetDifferences(made.Tasks, j.delegates.addedTo(found), j.book.Applied().Moved)
		stale.Differences = append(stale.Differences, elsewhere...)
	}
	if !slices.ContainsFunc(made.Tasks, func(t plan.Task) bool { return t.Varies }) { // there, the lines rule out consent
		stale.Inputs = withoutRetitled(stale.Inputs, stale.Differences)
		if stale.Differences != nil && in != nil && in.PinsEverything {
			stale.Inputs = planinput.WithoutUnpinned(stale.Inputs, made.Pins.Inputs)
		}
	}
	s.saved = made.Tasks
	if stale.Differences != nil || stale.Inputs != nil {
		var err error
		s.tasks, err = j.consentToVarying(ctx, made.Tasks, s.tasks, &stale)
		s.err = newRunError(err)
	}
	return s
}

// compareInputs returns the differences that make a plan out of date, and tells the guard, if there is
// one, about those that count only if the run reads them.
func (j *Job) compareInputs(made plan.Plan, in *planinput.Inputs, key seal.Key) []string {
	if g := in.Planned; g != nil {
		now := planinput.Without(j.deferredDigests(in, key), made.Withheld)
		g.Compared(in, deferredDifferences(planinput.Without(made.Pins.Deferred, made.Withheld), now))
	}
	then := planinput.Without(made.Pins.Inputs, made.Withheld)
	for _, name := range in.Idle() { // earlier versions pinned those too
		delete(then, name)
	}
	now := planinput.Without(j.digestsOf(in, key), made.Withheld)
	if made.Format != 0 && made.Format < argumentsFormat {
		maps.DeleteFunc(now, func(name, _ string) bool { return strings.HasPrefix(name, argumentsOf) })
	}
	return planinput.Changes(then, now)
}

// withDigests replaces keyed digests with the plain ones that a check has found. One that it has not
// found matches no task.
func withDigests(planned, found []plan.Task, key seal.Key) []plan.Task {
	plain := map[string]string{}
	for _, t := range found {
		if t.Digest != "" {
			plain[key.Task(t.Digest)] = t.Digest
		}
	}
	planned = slices.Clone(planned)
	for i, t := range planned {
		if t.KeyedDigest != "" {
			planned[i].Digest, planned[i].KeyedDigest = cmp.Or(plain[t.KeyedDigest], t.KeyedDigest), ""
		}
	}
	return planned
}

// planKey returns the secret of plans, or none if it is out of reach.
func (j *Job) planKey(ctx context.Context, create bool) seal.Key {
	key, err := j.request.secrets.Read(ctx, plan.KeyName)
	if err != nil && create {
		key, _ = j.request.secrets.ForRecipes(ctx).Secret(plan.KeyName, planKeySize)
	}
	return seal.Key{Secret: key}
}

var errNoPlanKey = errors.New(`the secret "` + plan.KeyName + `" that the plan was made with is not available, ` +
	"so hrun cannot tell whether its inputs, or the content of private files, have changed since, and cannot repeat its times and random values")

// keyOf returns the key of a plan's pins, and whether the job has it.
func (j *Job) keyOf(ctx context.Context, made plan.Plan) (seal.Key, bool) {
	if made.Pins.Key == "" {
		return seal.Key{}, true
	}
	key := j.planKey(ctx, false)
	return key, key.ID() == made.Pins.Key
}

// isInexact reports whether a task, or work that follows from it, may do more than a plan shows.
func isInexact(t plan.Task) bool {
	unshown := t.Digest != "" && (t.Result != report.Planned || t.Steps == nil)
	return t.Result == report.Waiting || t.Result == report.Rescued || t.Provisional || t.Opaque || t.Ran || unshown
}

// inputs returns those of a plan, given its tasks and the sources of a check. The guard may be nil.
func (j *Job) inputs(ctx context.Context, planned []plan.Task, sources []planinput.Source, guard *planinput.Guard) *planinput.Inputs {
	in := &planinput.Inputs{Planned: guard}
	for _, s := range sources {
		s.Pin(in)
	}
	in.PinsEverything = j.pinTasks(in, planned)
	if in.PinsEverything {
		inv := j.request.inventory(ctx)
		variables := planinput.VariablesOf(roster.Unwrap(inv.Roster(inventory.Host{})), inv.Hosts())
		for name, byHost := range variables {
			if !variables.Generated(name) {
				in.AddVariable(name, byHost)
			}
		}
		in.AddCode(program.BuildOf(ctx).CodeDirs)
	}
	return in
}

// pinTasks adds the definitions of the Go tasks that a run may come to, although the plan does not say what
// they do: those that wait, and the handlers and rescues that follow a task which leaves room. It reports
// whether that is not enough, as when a recipe builds tasks during the run.
func (j *Job) pinTasks(in *planinput.Inputs, planned []plan.Task) (unknown bool) {
	shown, room := map[[3]string]bool{}, map[string]bool{}
	for _, t := range planned {
		shown[[3]string{t.Host, t.Stage, t.ID}] = t.Result != report.Waiting
		room[t.Host] = room[t.Host] || isInexact(t)
		unknown = unknown || t.Result == report.Waiting && (t.ID == program.RestOfPlay || t.ID == program.RestOfHost) && t.Digest == ""
	}
	policy, own := outlet.Plan.Policy(outlet.Request{}), slices.Concat(j.play.Concealed(), j.play.KnownSecrets())
	add := func(host string, s *program.Step) {
		unknown = unknown || s.Query != nil || s.Branch != nil
		if s.Kind == program.Task && s.Task != nil || s.Marker != nil {
			text, whole := definition.Lasting(s, s.Task)
			title := policy.Title(Mask(s.Title, own...), false)
			in.Add("the definition of "+title, host+"\x00"+Mask(text, own...))
			if !whole {
				in.Add(argumentsOf+title, host+"\x00"+Mask(definition.BesidesSecrets(s, s.Task), own...))
			}
			unknown = unknown || !whole
		}
	}
	for _, stage := range j.checkedStages() {
		name := Mask(stage.Name, j.Secrets()...)
		for _, segment := range program.Unwrap(stage.Handle()) {
			for host, part := range segment.Parts {
				for s := range program.Walk(slices.Concat(part.Before, part.Work, part.After, part.Gate)...) {
					// A handler or a rescue is ok as long as nothing calls for it.
					if room[host] && (!shown[[3]string{host, name, s.ID}] || s.Marker != nil || s.If != nil || strings.Contains(s.ID, ".")) {
						add(host, s)
					}
				}
			}
		}
	}
	return unknown
}
