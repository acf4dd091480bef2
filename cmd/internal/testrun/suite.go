package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	sampling "github.com/hrun-dev/hrun/internal/dev/soak"
)

// labTests selects the tests that have build tags.
const labTests = "^Test(Lab|Soak)"

var errNotRoot = errors.New("the tests against real clusters need root, and have not run")

// test runs a sample of the tests of a part.
func (s *suite) test(ctx context.Context, name string) error {
	p, err := partNamed(name)
	if err != nil {
		return err
	}
	seed, err := isolate(sampling.SeedOfSource(ctx, "."))
	if err != nil {
		return err
	}
	if err := os.Setenv("HRUN_TEST_ROTATION", fmt.Sprint(seed)); err != nil { // see soak.InRotation
		return err
	}
	all := s.declared(plain, lab)
	omitted := omit(all, pools(), rand.New(rand.NewPCG(seed, 0)))
	common := job{timeout: 35 * time.Minute} // runner shares the processors with all other packages; see also [stallLimit]
	s.tests, common.skip = choose(all, func(d declaration) bool { return s.includes(p, d) && !omitted[d] })
	fmt.Fprintf(s.out, "Running %d tests in %d packages, with HRUN_SEED=%d.\n", len(s.tests), len(packagesOf(s.tests)), seed)
	if p.packages || p.manual {
		if err := s.compileAsDependency(ctx); err != nil {
			return err
		}
	}
	defer s.summarize()

	packages := s.packageJobs(common, s.tests, p.race)
	// Labs measure outages, so only the compiler runs beside them, with what they leave of the processors.
	var compiling sync.WaitGroup
	if p.labs || p.temporal { // a single job compiles while its first tests run
		compiling.Go(func() {
			for _, j := range packages {
				s.compile(ctx, j)
			}
		})
	}
	err = s.testLabs(ctx, common)
	compiling.Wait()
	if err := errors.Join(err, s.together(ctx, packages...)); err != nil {
		return err
	}
	return s.requirePassed(s.tests)
}

// packageJobs returns the jobs for those of the tests that have no tags.
func (s *source) packageJobs(common job, tests []declaration, race bool) []job {
	tests = slices.DeleteFunc(slices.Clone(tests), func(d declaration) bool { return d.kind != plain })
	own, temporal := split(packagesOf(tests), isNested)
	others, racing := split(own, func(pkg string) bool { return race && s.alwaysRacing(pkg) })
	// Tests also wait, so there are twice as many at work as there are processors.
	jobs := []job{
		common.of("The race detector", racing, runtime.NumCPU()),
		common.of("The package tests", others, 2*runtime.NumCPU()),
		common.of("Temporal", temporal, 1), // each package starts servers
	}
	jobs[0].race = true
	return jobs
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
