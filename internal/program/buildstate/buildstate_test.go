package buildstate

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// files is a build in which one line gives each of the hosts a, b and so on a file.
func files(bodies ...string) Tally {
	l := Line{Place: "site.go:1", Steps: len(bodies), Texts: map[string][]string{}, Kind: func() Kind { return File }}
	for i, body := range bodies {
		l.Texts[string(rune('a'+i))] = []string{body}
	}
	return Tally{l}
}

// scripts is a build in which one line adds some scripts, if any.
func scripts(n int) Tally {
	if n == 0 {
		return nil
	}
	texts := map[string][]string{"a": slices.Repeat([]string{"true"}, n)}
	return Tally{{Place: "site.go:2", Steps: n, Texts: texts, Kind: func() Kind { return Script }}}
}

// packages is a build whose repeated words do no harm.
func packages(n int) Tally {
	return Tally{{Place: "site.go:3", Steps: 1, Texts: map[string][]string{"a": slices.Repeat([]string{"curl"}, n)}}}
}

// ports has a number only on its last host.
func ports(n int) Tally { return files("x", fmt.Sprint("port ", 8000+10*n)) }

// formatted returns builds with a number that rises from a start.
func formatted(format string, start int64) func(int) Tally {
	return func(n int) Tally { return files(fmt.Sprintf(format, start+int64(n))) }
}

// twoLines is a build in which each of two lines has a number.
func twoLines(a, b int) Tally {
	second := files(fmt.Sprint(b))
	second[0].Place = "site.go:4"
	return append(files(fmt.Sprint(a)), second...)
}

// minutes returns builds that are a minute apart.
func minutes(start time.Time) func(int) Tally {
	return func(n int) Tally { return files(start.Add(time.Duration(n) * time.Minute).Format("15:04")) }
}

// rareItem has the work of one line in every twentieth build, and that of another in the rest.
func rareItem(n int) Tally {
	if n%20 == 1 {
		return scripts(1)
	}
	return packages(1)
}

func TestDifference(t *testing.T) {
	unfinished, strict := Comparison{Unfinished: true}, Comparison{Strict: func() bool { return true }}
	started := time.Now().Unix()
	for name, c := range map[string]struct {
		build     func(n int) Tally // from 1
		settings  Comparison
		want      string
		maxBuilds int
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
		"edited":               {build: func(n int) Tally { return files([]string{"y z", "y"}[min(n-1, 1)]) }, settings: Comparison{MayBeEdited: true}, want: "loss", maxBuilds: 7},

		"a line that the first build lacks": {build: func(n int) Tally { return scripts(n - 1) }, want: "certain growth", maxBuilds: 5},
		"a line that comes once":            {build: func(n int) Tally { return scripts(min(n-1, 1)) }, maxBuilds: 3},

		"harmless growth":             {build: packages, want: "growth", maxBuilds: 2},
		"unfinished, harmless growth": {build: packages, settings: unfinished, want: "growth", maxBuilds: 8},
		"unfinished, a longer item":   {build: func(n int) Tally { return packages(min(n, 2)) }, settings: unfinished, maxBuilds: 3},
		"unfinished, items by size":   {build: func(n int) Tally { return scripts(n%6 + 1) }, settings: unfinished, maxBuilds: 6},
		"unfinished, a rare item":     {build: rareItem, settings: unfinished, maxBuilds: 21},

		"a counter":                   {build: ports, want: "likely counter", maxBuilds: 2},
		"a countdown":                 {build: func(n int) Tally { return files(fmt.Sprint(20-2*n), fmt.Sprint(19-2*n)) }, want: "likely counter", maxBuilds: 2},
		"a number in a word":          {build: formatted("veth%d", 5), want: "likely counter", maxBuilds: 2},
		"a number for each host":      {build: func(n int) Tally { return files(fmt.Sprint(6*n), fmt.Sprint(6*n+3)) }, want: "likely counter", maxBuilds: 2},
		"a counter in two lines":      {build: func(n int) Tally { return twoLines(2*n, 2*n+1) }, want: "likely counter", maxBuilds: 2},
		"numbers that two lines swap": {build: func(n int) Tally { return twoLines(n, 3-n) }, maxBuilds: 2},
		"another number":              {build: func(n int) Tally { return files(fmt.Sprint(7 * n)) }, maxBuilds: 2},
		"swapped numbers":             {build: func(n int) Tally { return files(fmt.Sprint(n), fmt.Sprint(3-n)) }, maxBuilds: 2},
		"the next minute":             {build: minutes(time.Now().Add(-2 * time.Minute)), maxBuilds: 2},
		"unfinished, the next item":   {build: ports, settings: unfinished, maxBuilds: 2},
		"edited, the next number":     {build: ports, settings: Comparison{MayBeEdited: true}, maxBuilds: 2},

		"strict, a counter":          {build: ports, settings: strict, want: "counter", maxBuilds: 10},
		"strict, a countdown":        {build: func(n int) Tally { return ports(-n) }, settings: strict, want: "counter", maxBuilds: 10},
		"strict, a number in a word": {build: formatted("veth%d", 5), settings: strict, want: "counter", maxBuilds: 10},
		"strict, a hex number":       {build: formatted("id %02x", 8), settings: strict, want: "counter", maxBuilds: 10},
		"strict, a letter":           {build: formatted("/dev/sd%c", 'a'), settings: strict, want: "counter", maxBuilds: 10},
		"strict, up and down":        {build: func(n int) Tally { return files(fmt.Sprint(8000+n, 9000-n)) }, settings: strict, want: "counter", maxBuilds: 10},
		"strict, other numbers":      {build: func(n int) Tally { return ports(n % 4) }, settings: strict, maxBuilds: 4},
		"strict, the time":           {build: formatted("%d", started), settings: strict, maxBuilds: 2},
		"strict, a later time":       {build: formatted("expires %d", started+1e7), settings: strict, maxBuilds: 2},
		"strict, a UUID with a time": {build: formatted("0198c2f1-%04x-7abc-8def-0123456789ab", 0), settings: strict, maxBuilds: 2},
	} {
		builds := 2
		build := func() (Tally, error) {
			builds++
			return c.build(builds), nil
		}
		comparison := c.settings
		comparison.First, comparison.Second, comparison.Build = c.build(1), c.build(2), build
		found, err := comparison.Difference()
		if got := verdict(found); err != nil || got != c.want || builds > c.maxBuilds {
			t.Errorf("%s: %q and %v after %d builds, want %q after at most %d", name, got, err, builds, c.want, c.maxBuilds)
		}
	}
}

func verdict(d *Difference) string {
	if d == nil {
		return ""
	}
	text := map[Symptom]string{Grows: "growth", Shrinks: "loss", Counts: "counter", SeemsToCount: "likely counter"}[d.Symptom]
	if d.Certain {
		return "certain " + text
	}
	return text
}
