package main

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/cmd/internal/parts"
)

//go:embed soak.txt
var soakTable string

// soak lists the parts of the soak tests, or runs a selection.
func (s *suite) soak(ctx context.Context, selection string) error {
	all, err := parts.Parse(soakTable)
	if err != nil {
		return err
	}
	if selection == "" {
		return parts.List(s.out, "soak", all)
	}
	selected, err := parts.Select(all, selection)
	if err != nil {
		return err
	}
	if os.Geteuid() != 0 {
		return errNotRoot
	}
	seed, err := isolate(rand.Uint64())
	if err := errors.Join(err, os.Setenv("HRUN_SOAK", "1")); err != nil { // see soak.Cases
		return err
	}
	fmt.Fprintf(s.out, "HRUN_SEED=%d\n", seed)
	return parts.Run(ctx, s.out, selected, func(ctx context.Context, p parts.Part) (failed error) {
		jobs, tests := s.jobsOf(p, all)
		clear(s.passed) // several parts may share a test
		// Tests learn the deadline from their timeout.
		deadline, _ := ctx.Deadline()
		for _, j := range jobs {
			j.timeout = max(time.Until(deadline)-15*time.Second, time.Second)
			failed = errors.Join(failed, s.goTest(ctx, j))
		}
		if failed != nil {
			s.printFailures(s.out, fmt.Sprintf("HRUN_SEED=%d go tool mage soak -run=%s", seed, p.Name))
			return failed
		}
		return s.requirePassed(tests)
	})
}

// selector is an item of a part's work: DIR/..., DIR, DIR:TEST or DIR:TEST/SUBTEST.
type selector struct {
	dir, test string
	below     bool // it includes the packages below dir
}

// isVariable reports whether an item of a part's work sets a variable for the tests.
func isVariable(item string) bool { return strings.HasPrefix(item, "HRUN_") }

// variablesOf returns those that a part sets, as NAME=VALUE.
func variablesOf(p parts.Part) []string {
	return slices.DeleteFunc(slices.Clone(p.Work), func(item string) bool { return !isVariable(item) })
}

func selectorsOf(p parts.Part) (selectors []selector, flags []string) {
	for _, item := range p.Work {
		if strings.HasPrefix(item, "-") {
			flags = append(flags, item)
			continue
		}
		if isVariable(item) {
			continue
		}
		dir, test, _ := strings.Cut(item, ":")
		dir, below := strings.CutSuffix(dir, "...")
		selectors = append(selectors, selector{strings.TrimSuffix(dir, "/"), test, below})
	}
	return selectors, flags
}

// names reports whether the selector's test, which may be a pattern of [path.Match], is this one.
func (sel selector) names(d declaration) bool {
	matches, _ := path.Match(sel.test, d.name)
	return matches
}

// precision says how closely a selector names the whole of a test. It is 0 if it does not.
func (sel selector) precision(d declaration) int {
	const exact = 1 << 20
	switch {
	case sel.below && (sel.dir == "" || strings.HasPrefix(d.pkg+"/", sel.dir+"/")):
		return 1 + len(sel.dir)
	case sel.dir == d.pkg && sel.test == "":
		return exact
	case sel.dir == d.pkg && sel.names(d):
		return exact + 1
	}
	return 0
}

// subtests returns the patterns of the selectors that name subtests of a test.
func subtests(selectors []selector, d declaration) (patterns []string) {
	for _, sel := range selectors {
		if sel.dir == d.pkg && strings.HasPrefix(sel.test, d.name+"/") {
			patterns = append(patterns, "^"+strings.ReplaceAll(sel.test, "/", "$/^")+"$")
		}
	}
	return patterns
}

// jobsOf returns the jobs of a part, and the tests that they run. A test belongs to the parts that
// name it most precisely, except for the subtests that others name. Parts with different
// variables take no tests from each other.
func (s *source) jobsOf(p parts.Part, all []parts.Part) (jobs []job, tests []declaration) {
	own, flags := selectorsOf(p)
	variables := variablesOf(p)
	var others []selector
	for _, other := range all {
		if other.Name != p.Name && slices.Equal(variablesOf(other), variables) {
			selectors, _ := selectorsOf(other)
			others = append(others, selectors...)
		}
	}
	best := func(selectors []selector, d declaration) (precision int) {
		for _, sel := range selectors {
			precision = max(precision, sel.precision(d))
		}
		return precision
	}
	for _, tagged := range []bool{false, true} {
		for _, pkg := range packagesOf(s.tests) {
			var run, skip []string
			whole := true
			for _, d := range s.tests {
				if d.pkg != pkg || (d.kind != plain) != tagged {
					continue
				}
				named := subtests(own, d)
				if mine := best(own, d); mine > 0 && mine >= best(others, d) {
					named, skip = []string{"^" + d.name + "$"}, append(skip, subtests(others, d)...)
				} else {
					whole = false
				}
				run = append(run, named...)
				if len(named) > 0 {
					tests = append(tests, d)
				}
			}
			if len(run) == 0 {
				continue
			}
			j := job{what: fmt.Sprint(p.Name, ", without machines,"), race: s.mayRace(pkg), skip: strings.Join(skip, "|"), flags: flags, variables: variables}
			if len(variables) > 0 { // another part has these tests with the race detector
				j.race = false
			}
			if tagged {
				j.what, j.race, j.tags, j.run = fmt.Sprint(p.Name, ", with machines,"), false, "lab,soak", labTests
			}
			if !whole {
				j.run = strings.Join(run, "|")
			}
			jobs = merged(jobs, j, pkg)
		}
	}
	return jobs, tests
}

// merged adds a package to the job that is like j, or else adds j with that package.
func merged(jobs []job, j job, pkg string) []job {
	i := slices.IndexFunc(jobs, func(o job) bool {
		return o.race == j.race && o.tags == j.tags && o.run == j.run && o.skip == j.skip && isNested(o.packages[0]) == isNested(pkg)
	})
	if i < 0 {
		i, jobs = len(jobs), append(jobs, j)
	}
	jobs[i].packages = append(jobs[i].packages, pkg)
	return jobs
}
