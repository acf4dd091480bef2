package main

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
)

func TestSamplesReachEveryTest(t *testing.T) {
	tests := []declaration{{"a", "TestOne", plain}, {"a", "TestTwo", plain}, {"a", "TestSame", plain}, {"b", "TestSame", plain}, {"b", "TestOther", plain}}
	runs := map[string]int{}
	for seed := range uint64(30) {
		chosen, skip := sample(tests, []pool{{1, `a\..*`}}, rand.New(rand.NewPCG(seed, 0)))
		for _, d := range tests {
			if regexp.MustCompile(skip).MatchString(d.name) == slices.Contains(chosen, d) {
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
}

func TestPoolsHaveMoreThanTheirSample(t *testing.T) {
	s, err := read("../../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range pools() {
		if members := p.of(s.declared(plain, lab)); len(members) <= p.n {
			t.Errorf("%s has only %v", p.pattern, members)
		}
	}
}
