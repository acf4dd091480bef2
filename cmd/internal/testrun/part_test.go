package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestPartsRunTheirTests(t *testing.T) {
	s := &source{starts: map[string]bool{"runner/a": true}, tests: []declaration{
		{"a", "TestPlain", plain}, {"a", "TestLabUp", lab}, {"a", "TestSoakAll", soak}, {"runner/a", "TestBusy", plain},
		{docTests, "TestLinks", plain}, {docTests, "TestManual", plain}, {nested, "TestServer", plain},
	}}
	for name, want := range map[string]string{
		"":         "TestPlain TestBusy TestLinks",
		"slow":     "TestLabUp TestBusy(race) TestManual TestServer",
		"packages": "TestPlain TestBusy(race) TestLinks TestManual TestServer",
		"labs":     "TestLabUp",
		"race":     "TestBusy(race)",
		"manual":   "TestManual",
	} {
		p, err := partNamed(name)
		if err != nil {
			t.Fatal(err)
		}
		chosen, skip := choose(s.declared(plain, lab), func(d declaration) bool { return s.includes(p, d) })
		var got []string
		for _, d := range s.tests {
			if d.kind == lab && slices.Contains(chosen, d) {
				got = append(got, d.name)
			}
			skipped := skip != "" && regexp.MustCompile(skip).MatchString(d.name)
			for _, j := range s.packageJobs(job{}, chosen, p.race) {
				if d.kind == plain && !skipped && slices.Contains(j.packages, d.pkg) {
					got = append(got, d.name+map[bool]string{true: "(race)"}[j.race])
				}
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("-run=%s runs %q, want %q", name, got, want)
		}
	}
	if _, err := partNamed("lab"); err == nil {
		t.Error("a mistyped part is accepted")
	}
}

func (s *source) twoCommandsCoverAllTests(t *testing.T) {
	first, _ := partNamed("")
	second, _ := partNamed("slow")
	for _, d := range s.declared(plain, lab) {
		if !s.includes(first, d) && !s.includes(second, d) {
			t.Errorf("neither command runs %s", d)
		}
	}
	if !slices.ContainsFunc(s.tests, func(d declaration) bool { return d.String() == manualTest }) {
		t.Errorf("%s does not exist", manualTest)
	}
}
