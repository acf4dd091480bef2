package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
)

// event is a line of "go test -json".
type event struct {
	Action, Package, Test, Output, Key, Value string
	ImportPath, FailedBuild                   string
	Elapsed                                   float64
}

// subject is a test, or the package itself if test is empty.
type subject struct{ pkg, test string }

// reader adds the events of one job to the results. It prints a line for each package, and
// the output only of what fails.
type reader struct {
	*results
	job      job
	output   map[subject][]byte // of what has not ended
	paused   map[subject]bool   // parallel tests that wait for their turn
	reported map[subject]bool   // tests that have printed that they passed
	compiler map[string]string  // its messages, by import path
	ended    int                // packages
	skips    []string           // the skipped tests that count as failed
}

func (r *results) readerFor(j job) *reader {
	return &reader{
		results: r, job: j,
		output: map[subject][]byte{}, paused: map[subject]bool{}, reported: map[subject]bool{}, compiler: map[string]string{},
	}
}

func (r *reader) read(events io.Reader) error {
	lines := bufio.NewReader(events)
	for {
		line, err := lines.ReadBytes('\n')
		if len(line) > 0 {
			r.take(line)
		}
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

func (r *reader) take(line []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var e event
	if err := json.Unmarshal(line, &e); err != nil {
		fmt.Fprintf(r.out, "%s", line)
		return
	}
	s := subject{".", e.Test}
	if e.Package != module {
		s.pkg = strings.TrimPrefix(e.Package, module+"/")
	}
	r.events[s.pkg]++
	switch e.Action {
	case "attr":
		if e.Key == "progress" { // see soak.Progress
			fmt.Fprintln(r.out, e.Value)
		}
	case "build-output":
		r.compiler[e.ImportPath] += e.Output
	case "run":
		r.output[s] = nil
		delete(r.reported, s)
	case "pause", "cont":
		r.paused[s] = e.Action == "pause"
	case "output":
		r.keep(s, e.Output)
	case "pass", "fail", "skip":
		if s.test == "" {
			r.packageEnded(s, e)
		} else {
			r.testEnded(s, e)
		}
		delete(r.output, s)
	}
}

// keep notes a line of output, unless it only repeats an event.
func (r *reader) keep(s subject, line string) {
	if strings.HasPrefix(line, "--- PASS: "+s.test+" ") {
		r.reported[s] = true
	}
	for _, prefix := range []string{"=== RUN ", "=== PAUSE ", "=== CONT ", "=== NAME ", "=== ATTR ", "--- PASS: ", "--- FAIL: ", "--- SKIP: ", "PASS\n", "FAIL\n", "FAIL\t"} {
		if strings.HasPrefix(line, prefix) {
			return
		}
	}
	if r.paused[s] || r.reported[s] { // Go files a crash under the last test that it has mentioned
		s.test = ""
	}
	r.output[s] = append(r.output[s], line...)
}

func (r *reader) testEnded(s subject, e event) {
	name, text := s.pkg+"."+s.test, string(r.output[s])
	switch {
	case e.Action == "pass":
		r.passed[name] = true
	case e.Action == "fail":
		r.fail(s, text)
	case r.maySkip:
		r.skipped++
		fmt.Fprintf(r.out, "--- SKIP %s\n%s", s, text)
	default:
		r.skips = append(r.skips, name)
		r.fail(s, text+"    The test was skipped, which counts as a failure.\n")
	}
	if !strings.Contains(s.test, "/") {
		r.durations = append(r.durations, timing{name, e.Elapsed})
	}
}

func (r *reader) packageEnded(s subject, e event) {
	r.ended++
	if e.Action == "skip" { // it has no tests
		return
	}
	if e.Action == "fail" {
		r.packageFailed(s, e.FailedBuild)
	}
	verdict := "ok"
	if slices.ContainsFunc(r.failed, func(f failure) bool { return f.pkg == s.pkg && f.flags == r.job.buildFlags() }) {
		verdict = "FAIL"
	}
	r.packages = append(r.packages, timing{s.pkg, e.Elapsed})
	fmt.Fprintf(r.out, "%3d/%d  %-4s %6.1f s  %s\n", r.ended, len(r.job.packages), verdict, e.Elapsed, s.pkg)
}

// packageFailed also notes the tests that were running when the package crashed or timed out.
func (r *reader) packageFailed(s subject, failedBuild string) {
	if failedBuild != "" {
		r.fail(s, r.compiler[failedBuild])
		r.compiler[failedBuild] = "    " + failedBuild + " does not build.\n" // for its other importers
		return
	}
	for test, output := range r.output {
		if test.pkg == s.pkg && test != s && !r.paused[test] {
			r.fail(test, string(output)+"    The test did not end.\n")
		}
	}
	r.fail(s, string(r.output[s]))
}

// fail prints a failure at once, so that one need not wait for the end of a long run.
func (r *reader) fail(s subject, text string) {
	f := failure{subject: s, flags: r.job.buildFlags(), text: text}
	r.failed = append(r.failed, f)
	if text != "" {
		f.print(r.out)
	}
}
