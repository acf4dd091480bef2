package main

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// slowest is how many packages, and how many tests, the summary names.
const slowest = 10

// summarize prints the slowest packages and tests, and how many tests have passed.
func (r *results) summarize() {
	r.printSlowest("packages", r.packages)
	r.printSlowest("tests", r.durations)
	passed := 0
	for _, test := range r.durations {
		if r.passed[test.name] {
			passed++
		}
	}
	fmt.Fprintf(r.out, "\nTests: %d passed, %d failed, %d skipped, in %v.\n", passed, len(r.innermost()), r.skipped, time.Since(r.began).Round(time.Second))
}

func (r *results) printSlowest(what string, timings []timing) {
	slices.SortStableFunc(timings, func(a, b timing) int { return cmp.Compare(b.seconds, a.seconds) })
	fmt.Fprintf(r.out, "\nSlowest %s:\n", what)
	for _, t := range timings[:min(slowest, len(timings))] {
		fmt.Fprintf(r.out, "%8.1f s  %s\n", t.seconds, t.name)
	}
}
