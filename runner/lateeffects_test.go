package runner_test

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

// auditedRelease ships a file from a function of After, which also adds to a list behind a lock.
type auditedRelease struct {
	*artifact
	sameStage, reads bool

	mu      sync.Mutex
	body    []byte
	shipped []string
}

func (r *auditedRelease) Build(p *recipes.Play) error {
	if !r.sameStage {
		r.locally(p, "build", r.compile(""))
	}
	if r.reads {
		r.body, _ = os.ReadFile(r.dir + "/dist/app") // it may be missing
	}
	app := file.Content{Path: r.dir + "/out/app", Body: string(r.body)}
	return r.onWeb(p, func(h *recipes.Host) {
		if r.sameStage {
			h.Do(r.compile(""))
		}
		h.After(h.Task(command.Run{Name: "stop", Script: "printf stopped"}), func(h *recipes.Host, _ recipes.Result) error {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.shipped = append(r.shipped, h.Name)
			h.Do(app)
			return nil
		})
	})
}

func TestLateWorkThatFillsAListIsTested(t *testing.T) {
	for _, sameStage := range []bool{false, true} {
		for _, exists := range []bool{false, true} {
			a := newArtifact(t, nil)
			if exists {
				a.write("dist/app", "old")
			}
			a.expectStale(a.client.Apply(t.Context(), &auditedRelease{artifact: a, sameStage: sameStage, reads: true}))

			result, err := a.client.Apply(t.Context(), &auditedRelease{artifact: a, sameStage: sameStage, reads: true})
			a.expectShipped(result, err)
			if !strings.Contains(fmt.Sprint(result.Warnings), "more than once") {
				t.Errorf("warnings: %q", result.Warnings)
			}
		}
	}
}

// It must not run in parallel, since the reads of other tests would count.
func TestLateWorkThatFillsAListIsCalledOnceIfNoFileIsRead(t *testing.T) {
	for _, sameStage := range []bool{false, true} {
		r := &auditedRelease{artifact: newArtifact(t, nil), sameStage: sameStage, body: []byte("one")}
		result, err := r.client.Apply(t.Context(), r)
		r.expectShipped(result, err)
		if len(r.shipped) != 1 || len(result.Warnings) > 0 {
			t.Errorf("shipped to %q; warnings: %q", r.shipped, result.Warnings)
		}
	}
}

// singleRelease ships a file to the first host that arrives.
type singleRelease struct {
	*artifact
	once func(func()) // if nil, done is used
	done bool
}

func (r *singleRelease) Build(p *recipes.Play) error {
	r.locally(p, "build", r.compile(""))
	app := r.content()
	return r.onWeb(p, func(h *recipes.Host) {
		h.After(h.Task(command.Read{Name: "state", Script: "printf due"}), func(h *recipes.Host, got recipes.Result) error {
			switch {
			case got.Stdout == "":
			case r.once != nil:
				r.once(func() { h.Do(app) })
			case !r.done:
				r.done = true
				h.Do(app)
			}
			return nil
		})
	})
}

func TestLateWorkThatIsAddedOnce(t *testing.T) {
	a := newArtifact(t, nil)
	a.write("dist/app", "old")
	a.expectStale(a.client.Apply(t.Context(), &singleRelease{artifact: a}))

	r := &singleRelease{artifact: a}
	a.expectShipped(a.client.Apply(t.Context(), r))
	if !r.done {
		t.Error("the field was not restored")
	}

	a.write("dist/app", "old")
	_, err := a.client.Apply(t.Context(), &singleRelease{artifact: a, once: new(sync.Once).Do})
	if !strings.Contains(fmt.Sprint(err), "adds less work when it is called again") {
		t.Errorf("error: %v", err)
	}
}
