package buildstate

import (
	"slices"
	"strings"
	"testing"
)

// files is a build in which one line gives each of the hosts a, b and so on a file.
func files(bodies ...string) Tally {
	l := Line{Place: "site.go:1", Steps: len(bodies), Texts: map[string][]string{}, Kind: func() Kind { return File }}
	for i, body := range bodies {
		l.Texts[string(rune('a'+i))] = []string{body}
	}
	return Tally{l}
}

func TestDifference(t *testing.T) {
	for name, c := range map[string]struct {
		build       func(n int) Tally // from 1
		mayBeEdited bool
		want        string
		maxBuilds   int
	}{
		"the same":             {build: func(int) Tally { return files("x", "y") }, maxBuilds: 2},
		"another order":        {build: func(n int) Tally { return files([]string{"x y", "y x"}[n%2]) }, maxBuilds: 2},
		"another value":        {build: func(n int) Tally { return files("id " + strings.Repeat("f", n)) }, maxBuilds: 2},
		"moved between hosts":  {build: func(n int) Tally { return files([]string{"x", "x y"}[n%2], []string{"z y", "z"}[n%2]) }, maxBuilds: 2},
		"comes and goes":       {build: func(n int) Tally { return files([]string{"x", "x y"}[n%2]) }, maxBuilds: 3},
		"grows once":           {build: func(n int) Tally { return files(strings.Repeat("x ", min(n, 2))) }, maxBuilds: 3},
		"repeats on last host": {build: func(n int) Tally { return files("x", "y", strings.Repeat("z ", n)) }, want: "certain growth", maxBuilds: 5},
		"gets new items":       {build: func(n int) Tally { return files(strings.Join(strings.Fields("a b c d e")[:n], " ")) }, want: "growth", maxBuilds: 5},
		"loses on last host":   {build: func(n int) Tally { return files("x", []string{"y z", "y"}[min(n-1, 1)]) }, want: "certain loss", maxBuilds: 102},
		"loses a step":         {build: func(n int) Tally { return files(slices.Repeat([]string{"x"}, max(3-n, 1))...) }, want: "certain loss", maxBuilds: 102},
		"edited":               {build: func(n int) Tally { return files([]string{"y z", "y"}[min(n-1, 1)]) }, mayBeEdited: true, want: "loss", maxBuilds: 7},
	} {
		builds := 2
		build := func() (Tally, error) {
			builds++
			return c.build(builds), nil
		}
		found, err := Comparison{First: c.build(1), Second: c.build(2), MayBeEdited: c.mayBeEdited, Build: build}.Difference()
		if got := verdict(found); err != nil || got != c.want || builds > c.maxBuilds {
			t.Errorf("%s: %q and %v after %d builds, want %q after at most %d", name, got, err, builds, c.want, c.maxBuilds)
		}
	}
}

func verdict(d *Difference) string {
	if d == nil {
		return ""
	}
	text := "loss"
	if d.Grows {
		text = "growth"
	}
	if d.Certain {
		return "certain " + text
	}
	return text
}
