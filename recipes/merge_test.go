package recipes_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// goods is a toy task that can be done together with others of its kind.
type goods struct{ Kind, Names string }

func (g goods) String() string                  { return g.Kind + " " + g.Names }
func (goods) Probe() sh.Script                  { return "true" }
func (goods) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }
func (g goods) Merge(next tasks.Task) (tasks.Task, bool) {
	n, ok := next.(goods)
	return goods{g.Kind, g.Names + " " + n.Names}, ok && n.Kind == g.Kind
}

func TestNeighboursThatCanBeOneBecomeOne(t *testing.T) {
	for name, c := range map[string]struct {
		on   func(h *recipes.Host)
		want string
	}{
		"neighbours": {func(h *recipes.Host) {
			h.Do(goods{"buy", "a"}, goods{"buy", "b"}, goods{"buy", "c"}, note{Name: "x"}, goods{"buy", "d"}, goods{"buy", "e"})
		}, "buy a b c|note x|buy d e"},
		"another kind": {func(h *recipes.Host) { h.Do(goods{"buy", "a"}, goods{"sell", "b"}, goods{"sell", "c"}) }, "buy a|sell b c"},
		"other handlers": {func(h *recipes.Host) {
			ring, knock := h.Handler("ring", bell{"1"}), h.Handler("knock", bell{"2"})
			h.DoThen(goods{"buy", "a"}, ring, knock)
			h.DoThen(goods{"buy", "b"}, knock, ring)
			h.DoThen(goods{"buy", "c"}, ring)
			h.Do(goods{"buy", "d"})
		}, "buy a b -> ring knock|buy c -> ring|buy d"},
		"other limits": {func(h *recipes.Host) {
			doWithin(h, recipes.Limits{Tries: 2}, goods{"buy", "a"})
			doWithin(h, recipes.Limits{Tries: 2}, goods{"buy", "b"})
			doWithin(h, recipes.Limits{Tries: 3}, goods{"buy", "c"})
		}, "buy a b|buy c"},
		"a flush between": {func(h *recipes.Host) {
			ring := h.Handler("ring", bell{"1"})
			h.DoThen(goods{"buy", "a"}, ring)
			h.Flush()
			h.DoThen(goods{"buy", "b"}, ring)
		}, "buy a -> ring|handler ring (flushed early)|buy b -> ring"},
		"a third of that name": {func(h *recipes.Host) {
			h.Do(goods{"buy", "a b"}, note{Name: "x"}, goods{"buy", "a"}, goods{"buy", "b"})
		}, "buy a b|note x|buy a|buy b"},
	} {
		t.Run(name, func(t *testing.T) {
			s, err := build(t, c.on)
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, w := range s.Hosts[0].Work {
				line := w.Task.String()
				for i, n := range w.Notify {
					line += []string{" -> ", " "}[min(i, 1)] + n.Name
				}
				got = append(got, line)
			}
			if want := strings.Split(c.want, "|"); !slices.Equal(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestCompatibleTasksMayShareAName(t *testing.T) {
	portable := packages.Portable("corosync")
	play, _ := selection(t, recipes.Filter{}, oneRole(func(h *recipes.Host) { h.Do(packages.Set{Names: []string{"corosync"}}, portable) }))
	if work := play.Stages[0].Hosts[0].Work; len(work) != 1 || work[0].Task.Probe() != portable.Probe() {
		t.Errorf("%+v", work)
	}
}

// These embed a task that can be merged.
type (
	renamedSet   struct{ packages.Set }
	probingSet   struct{ packages.Set }
	planningSet  struct{ *packages.Set }
	secretiveSet struct{ packages.Set }
	nestedSet    struct{ probingSet }
	mergingSet   struct{ probingSet }
	aroundSet    struct{ mergingSet }

	genericSet[T any]        struct{ packages.Set }
	genericMergingSet[T any] struct{ probingSet }

	helpedNote struct {
		note
		mergeHelper
	}
	mergeHelper struct{}
)

func (renamedSet) String() string                       { return "renamed" }
func (probingSet) Probe() sh.Script                     { return "true" }
func (*planningSet) Plan(string) (tasks.Change, error)  { return tasks.Change{}, nil }
func (secretiveSet) Secrets() []sh.Secret               { return nil }
func (genericSet[T]) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }

func (m mergingSet) Merge(next tasks.Task) (tasks.Task, bool)           { return m.Set.Merge(next) }
func (m genericMergingSet[T]) Merge(next tasks.Task) (tasks.Task, bool) { return m.Set.Merge(next) }
func (mergeHelper) Merge(next tasks.Task) (tasks.Task, bool)            { return next, true }

func TestInheritedMergeDropsNoWork(t *testing.T) {
	set := packages.Set{Names: []string{"a"}}
	probing := probingSet{set}
	for _, c := range []struct {
		task tasks.Task
		want int
	}{
		{probing, 2}, {&probing, 2}, {&planningSet{&set}, 2}, {secretiveSet{set}, 2}, {nestedSet{probing}, 2}, {genericSet[int]{set}, 2},
		{set, 1}, {&set, 1}, {renamedSet{set}, 1}, {struct{ packages.Set }{set}, 1}, {helpedNote{note: note{Name: "x"}}, 1},
		{mergingSet{probing}, 1}, {&mergingSet{probing}, 1}, {aroundSet{mergingSet{probing}}, 1}, {genericMergingSet[int]{probing}, 1},
	} {
		s, err := build(t, func(h *recipes.Host) { h.Do(c.task, packages.Set{Names: []string{"b"}}) })
		if err != nil {
			t.Fatalf("%T: %v", c.task, err)
		}
		if got := len(s.Hosts[0].Work); got != c.want {
			t.Errorf("%T and a set make %d tasks, want %d", c.task, got, c.want)
		}
	}
}

func TestInheritedMergeDoesNotUnifyNamesakes(t *testing.T) {
	set := packages.Set{Names: []string{"a"}}
	_, err := build(t, func(h *recipes.Host) { h.Do(probingSet{set}, set) })
	if err == nil || !strings.Contains(err.Error(), "two different tasks") {
		t.Errorf("got %v", err)
	}
}
