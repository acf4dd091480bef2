package runner

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/deviation"
	"github.com/hrun-dev/hrun/runner/internal/savedplan/seal"
	"github.com/hrun-dev/hrun/runner/plan"
)

// A check cannot show what a rollback will change, since that depends on where the failure is. But a strict
// plan that refuses it leaves a bad release running. So a plan holds the run to the definitions of those steps.

const rollbackVersion = "1 "

// savedRollbacks returns [plan.Plan.Rollbacks]. Without a key, that would let a secret be guessed.
func (j *Job) savedRollbacks(key seal.Key) []string {
	if key.ID() == "" && len(j.Secrets()) > 0 {
		return nil
	}
	all := slices.Concat(slices.Collect(maps.Values(rollbackDigests(j.checkedStages(), key)))...)
	slices.Sort(all)
	return slices.DeleteFunc(all, func(digest string) bool { return digest == "" })
}

// notingRollbacks returns a build that tells the gate which steps are those of the plan's rollbacks.
func (j *Job) notingRollbacks(ctx context.Context, build jobBuild, made plan.Plan, gate *deviation.Gate) jobBuild {
	if !j.request.options.StrictPlan || len(made.Rollbacks) == 0 {
		return build
	}
	key := j.planKey(ctx, false)
	isNew := func(digest string) bool {
		_, found := slices.BinarySearch(made.Rollbacks, digest)
		return !found
	}
	return func(ctx context.Context, known recipes.Facts) (*recipes.Play, error) {
		play, err := build(ctx, known)
		for step, digests := range rollbackDigests(j.play.Stages, key) {
			gate.NoteRollback(step, !slices.ContainsFunc(digests, isNew))
		}
		return play, err
	}
}

// rollbackDigests has a digest for each step of the stages, and several if stages share a name. It is
// empty unless the step is a task or a handler in a rollback, and is known before the run.
func rollbackDigests(stages []*recipes.Stage, key seal.Key) map[deviation.Step][]string {
	all := map[deviation.Step][]string{}
	for _, stage := range stages {
		for _, segment := range program.Unwrap(stage.Handle()) {
			for host, part := range segment.Parts {
				rollsBack := map[*program.Step]bool{}
				for s := range program.Walk(part.Work...) {
					if s.Block != nil && !s.Block.Recovers {
						for inner := range program.Walk(s.Block.Rescue...) {
							rollsBack[inner] = inner.Task != nil
						}
					}
					at := deviation.Step{Host: host, Stage: stage.Name, ID: s.ID, Title: s.Title}
					var digest string
					if rollsBack[s] {
						digest = digestOfStep(key, at, s)
					}
					all[at] = append(all[at], digest)
				}
			}
		}
	}
	return all
}

// digestOfStep returns "" if a part of the step's definition cannot be read.
func digestOfStep(key seal.Key, at deviation.Step, s *program.Step) string {
	var work any = s.Task
	if s.Marker != nil {
		work = s.Marker.Action
	}
	options := map[string]any{"user": s.User, "ignores failure": s.IgnoreFailure, "limits": []any{s.Timeout, s.Attempts, s.Delay}}
	for _, m := range s.Notify {
		options["notifies "+m.Name] = true
	}
	if s.If != nil {
		options["if"] = s.If.Title
	}
	if s.On != nil { // the title has its name
		c := s.On.Connection
		options["on"] = []any{c.Kind, c.Address, c.Port, c.User, c.Via, c.Container}
	}
	content := stepid.Of(at, fmt.Sprintf("%T", work), work, options)
	if content.Partial {
		return ""
	}
	return rollbackVersion + key.Digest("rollback", content.Sum())
}
