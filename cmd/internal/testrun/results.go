package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"
)

// slowest is how many tests the summary names.
const slowest = 20

// results collects test outcomes. Several "go test" runs may add to it concurrently.
type results struct {
	mu        sync.Mutex
	out       io.Writer
	passed    map[string]bool // by package and name, as in "recipes/vm.TestOf"
	skipped   []string
	failed    []failure
	durations []timing
	packages  []timing

	top        string         // the directory of the module
	events     map[string]int // by package; see [results.watch]
	stallLimit time.Duration
}

// timing is how long a test or a package took.
type timing struct {
	name    string
	seconds float64
}

func newResults(out io.Writer) *results {
	top, _ := os.Getwd() // the source cannot be read without it
	return &results{out: out, passed: map[string]bool{}, top: top, events: map[string]int{}, stallLimit: stallLimit}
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
		Action, Package, Test, Output, Key, Value string
		Elapsed                                   float64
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
	r.events[pkg]++
	switch e.Action {
	case "attr":
		if e.Key == "progress" { // see soak.Progress
			fmt.Fprintln(r.out, e.Value)
		}
	case "build-output":
		fmt.Fprint(r.out, e.Output)
	case "output":
		if e.Test == "" {
			fmt.Fprint(r.out, e.Output)
		} else if !strings.HasPrefix(e.Output, "=== ATTR ") { // see above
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
		r.durations = append(r.durations, timing{name, seconds})
	}
}

// requirePassed fails if one of the tests has not passed.
func (r *results) requirePassed(tests []declaration) error {
	var missing []string
	for _, d := range tests {
		if !r.passed[d.String()] {
			missing = append(missing, d.String())
		}
	}
	if len(missing) > 0 {
		return fmt.Errorf("in the source, but not run: %s", strings.Join(missing, ", "))
	}
	return nil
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
	slices.SortStableFunc(r.durations, bySeconds)
	list("Slowest tests:", r.durations[:min(slowest, len(r.durations))])
}
