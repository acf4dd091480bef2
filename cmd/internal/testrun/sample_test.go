package main

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
)

func TestSamplesReachEveryTest(t *testing.T) {
	tests := []declaration{
		{"a", "TestOne", plain}, {"a", "TestTwo", plain}, {"a", "TestSame", plain}, {"b", "TestSame", plain}, {"b", "TestOther", plain},
		{"c", "TestSame", plain}, {"c", "TestMore", plain}, {"d", "TestSame", plain},
	}
	runs := map[string]int{}
	for seed := range uint64(30) {
		omitted := omit(tests, []pool{{1, []string{`a\..*`}}, {1, []string{`c\..*`, `d\..*`}}}, rand.New(rand.NewPCG(seed, 0)))
		chosen, skip := choose(tests, func(d declaration) bool { return !omitted[d] })
		for _, d := range tests {
			if slices.Contains(packagesOf(chosen), d.pkg) && regexp.MustCompile(skip).MatchString(d.name) == slices.Contains(chosen, d) {
				t.Fatalf("seed %d: %s does not agree with %v", seed, skip, chosen)
			}
		}
		for _, d := range chosen {
			runs[d.String()]++
		}
	}
	if one, two := runs["a.TestOne"], runs["a.TestTwo"]; one == 0 || two == 0 || one+two > 30 || runs["b.TestSame"] != 30 || runs["b.TestOther"] != 30 {
		t.Errorf("in 30 samples: %v", runs)
	}
	if c, d := runs["c.TestSame"], runs["d.TestSame"]; c == 0 || d == 0 || c+d != 30 || runs["c.TestMore"] != c {
		t.Errorf("in 30 samples of whole packages: %v", runs)
	}
}

func (s *source) poolsExceedTheirSamples(t *testing.T) {
	for _, p := range pools() {
		members := p.members(s.declared(plain, lab))
		if len(members) <= p.n || slices.ContainsFunc(members, func(m []declaration) bool { return len(m) == 0 }) {
			t.Errorf("%s has only %v", p.patterns, members)
		}
	}
}

func (s *source) listedTestsAreInOnePool(t *testing.T) {
	count := map[declaration]int{}
	for _, p := range pools() {
		for _, d := range slices.Concat(p.members(s.tests)...) {
			count[d]++
		}
	}
	for pkg, names := range listsIn(sampledTable) {
		for _, name := range names {
			if n := count[declaration{pkg, name, plain}]; n != 1 {
				t.Errorf("sampled.txt lists %s.%s, which is in %d pools", pkg, name, n)
			}
		}
	}
}
