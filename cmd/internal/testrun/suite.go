package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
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
	seed, err := isolate(rand.Uint64())
	if err != nil {
		return err
	}
	all, skip := sample(s.declared(plain, lab), pools(), rand.New(rand.NewPCG(seed, 0)))
	fmt.Fprintf(s.out, "The sample of HRUN_SEED=%d leaves %d slow tests to the soak tests.\n", seed, len(s.declared(plain, lab))-len(all))
	s.tests = slices.DeleteFunc(all, func(d declaration) bool { return !slices.Contains(kinds, d.kind) })
	defer s.summarize()

	common := job{skip: skip, timeout: 15 * time.Minute}
	err = s.testPackages(ctx, common)
	if len(s.declared(lab)) > 0 && os.Geteuid() != 0 {
		return errors.Join(err, errNotRoot)
	}
	if err := errors.Join(err, s.testLabs(ctx, common)); err != nil {
		return err
	}
	return s.requirePassed(s.tests)
}

// testPackages runs the tests that have no tags, and meanwhile builds the image of the labs.
func (s *suite) testPackages(ctx context.Context, common job) error {
	var running errgroup.Group
	if len(s.declared(lab)) > 0 && os.Geteuid() == 0 { // all labs would wait for it, and it takes only one processor
		image := common.of("The image", []string{"recipes/vm"}, 1)
		image.tags, image.run = "lab", "^TestLabImage$"
		running.Go(func() error { return s.goTest(ctx, image) })
	}
	own, temporal := split(packagesOf(s.declared(plain)), isNested)
	// The tests of the command spend their time on vaults, which the race detector slows down
	// tenfold. The soak tests use it there too.
	others, racing := split(own, func(pkg string) bool { return s.racing(pkg) && pkg != "cmd/hrun/cli" })
	// Tests also wait, so there are twice as many at work as there are processors.
	jobs := []job{
		common.of("Temporal", temporal, 1), // each package starts servers
		common.of("Packages with goroutines", racing, runtime.NumCPU()),
		common.of("All other packages", others, runtime.NumCPU()),
	}
	jobs[1].race = true
	s.compile(ctx, jobs[0]) // as a dependency, hrun is also what the tests of other modules need
	for _, j := range jobs {
		running.Go(func() error { return s.goTest(ctx, j) })
	}
	return running.Wait()
}

// testLabs runs the labs. They measure outages, so nothing else may run meanwhile. They often
// wait, so it takes two to keep a processor busy.
func (s *suite) testLabs(ctx context.Context, common job) error {
	common.tags, common.run = "lab", labTests
	own, temporal := split(packagesOf(s.declared(lab)), isNested)
	var running errgroup.Group
	running.Go(func() error { return s.goTest(ctx, common.of("The labs", own, 4)) })
	running.Go(func() error { return s.goTest(ctx, common.of("Temporal's labs", temporal, 1)) })
	return running.Wait()
}

// of returns a job like j for some packages.
func (j job) of(what string, packages []string, lanes int) job {
	j.what, j.packages, j.lanes = what, packages, lanes
	return j
}
