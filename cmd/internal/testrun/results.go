package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"
)

// results collects test outcomes. Several "go test" runs may add to it concurrently.
type results struct {
	mu        sync.Mutex
	out       io.Writer
	began     time.Time
	maySkip   bool            // otherwise a skipped test has failed
	passed    map[string]bool // by package and name, as in "recipes/vm.TestOf"
	skipped   int
	failed    []failure
	durations []timing // of top-level tests
	packages  []timing

	top        string         // the directory of the module
	events     map[string]int // by package; see [results.watch]
	stallLimit time.Duration
}

// timing is how long a test or a package took.
type timing struct {
	name    string
	seconds float64
}

func newResults(out io.Writer) *results {
	top, _ := os.Getwd() // the source cannot be read without it
	return &results{out: out, began: time.Now(), passed: map[string]bool{}, top: top, events: map[string]int{}, stallLimit: stallLimit}
}

// requirePassed fails if one of the tests has not passed.
func (r *results) requirePassed(tests []declaration) error {
	var missing []string
	for _, d := range tests {
		if !r.passed[d.String()] {
			missing = append(missing, d.String())
		}
	}
	if len(missing) > 0 {
		return fmt.Errorf("in the source, but not run: %s", strings.Join(missing, ", "))
	}
	return nil
}
