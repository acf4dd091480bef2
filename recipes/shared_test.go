package recipes_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/tasks"
)

// sharedRole keeps values in its fields, and reads them during the run.
type sharedRole struct {
	node, dir, leader string
	peers             []string
	add               func(*sharedRole, *recipes.Host)
}

func (r *sharedRole) On(h *recipes.Host) error {
	r.node = h.Name
	r.dir = "/srv"
	r.peers = append(r.peers, h.Name)
	if h.Name == "b" {
		r.leader = h.Name
	}
	r.add(r, h)
	return nil
}

func (r *sharedRole) readInClosure(h *recipes.Host) {
	h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
		h.Do(note{Name: r.node})
		return nil
	})
}

func (r *sharedRole) readInMethod(h *recipes.Host) { h.After(recipes.Step{}, r.announce) }

func (r *sharedRole) announce(h *recipes.Host, _ recipes.Result) error {
	h.Do(r.ownNote())
	return nil
}

func (r *sharedRole) ownNote() note { return note{Name: r.node} }

func (r *sharedRole) readInDeferred(h *recipes.Host) {
	h.Do(recipes.Deferred{Name: "join", From: []inventory.Host{h.Host}, Source: "true", Make: func([]recipes.Answer) (recipes.Resolved, error) {
		return recipes.Resolved{Task: r.ownNote()}, nil
	}})
}

func (r *sharedRole) readWithFact(h *recipes.Host) {
	facts.Use(h, facts.Architecture(), h.Host, "join", func(facts.Machine) (tasks.Task, error) { return r.ownNote(), nil })
}

func (r *sharedRole) readCommonValues(h *recipes.Host) {
	h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
		h.Do(note{Name: r.dir + r.leader + strings.Join(r.peers, " ")})
		return nil
	})
}

func (r *sharedRole) readOwnCopy(h *recipes.Host) {
	own := *r
	h.After(recipes.Step{}, own.announce)
}

func doNothing(*recipes.Host, recipes.Result) error { return nil }

func (r *sharedRole) readNothing(h *recipes.Host) { h.After(recipes.Step{}, doNothing) }

type outerRole struct{ Inner *sharedRole }

func (r outerRole) On(h *recipes.Host) error { return r.Inner.On(h) }

func expectSharedWarning(t *testing.T, name string, role recipes.Role, want string) {
	t.Helper()
	got := strings.Join(recipes.Must(buildOnTwo(t, role)).Warnings, "\n")
	if (got == "") != (want == "") || !strings.Contains(got, want) {
		t.Errorf("%s: got %q, want %q", name, got, want)
	}
}

func TestFieldThatALaterHostOverwritesGetsAWarning(t *testing.T) {
	const warning = "reads the field node during the run, when it no longer has the value that it had for a"
	for name, c := range map[string]struct {
		add  func(*sharedRole, *recipes.Host)
		want string
	}{
		"a closure":     {(*sharedRole).readInClosure, warning},
		"a method":      {(*sharedRole).readInMethod, warning},
		"deferred":      {(*sharedRole).readInDeferred, warning},
		"a fact":        {(*sharedRole).readWithFact, warning},
		"common values": {(*sharedRole).readCommonValues, ""},
		"a function":    {(*sharedRole).readNothing, ""},
		"a copy":        {(*sharedRole).readOwnCopy, ""},
	} {
		expectSharedWarning(t, name, &sharedRole{add: c.add}, c.want)
		expectSharedWarning(t, name+" in a field", outerRole{&sharedRole{add: c.add}}, c.want)
		expectSharedWarning(t, name+" with tags", recipes.Tagged(&sharedRole{add: c.add}, "web"), c.want)
		expectSharedWarning(t, name+" of a new role", recipes.RoleFunc(func(h *recipes.Host) error { return (&sharedRole{add: c.add}).On(h) }), "")
	}
}

func TestVariableThatALaterHostOverwritesGetsAWarning(t *testing.T) {
	var node, leader, dir, site string
	var port int
	var peers []string
	for name, c := range map[string]struct {
		role recipes.RoleFunc
		want string
	}{
		"an assignment": {func(h *recipes.Host) error {
			node = h.Name
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				h.Do(note{Name: node})
				return nil
			})
			return nil
		}, "reads node during the run"},
		"a decoded value": {func(h *recipes.Host) error {
			if err := h.Decode("port", &port); err != nil {
				return err
			}
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				h.Debug("%d", port)
				return nil
			})
			return nil
		}, "reads port during the run"},
		"a loop": {func(h *recipes.Host) error {
			for _, name := range []string{"blog", "shop"} {
				site = name + ".example.com"
				h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
					h.Do(note{Name: site})
					return nil
				})
			}
			return nil
		}, "reads site during the run"},
		"the role's variable in a block": {func(h *recipes.Host) error {
			var home string
			h.Try(func(h *recipes.Host) error {
				home = "/srv/" + h.Name
				h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
					h.Do(note{Name: home})
					return nil
				})
				return nil
			})
			return nil
		}, ""},
		"common values": {func(h *recipes.Host) error {
			dir = "/srv"
			peers = append(peers, h.Name)
			if h.Name == "b" {
				leader = h.Name
			}
			own := ""
			own = h.Name + own
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				h.Do(note{Name: dir + leader + own + strings.Join(peers, " ")})
				return nil
			})
			return nil
		}, ""},
	} {
		expectSharedWarning(t, name, c.role, c.want)
	}
}
