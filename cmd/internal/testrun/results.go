package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"
)

// slowest is how many tests the summary names.
const slowest = 20

// results collects test outcomes. Several "go test" runs may add to it concurrently.
type results struct {
	mu       sync.Mutex
	out      io.Writer
	passed   map[string]bool // by package and name, as in "recipes/vm.TestOf"
	skipped  []string
	failed   []failure
	tests    []timing
	packages []timing
}

// timing is how long a test or a package took.
type timing struct {
	name    string
	seconds float64
}

func newResults(out io.Writer) *results {
	return &results{out: out, passed: map[string]bool{}}
}

// goTest runs "go test" and adds what it reports. What is tested begins a line that
// says how long it took.
func (r *results) goTest(what string, args ...string) error {
	cmd := exec.Command("go", slices.Concat([]string{"test"}, args, []string{"-json"})...) // -C must come first
	// The settings are those of the binary, so that no package is compiled twice. Tests
	// that build programs inherit them.
	cmd.Env = append(cmd.Environ(), "CGO_ENABLED=0", "GOFLAGS="+os.Getenv("GOFLAGS")+" -trimpath")
	cmd.Env = append(cmd.Env, "HRUN_HISTORY=off") // tests must not end up in the user's history
	if slices.Contains(args, "-race") {
		cmd.Env = append(cmd.Env, "CGO_ENABLED=1")
	}
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	began := time.Now()
	if err := cmd.Start(); err != nil {
		return err
	}
	reading := r.read(out, buildFlags(args))
	err = cmd.Wait()
	state := cmd.ProcessState
	r.mu.Lock()
	defer r.mu.Unlock()
	fmt.Fprintf(r.out, "%s took %.0f s, and %.0f s of the processors.\n", what,
		time.Since(began).Seconds(), (state.UserTime() + state.SystemTime()).Seconds())
	if err := cmp.Or(reading, err); err != nil {
		return fmt.Errorf("go test: %w", err)
	}
	if len(r.skipped) > 0 {
		return fmt.Errorf("skipped, which counts as failed: %s", strings.Join(r.skipped, ", "))
	}
	return nil
}

// read takes the events of "go test -json". It shows the output of packages and
// of tests that fail, not the chatter of those that pass.
func (r *results) read(events io.Reader, flags string) error {
	said := map[failure]string{} // by the tests that have not ended
	lines := bufio.NewReader(events)
	for {
		line, err := lines.ReadBytes('\n')
		if len(line) > 0 {
			r.event(line, flags, said)
		}
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

func (r *results) event(line []byte, flags string, said map[failure]string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var e struct {
		Action, Package, Test, Output string
		Elapsed                       float64
	}
	if json.Unmarshal(line, &e) != nil {
		fmt.Fprintf(r.out, "%s", line)
		return
	}
	pkg := "."
	if e.Package != module {
		pkg = strings.TrimPrefix(e.Package, module+"/")
	}
	test := failure{pkg, e.Test, flags}
	switch e.Action {
	case "build-output":
		fmt.Fprint(r.out, e.Output)
	case "output":
		if e.Test == "" {
			fmt.Fprint(r.out, e.Output)
		} else {
			said[test] += e.Output
		}
	case "pass", "fail", "skip":
		if e.Action == "fail" || e.Action == "skip" && e.Test != "" {
			fmt.Fprint(r.out, said[test])
			r.failed = append(r.failed, test)
		}
		delete(said, test)
		if e.Action == "fail" && e.Test == "" {
			r.unfinished(pkg, said)
		}
		r.ended(e.Action, pkg, e.Test, e.Elapsed)
	}
}

// unfinished notes the tests that were running when their package crashed or timed out.
func (r *results) unfinished(pkg string, said map[failure]string) {
	for test, output := range said {
		waiting := strings.HasSuffix(output, "=== PAUSE "+test.test+"\n") // for its turn
		if test.pkg == pkg && !waiting {
			fmt.Fprint(r.out, output)
			r.failed = append(r.failed, test)
		}
	}
}

// ended notes the end of a test, or of a package if test is empty. A package
// without tests is "skipped".
func (r *results) ended(action, pkg, test string, seconds float64) {
	if test == "" {
		if action != "skip" {
			r.packages = append(r.packages, timing{pkg, seconds})
		}
		return
	}
	name := pkg + "." + test
	switch action {
	case "pass":
		r.passed[name] = true
	case "skip":
		r.skipped = append(r.skipped, name)
	}
	if !strings.Contains(test, "/") {
		r.tests = append(r.tests, timing{name, seconds})
	}
}

// missing returns the tests that are in the source and have not passed.
func (r *results) missing(tests []declaration, withSoak bool) []string {
	var missing []string
	for _, d := range tests {
		if !r.passed[d.String()] && (d.kind != soak || withSoak) {
			missing = append(missing, d.String())
		}
	}
	return missing
}

// summarize prints the time of each package, and the slowest tests.
func (r *results) summarize() {
	bySeconds := func(a, b timing) int { return cmp.Compare(b.seconds, a.seconds) }
	list := func(title string, timings []timing) {
		fmt.Fprintf(r.out, "\n%s\n", title)
		for _, t := range timings {
			fmt.Fprintf(r.out, "%8.1f s  %s\n", t.seconds, t.name)
		}
	}
	slices.SortStableFunc(r.packages, bySeconds)
	list("Packages:", r.packages)
	slices.SortStableFunc(r.tests, bySeconds)
	list("Slowest tests:", r.tests[:min(slowest, len(r.tests))])
}
