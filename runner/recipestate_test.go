package runner_test

import (
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/facts"
	"github.com/hrun-dev/hrun/runner"
)

// stateful is a recipe whose role may keep state in it.
type stateful struct {
	role  func(*stateful, *recipes.Host)
	peers []string
	seen  map[string]bool
	input io.Reader
	calls int
}

func (r *stateful) Build(p *recipes.Play) error {
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(recipes.Message{Name: "start"})
		r.role(r, h)
		return nil
	}))
}

func newStateful(role func(*stateful, *recipes.Host)) *stateful {
	return &stateful{role: role, seen: map[string]bool{}, input: strings.NewReader("token")}
}

func (r *stateful) onlyOnce(h *recipes.Host) {
	if !r.seen[h.Name] {
		h.Do(recipes.Message{Name: "base"})
	}
	r.seen[h.Name] = true
}

func clientOfOneHost(t *testing.T) *runner.Client {
	inv, err := inventory.New(inventory.Host{Name: "a", Connection: inventory.Connection{Kind: inventory.Local, State: filepath.Join(t.TempDir(), "state")}})
	if err != nil {
		t.Fatal(err)
	}
	return runner.New(inv, runner.Options{})
}

func TestBuildThatDependsOnItsEarlierCalls(t *testing.T) {
	t.Parallel()
	const missing, repeated, growing = "is missing or incomplete", "gets more of the same", "adds to the recipe's field "
	show := func(h *recipes.Host, value any) { h.Task(recipes.Message{Name: "show", Text: fmt.Sprint(value)}) }
	for name, c := range map[string]struct {
		role         func(*stateful, *recipes.Host)
		err, warning string
	}{
		"a list that grows": {err: repeated, role: func(r *stateful, h *recipes.Host) {
			r.peers = append(r.peers, h.Name)
			show(h, r.peers)
		}},
		"a task for each item of that": {err: repeated, role: func(r *stateful, h *recipes.Host) {
			r.peers = append(r.peers, h.Name)
			for _, peer := range r.peers {
				show(h, peer)
			}
		}},
		"a set of the hosts so far": {err: ": base " + missing, role: (*stateful).onlyOnce},
		"a reader": {err: missing, role: func(r *stateful, h *recipes.Host) {
			show(h, string(recipes.Must(io.ReadAll(r.input))))
		}},
		"a fact that is asked for once": {err: missing, role: func(r *stateful, h *recipes.Host) {
			if !r.seen[h.Name] {
				facts.Architecture().Of(h)
			}
			r.seen[h.Name] = true
		}},
		"a list for a task that needs a fact": {warning: growing + "peers", role: func(r *stateful, h *recipes.Host) {
			r.peers = append(r.peers, h.Name)
			if _, known := facts.Architecture().Of(h); known {
				show(h, r.peers)
			}
		}},
		"a counter": {warning: growing + "calls", role: func(r *stateful, h *recipes.Host) {
			r.calls++
			show(h, r.calls)
		}},
		"a counter that no task uses": {role: func(r *stateful, _ *recipes.Host) { r.calls++ }},
		"a list that is reset": {role: func(r *stateful, h *recipes.Host) {
			r.peers = append(r.peers[:0], h.Name)
			show(h, r.peers)
		}},
		"the time": {role: func(_ *stateful, h *recipes.Host) { show(h, time.Now().UnixNano()) }},
		"a word that comes and goes": {role: func(r *stateful, h *recipes.Host) {
			r.seen["odd"] = !r.seen["odd"]
			show(h, map[bool]string{true: "web 2", false: "web"}[r.seen["odd"]])
		}},
		"work that moves to another line": {role: func(r *stateful, h *recipes.Host) {
			if r.seen[h.Name] {
				h.Do(recipes.Message{Name: "base"})
			}
			r.onlyOnce(h)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			result, err := clientOfOneHost(t).Apply(t.Context(), newStateful(c.role))
			if (err != nil) != (c.err != "") || err != nil && !strings.Contains(err.Error(), c.err) {
				t.Fatalf("error %v, want %q", err, c.err)
			}
			warnings := strings.Join(result.Warnings, "\n")
			if (warnings != "") != (c.warning != "") || !strings.Contains(warnings, c.warning) {
				t.Errorf("warnings %q, want %q", warnings, c.warning)
			}
		})
	}
}

// The program may have edited the recipe after Prepare.
func TestWorkThatAPreparedJobLosesIsAWarningInEachRun(t *testing.T) {
	t.Parallel()
	job := recipes.Must(clientOfOneHost(t).Prepare(t.Context(), newStateful((*stateful).onlyOnce)))
	for range 2 {
		result := recipes.Must(job.Apply(t.Context()))
		if warnings := strings.Join(result.Warnings, "\n"); !strings.Contains(warnings, "base is missing") {
			t.Errorf("warnings: %q", warnings)
		}
	}
}
