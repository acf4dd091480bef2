package recipes_test

import (
	"reflect"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
)

func TestSynonyms(t *testing.T) {
	inv, err := inventory.New(inventory.Host{Name: "web"})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := recipes.ControlNode(inv), recipes.Operator(inv); !reflect.DeepEqual(got, want) {
		t.Errorf("ControlNode = %v, Operator = %v", got, want)
	}

	rolling := &recipes.Rolling{Name: "web"}
	var a, b recipes.Host
	a.RollingUpdate(rolling)
	b.TakeTurns(rolling)
	if a.Rolling != rolling || b.Rolling != rolling {
		t.Errorf("RollingUpdate set %v and TakeTurns %v, want %v", a.Rolling, b.Rolling, rolling)
	}

	var p recipes.Play
	var visited string
	s := p.StageReadOnly("health", inv.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		visited += h.Name
		return nil
	}))
	if !s.Survey || visited != "web" || len(p.Stages) != 1 {
		t.Errorf("StageReadOnly: stage %+v, role called for %q, %d stages", s, visited, len(p.Stages))
	}
}

// The older forms share tasks between roles, unlike Host.Task, so the tests of limits, tags
// and merging still cover them.

func doWithin(h *recipes.Host, l recipes.Limits, t tasks.Task, notify ...*recipes.Handler) {
	h.DoWithin(l, t, notify...)
}

func withTags(h *recipes.Host, tags ...string) recipes.TaggedHost { return h.Tag(tags...) }

func segments(s *recipes.Stage) []recipes.Segment { return s.Segments() }

func TestDoOn(t *testing.T) {
	var h recipes.Host
	lb, task := inventory.Host{Name: "lb"}, note{Name: "out"}
	h.DoOn(lb, task)
	h.Tag("lb").DoOn(lb, task)
	if len(h.Work) != 1 || !reflect.DeepEqual(h.Work[0].Task, recipes.Delegated{Host: lb, Task: task}) || len(h.TagsOf(h.Work[0].Task)) != 1 {
		t.Errorf("got %+v", h.Work)
	}
}

// The list of exports leaves out the types behind Stage.Program, so this keeps the members that
// programs could already read.
func TestProgramCanStillBeRead(t *testing.T) {
	var p recipes.Play
	task := note{Name: "out"}
	segments := p.Stage("web", []inventory.Host{{Name: "web"}}, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(task)
		return nil
	})).Program()
	segment := segments[0]
	part := segment.Parts["web"]
	s := part.Work[0]
	if len(segments) != 1 || segment.Rolling || segment.Late != nil || s.ID != "1" || s.Title != task.String() {
		t.Errorf("got the segments %+v and the step %+v", segments, s)
	}
	_ = func() []any { // it only has to compile
		m, b, q := s.Marker, s.Branch, s.Query
		result, expansion := signatureOf(b.Expand)
		answer := elementOf(q.Resolve)
		return []any{
			part.Before, part.After, part.Gate, part.End, part.Rank, part.Batches.Size, part.MaxFail.ExceededBy,
			s.Attempts, s.Bridged, s.Caller.String, s.Chains, s.Covers, s.Delay, s.DryRun, s.Exclusive, s.Guarded, s.Handles,
			s.Harmless, s.Hidden, s.If, s.IgnoreFailure, s.Kind, s.Name, s.Notify, s.On, s.Optional, s.Repeatable, s.Similar,
			s.Source, s.Task, s.Terse, s.Timeout, s.User,
			s.Block.Body, s.Block.Rescue, s.Block.Always, s.Block.Recovers,
			m.Name, m.Action, m.File, m.IsCondition, m.IsUpdate, m.Plan, m.Probe, m.Question, m.Remove, m.Sample, m.String,
			b.Of, b.OfTitle, expansion.Steps, expansion.Secrets, expansion.Warnings,
			result.Changed, result.Cut, result.Err, result.Fact, result.Skipped, result.Status, result.Stderr, result.Stdout,
			q.From, q.Source, q.Unless, answer.Host, answer.Printed, answer.Err, answer.Unasked, answer.Excluded,
		}
	}
}

// These give values of types that a program cannot name.

func signatureOf[In, Out any](func(In) (Out, error)) (in In, out Out) { return in, out }
func elementOf[E, A, B any](func([]E) (A, B, error)) (element E)      { return element }
