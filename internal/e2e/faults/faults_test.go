//go:build soak

// Package faults_test interrupts changes to real clusters, and breaks a node at the
// worst moment. It checks that verify tells the truth, that hrun's hints restore the
// service, and that the next apply finishes the change.
package faults_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// removalTime is how long before the test's deadline the series stops, to remove its lab.
const removalTime = 2 * time.Minute

// The layouts run one at a time, each in a lab of its own. A round sets up what it needs,
// so any selection of rounds can run, and a failed round does not affect the next.
func TestSoakFaults(t *testing.T) {
	random, binary, series := soak.Random(t), labtest.Binary(t), untilStopped(t)
	var results tally
	defer func() {
		if results.counts == nil {
			return
		}
		for line := range strings.Lines(results.String()) {
			soak.Progress(t, strings.TrimRight(line, " \n"))
		}
	}()
	for _, layout := range layouts() {
		rounds, err := layout.plan(rand.New(rand.NewPCG(random.Uint64(), 0)))
		if err != nil {
			t.Fatal(err)
		}
		t.Run(layout.name, func(t *testing.T) {
			c := &cluster{layout: layout, binary: binary, series: series}
			t.Cleanup(func() { c.remove(t) })
			for _, r := range rounds {
				t.Run(r.String(), func(t *testing.T) { c.play(t, r, &results) })
				c.checkStopped(t)
			}
		})
		if series.Err() != nil {
			t.FailNow()
		}
	}
}

// untilStopped returns a context that ends with SIGINT or SIGTERM, or shortly before the
// test's deadline.
func untilStopped(t *testing.T) context.Context {
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	t.Cleanup(stop)
	if deadline, ok := t.Deadline(); ok {
		ctx, stop = context.WithDeadlineCause(ctx, deadline.Add(-removalTime), errors.New("its deadline is near"))
		t.Cleanup(stop)
	}
	return ctx
}

// checkStopped ends the test if the series has been stopped.
func (c *cluster) checkStopped(t *testing.T) {
	t.Helper()
	if c.series.Err() != nil {
		t.Fatalf("the series is incomplete: %v", context.Cause(c.series))
	}
}
