package interp_test

import (
	"cmp"
	"slices"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/program"
)

// recipeRun does one host's steps in a stage. A play is one step, and a Go recipe has many.
type recipeRun struct {
	*driver
	results  map[string]program.Result
	notified map[string]bool
}

// steps stops at the first error. Handled says that a rescue follows.
func (r *recipeRun) steps(list []*program.Step, handled bool) (err error) {
	for i, s := range list {
		switch s.Kind {
		case program.Try:
			err = r.steps(s.Block.Body, len(s.Block.Rescue) > 0)
			if err != nil && s.Block.Recovers {
				err = r.steps(s.Block.Rescue, handled)
			}
			err = cmp.Or(err, r.steps(s.Block.Always, handled))
		case program.After:
			result, ran := r.results[s.Branch.Of]
			result.Skipped = result.Skipped || !ran || s.Branch.Of == ""
			more, invalid := s.Branch.Expand(result)
			err = cmp.Or(invalid, r.steps(more.Steps, handled))
		default:
			err = r.task(s, list[i+1:], handled || s.IgnoreFailure)
		}
		if err != nil && !s.IgnoreFailure {
			return err
		}
	}
	return nil
}

func (r *recipeRun) task(s *program.Step, later []*program.Step, handled bool) error {
	if s.If != nil && !r.notified[s.If.Marker.Name] {
		return nil
	}
	if s.Kind == program.Handler {
		s = &program.Step{ID: s.ID, Kind: s.Kind, Title: s.Title, Marker: s.Marker, Task: *s.Marker}
	}
	r.changed = false
	var result program.Result
	var err error
	if s.Kind == program.Stream {
		result, err = r.runFlow(s, later, handled)
	} else {
		o, failed := r.Do(s, nil)
		err = r.Report(program.Verdict{ID: s.ID, Title: s.Title, Changed: o.Changed, Err: failed})
	}
	if s.Kind == program.Handler {
		delete(r.notified, s.Marker.Name)
	}
	result.Changed = r.changed
	result.Err = err
	r.results[s.Name] = result
	for _, m := range s.Notify {
		if result.Changed && err == nil {
			r.notified[m.Name] = true
			r.writeMarker(m)
		}
	}
	return err
}

func (r *recipeRun) runFlow(s *program.Step, later []*program.Step, handled bool) (program.Result, error) {
	r.flow = s.Flow
	for _, modules := range []map[string]implementation{fakeModules(), r.engine.modules} {
		for name, run := range modules {
			s.Flow.Sharing.(*interp.Play).Implement(name, run)
		}
	}
	ctx := r.engine.T.Context()
	call := s.Flow.Call
	if call == nil {
		return program.Result{}, s.Flow.Run(ctx, r.driver)
	}
	calls := slices.DeleteFunc(slices.Clone(later), func(s *program.Step) bool { return s.Flow == nil || s.Flow.Call == nil })
	around := &program.Surroundings{Step: s, Handled: handled, Later: slices.Values(calls), Memory: &r.engine.memory}
	for _, h := range call.Handlers {
		_, left := r.host.unclaimed[h.Name]
		around.Notices = append(around.Notices, program.Notice{Now: r.notified[h.Name], Earlier: left && !r.notified[h.Name]})
	}
	result, _, err := call.Run(ctx, r.driver, around)
	for i, n := range around.Notices {
		r.notified[call.Handlers[i].Name] = n.Now
	}
	return result, err
}
