package rebuildtest_test

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
)

func TestLateWorkThatIsAddedOnceInAProgramRuns(t *testing.T) {
	var once sync.Once
	var state struct {
		taken atomic.Bool
		count atomic.Int32
	}
	for name, role := range map[string]func(*recipes.Host, command.Run){
		"Once": func(h *recipes.Host, migrate command.Run) {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				once.Do(func() { h.Do(migrate) })
				return nil
			})
		},
		"flag": func(h *recipes.Host, migrate command.Run) {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				if state.taken.CompareAndSwap(false, true) {
					h.Do(migrate)
				}
				return nil
			})
		},
		"counter": func(h *recipes.Host, migrate command.Run) {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				if state.count.Add(1) == 1 {
					h.Do(migrate)
				}
				return nil
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				a.locally(p, "build", a.compile(""))
				return p.On("all", asRole(func(h *recipes.Host) {
					role(h, command.Run{Name: "migrate", Script: "echo migrated >>out/log", Directory: a.dir})
				}))
			})
			recipes.Must(a.client.Apply(t.Context(), a))
			a.expectFile("out/log", "migrated\n")
		})
	}
}

func TestLateWorkThatAMadeUpResultUsesUpFailsTheRun(t *testing.T) {
	t.Parallel()
	unseen := new(sync.Once).Do
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.compile(""))
		return a.onWeb(p, func(h *recipes.Host) {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				unseen(func() { h.Do(command.Run{Name: "migrate", Script: "true"}) })
				return nil
			})
		})
	})
	_ = a.expectError("for a made-up result")
}

func TestLateWorkThatIsUsedUpMayShareItsLine(t *testing.T) {
	t.Parallel()
	unseen := new(sync.Once).Do
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.compile(""))
		return a.onWeb(p, func(h *recipes.Host) {
			h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
				unseen(func() { addNamed(h, "migrate") })
				addNamed(h, "restart")
				return nil
			})
		})
	})
	_ = a.expectError("for a made-up result")
}

// addNamed must not be inlined, since that would give each of its steps a caller of its own.
//
//go:noinline
func addNamed(h *recipes.Host, name string) { h.Do(command.Run{Name: name, Script: "true"}) }

// semaphored holds its semaphore during Build, and in a function of After.
type semaphored struct {
	turn    chan struct{}
	answers map[string]string
}

func (s semaphored) Build(p *recipes.Play) error {
	s.turn <- struct{}{}
	defer func() { <-s.turn }()
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		if s.answers[h.Name] == "no" {
			return errors.New("the host has refused before")
		}
		h.After(h.Task(command.Read{Name: "ask", Script: "printf yes"}), func(h *recipes.Host, r recipes.Result) error {
			s.turn <- struct{}{}
			s.answers[h.Name] = r.Stdout
			<-s.turn
			return nil
		})
		return nil
	}))
}

func TestLateWorkSharesASemaphoreWithBuild(t *testing.T) {
	t.Parallel()
	s := semaphored{make(chan struct{}, 1), map[string]string{}}
	_, err := newArtifact(t, nil).client.Apply(t.Context(), s)
	if err != nil || s.answers["web"] != "yes" {
		t.Errorf("got %q; error: %v", s.answers, err)
	}
}
