// Package soak is for tests that try a few of very many cases every day, and many
// more in a soak test ("go tool mage soak").
package soak

import (
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
)

// Random returns random numbers for tests that try a few of very many cases. The seed is
// that of the environment variable HRUN_SEED, or else [SeedOfSource]. So everyone who tests
// a commit gets the cases that passed in CI, and in time all cases are tried.
func Random(t testing.TB) *rand.Rand {
	t.Helper()
	text := os.Getenv("HRUN_SEED")
	seed, err := strconv.ParseUint(text, 10, 64)
	switch {
	case text == "":
		seed = SeedOfSource(t.Context(), ".")
	case err != nil:
		t.Fatalf("HRUN_SEED: %v", err)
	}
	t.Logf("repeat this with HRUN_SEED=%d", seed)
	return rand.New(rand.NewPCG(seed, 0))
}

// Cases returns how many cases a test tries: some, or all in a soak test, for
// which the environment variable HRUN_SOAK is set.
func Cases(some, all int) int {
	if os.Getenv("HRUN_SOAK") != "" {
		return all
	}
	return some
}

// Sample returns n of the cases, or all of them in a soak test, in an order that
// [Random] chooses.
func Sample[T any](t testing.TB, n int, cases ...T) []T {
	t.Helper()
	cases = slices.Clone(cases)
	Random(t).Shuffle(len(cases), func(i, j int) { cases[i], cases[j] = cases[j], cases[i] })
	return cases[:Cases(n, len(cases))]
}

// Subset is like [Sample], but keeps the order of the cases.
func Subset[T any](t testing.TB, n int, cases ...T) (chosen []T) {
	t.Helper()
	for _, i := range slices.Sorted(slices.Values(Random(t).Perm(len(cases))[:Cases(n, len(cases))])) {
		chosen = append(chosen, cases[i])
	}
	return chosen
}

// Entries is like [Sample], for cases by name.
func Entries[T any](t testing.TB, n int, cases map[string]T) map[string]T {
	t.Helper()
	chosen := map[string]T{}
	for _, name := range Sample(t, n, slices.Sorted(maps.Keys(cases))...) {
		chosen[name] = cases[name]
	}
	return chosen
}

// InRotation returns all cases, except under "go tool mage test". That sets HRUN_TEST_ROTATION to
// a random number, from which each package's tests get one of them.
func InRotation[T any](cases ...T) []T {
	n, err := strconv.ParseUint(os.Getenv("HRUN_TEST_ROTATION"), 10, 64)
	if err != nil {
		return cases
	}
	n += uint64(crc32.ChecksumIEEE([]byte(filepath.Base(os.Args[0]))))
	return cases[n%uint64(len(cases)):][:1:1]
}

// Progress prints a line at once, also under mage, which hides the log of a test that passes.
func Progress(t testing.TB, line string) {
	if testing.Verbose() {
		t.Attr("progress", line)
	} else {
		fmt.Println(line)
	}
}
