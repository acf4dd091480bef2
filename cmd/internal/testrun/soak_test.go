package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/internal/parts"
)

func TestPartsShareOutTheTests(t *testing.T) {
	s := &source{starts: map[string]bool{"a/c": true}, tests: []declaration{
		{"a", "TestA", plain}, {"a/b", "TestB", plain}, {"a/c", "TestC", plain}, {"ab", "TestD", plain},
		{"f", "TestF", plain}, {"f", "TestSoakFaults", soak}, {"f", "TestSoakHints", soak}, {"f", "TestLabUp", lab},
	}}
	all, err := parts.Parse(`
below 1 a/...
two 1 f:TestSoakFaults/two
first 1 f:TestSoakHints -seeds=1
second 1 f:TestSoakHints -seeds=2
again 1 HRUN_SYSTEM=bash a/c ab:*D
rest 1 ...`)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, p := range all {
		jobs, _ := s.jobsOf(p, all)
		for _, j := range jobs {
			got = append(got, fmt.Sprint(p.Name, ": ", strings.Join(j.arguments()[6:], " ")))
		}
	}
	want := []string{
		"below: ./a ./a/b",
		"below: -race -gcflags=all=-l -dwarf=false ./a/c",
		"two: -tags lab,soak -run ^TestSoakFaults$/^two$ ./f",
		"first: -tags lab,soak -run ^TestSoakHints$ ./f -seeds=1",
		"second: -tags lab,soak -run ^TestSoakHints$ ./f -seeds=2",
		"again: ./a/c ./ab",
		"rest: ./ab ./f",
		"rest: -tags lab,soak -run ^TestSoakFaults$|^TestLabUp$ -skip ^TestSoakFaults$/^two$ ./f",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func (s *source) partsCoverAllTests(t *testing.T) {
	all, err := parts.Parse(soakTable)
	if err != nil {
		t.Fatal(err)
	}
	covered := map[declaration]bool{}
	for _, p := range all {
		_, tests := s.jobsOf(p, all)
		for _, d := range tests {
			covered[d] = true
		}
		selectors, _ := selectorsOf(p)
		for _, sel := range selectors {
			if !slices.ContainsFunc(tests, func(d declaration) bool { return sel.precision(d) > 0 || subtests([]selector{sel}, d) != nil }) {
				t.Errorf("part %s: nothing matches %s %s", p.Name, sel.dir, sel.test)
			}
		}
	}
	for _, d := range s.tests {
		if !covered[d] {
			t.Errorf("%s is in no part of soak.txt", d)
		}
	}
}
