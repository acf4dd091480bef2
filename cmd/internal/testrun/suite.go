package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

// labTests selects the tests that have build tags.
const labTests = "^Test(Lab|Soak)"

var errNotRoot = errors.New("the tests against real clusters need root, and have not run")

// test runs the package tests and the labs, or only one of those parts.
func (s *suite) test(ctx context.Context, part string) error {
	var kinds []kind
	switch part {
	case "":
		kinds = []kind{plain, lab}
	case "packages":
		kinds = []kind{plain}
	case "labs":
		kinds = []kind{lab}
	default:
		return fmt.Errorf("no part is named %q; use packages or labs", part)
	}
	seed, err := isolate(seedOfSource(ctx, "."))
	if err != nil {
		return err
	}
	all, skip := sample(s.declared(plain, lab), pools(), rand.New(rand.NewPCG(seed, 0)))
	fmt.Fprintf(s.out, "The sample of HRUN_SEED=%d leaves %d slow tests to the soak tests.\n", seed, len(s.declared(plain, lab))-len(all))
	s.tests = slices.DeleteFunc(all, func(d declaration) bool { return !slices.Contains(kinds, d.kind) })
	if err := os.Setenv("HRUN_TEST_ROTATION", fmt.Sprint(seed)); err != nil { // see soak.InRotation
		return err
	}
	defer s.summarize()

	common := job{skip: skip, timeout: 15 * time.Minute}
	packages := s.packageJobs(common)
	// Labs measure outages, so only the compiler runs beside them, with what they leave of the processors.
	var compiling sync.WaitGroup
	compiling.Go(func() {
		for _, j := range packages {
			s.compile(ctx, j)
		}
	})
	err = s.testLabs(ctx, common)
	compiling.Wait()
	if err := errors.Join(err, s.together(ctx, packages...)); err != nil {
		return err
	}
	return s.requirePassed(s.tests)
}

// packageJobs returns the jobs for the tests that have no tags.
func (s *suite) packageJobs(common job) []job {
	own, temporal := split(packagesOf(s.declared(plain)), isNested)
	others, racing := split(own, s.alwaysRacing)
	// Tests also wait, so there are twice as many at work as there are processors.
	jobs := []job{
		common.of("Packages with goroutines", racing, 1),
		common.of("All other packages", others, 2*runtime.NumCPU()),
		common.of("Temporal", temporal, 1), // each package starts servers
	}
	jobs[0].race = true
	return jobs
}

// alwaysRacing reports whether "test" uses the race detector on a package. That takes a second
// build of all that its tests import, so those with playbooks or clusters are left to "soak".
// The simulation stands in for the tests of the runner.
func (s *source) alwaysRacing(pkg string) bool {
	if pkg == "runner/simulation" {
		return true
	}
	large := pkg == "runner" || pkg == "runner/internal/journal" || pkg == "runner/internal/spread" || pkg == "internal/jinja" || strings.HasPrefix(pkg, "internal/ansible/")
	return s.racing(pkg) && !large && (strings.HasPrefix(pkg, "runner/") || strings.HasPrefix(pkg, "internal/"))
}

// testLabs runs the tests that have the tag lab.
func (s *suite) testLabs(ctx context.Context, common job) error {
	own, temporal := split(packagesOf(s.declared(lab)), isNested)
	if len(own) == 0 {
		return nil
	} else if os.Geteuid() != 0 {
		return errNotRoot
	}
	common.tags, common.run = "lab", labTests
	image := common.of("The image", []string{"recipes/vm"}, 1)
	image.run = "^TestLabImage$"
	// Labs often wait, so it takes more of them than there are processors.
	labs := []job{common.of("The labs", own, 3), common.of("Temporal's labs", temporal, 1)}
	var compiling sync.WaitGroup
	compiling.Go(func() { s.compile(ctx, labs[0]) })
	err := s.goTest(ctx, image) // all labs would wait for it, and it takes only one processor
	compiling.Wait()
	if err != nil {
		return err
	}
	return s.together(ctx, labs...)
}

// together runs jobs at the same time.
func (s *suite) together(ctx context.Context, jobs ...job) error {
	var running errgroup.Group
	for _, j := range jobs {
		running.Go(func() error { return s.goTest(ctx, j) })
	}
	return running.Wait()
}

// of returns a job like j for some packages.
func (j job) of(what string, packages []string, lanes int) job {
	j.what, j.packages, j.lanes = what, packages, lanes
	return j
}
