package runner_test

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks"
)

// applyWithTakeover replaces the worker at a page of its journal. It reports whether the run has got that far.
func (l *lab) applyWithTakeover(site recipe, page int) (replaced bool, err error) {
	var died atomic.Bool
	e := &durabletest.Engine{
		Work: func(ctx context.Context, _ string) error {
			_, err := l.client(runner.Options{LockWait: time.Minute}).Apply(ctx, site)
			return err
		},
		Dies: func(_ string, n int) bool { return n == page && !died.Swap(true) },
	}
	_, err = l.client(runner.Options{}).Apply(e.Client(l.t.Context()), site)
	e.Wait()
	return died.Load(), err
}

// logged is a task that a new worker can finish.
func (s service) logged(name, file, want string) cell {
	c := s.l.word("a", file, want)
	c.Do = s.step(name, "true") + " && " + c.remedy()
	return c
}

// The first run fails in its migration.
func TestPendingHandlerKeepsItsPlaceAfterATakeover(t *testing.T) {
	t.Parallel()
	for shape, want := range map[string]string{
		"stages":         "migrate restart",
		"rolling":        "migrate drain restart undrain",
		"notified again": "migrate restart",
	} {
		t.Run(shape, func(t *testing.T) {
			t.Parallel()
			for page, replaced := 0, true; replaced; page++ {
				l := newLab(t, "a")
				l.write("a", "unit", "1\n")
				s := service{l: l, unit: "1", conf: "first"}
				install := asRole(func(h *recipes.Host) {
					if shape == "notified again" {
						playbook.Task(h, "debug: {msg: hello}")
					}
					s.install(h)
					h.Flush()
				})
				configure := asRole(func(h *recipes.Host) {
					restart := s.restart(h)
					if shape == "rolling" {
						restart.Rolling = &recipes.Rolling{Name: "web", Before: []tasks.Task{s.logged("drain", "pool", "out")}, After: []tasks.Task{s.logged("undrain", "pool", "in")}}
					}
					conf := h.Task(l.word("a", "conf", "good")).Notify(restart)
					h.Task(s.logged("migrate", "schema", "2")).IfChanged(conf)
				})
				site := recipe(func(p *recipes.Play) error {
					p.Stage("begin", p.Inventory.Hosts(), asRole(func(h *recipes.Host) { h.Do(l.word("a", "run", s.conf)) })) // it gives the journal a page
					p.Stage("install", p.Inventory.Hosts(), install)
					p.Stage("configure", p.Inventory.Hosts(), configure)
					return nil
				})
				l.write("a", "broken", "migrate\n")
				_, err := l.apply(t.Context(), runner.Options{}, site)
				if err == nil {
					t.Fatal("the first run has succeeded")
				}
				l.write("a", "broken", "")
				s.conf = "second"
				if shape == "notified again" {
					s.unit = "2"
				}
				replaced, err = l.applyWithTakeover(site, page)
				got := strings.Join(slices.Compact(strings.Fields(l.read("a", "log"))), " ") // a step may run twice
				if shape == "notified again" {
					got = strings.TrimPrefix(got, "restart ")
				}
				if err != nil || got != want {
					t.Errorf("page %d: the log is %q, want %q; error: %v", page, got, want, err)
				}
				l.expectNothingPending()
			}
		})
	}
}
