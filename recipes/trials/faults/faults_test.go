//go:build soak

// Package faults_test interrupts changes to real clusters, and breaks a node at the
// worst moment. It checks that verify tells the truth, that hrun's hints restore the
// service, and that the next apply finishes the change.
package faults_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/hrun-dev/hrun/internal/soak"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

var results tally

// TestMain prints the results, because mage soak hides the log of a test that passes.
func TestMain(m *testing.M) {
	m.Run()
	if results.counts != nil {
		fmt.Print(results.String())
	}
}

// Each layout has a lab of its own. A round sets up what it needs, so any selection of
// rounds can run, and a failed round does not affect the next.
func TestSoakFaults(t *testing.T) {
	random, binary := soak.Random(t), labtest.Binary(t)
	for _, layout := range layouts() {
		rounds, err := layout.plan(rand.New(rand.NewPCG(random.Uint64(), 0)))
		if err != nil {
			t.Fatal(err)
		}
		t.Run(layout.name, func(t *testing.T) {
			t.Parallel()
			c := &cluster{layout: layout, binary: binary}
			t.Cleanup(func() { c.remove(t) })
			for _, r := range rounds {
				t.Run(r.String(), func(t *testing.T) { c.play(t, r, &results) })
			}
		})
	}
}
