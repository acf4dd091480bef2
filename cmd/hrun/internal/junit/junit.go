// Package junit reports a run as JUnit XML, in the dialect of Jenkins that other CI systems read
// too: a test suite for each host, and a test case for each task.
package junit

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// These limits bound the bytes of text in all test cases. CI systems refuse large documents.
const (
	maxDetailed = 8 << 20  // after which cases lose their diffs, and all output but the end of a failure's
	maxText     = 16 << 20 // after which they lose that too
)

// Report collects the results of a run. It is safe for concurrent use.
type Report struct {
	policy record.Policy

	mu        sync.Mutex
	hosts     map[string][]testCase
	parts     reporttext.Parts
	warnings  []string
	rollbacks []string
	size      int  // of the text in all cases
	cut       bool // a limit has been applied
}

// New returns a report that shows as much as the policy allows.
func New(policy record.Policy) *Report {
	return &Report{policy: policy, hosts: map[string][]testCase{}}
}

// Report implements [report.Reporter].
func (r *Report) Report(e report.Event) {
	if e.Kind == report.Task || e.Kind == report.Host || e.Kind == report.Warning {
		r.add(record.Entry{Event: e})
	}
	if e.Kind == report.Done {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.rollbacks = append(r.rollbacks, reporttext.Rollbacks(e.Summary)...)
	}
}

// Exec adds the result of a command.
func (r *Report) Exec(at time.Time, e report.Exec) { r.add(record.FromExec(at, e)) }

func (r *Report) add(e record.Entry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var complete bool
	e.Event, complete = r.parts.Join(e.Event)
	if !complete {
		return
	}
	policy := r.policy
	if r.size > maxDetailed {
		policy.Diffs, policy.Output, policy.Printed = false, false, false
		if !r.cut {
			r.cut, r.warnings = true, append(r.warnings, "warning: the report is too large, so later test cases lack diffs and output")
		}
	}
	if r.size > maxText {
		e.Stdout, e.Stderr = "", ""
	}
	e = policy.Redacted(e)
	if e.Kind == report.Warning {
		r.warnings = append(r.warnings, "warning: "+e.Warning)
		return
	}
	c := newCase(e)
	r.hosts[e.Host], r.size = append(r.hosts[e.Host], c), r.size+len(c.Stdout)+len(c.Stderr)
	if problem := cmp.Or(c.Failure, c.Error, c.Skipped, c.pending); problem != nil {
		r.size += len(problem.Text)
	}
}

func newCase(e record.Entry) testCase {
	e.Unnamed = false // CI follows a test by its name, which must not move with its line
	f := e.Failure()
	c := testCase{Name: text(e.Title()), Class: text(strings.TrimSuffix(e.Host+"."+e.Stage, ".")), Time: seconds(e.Took), Stderr: text(f.Stderr)}
	why, evidence := f.Cause, ""
	if reporttext.IsFailure(e.Event) {
		evidence = fields(reporttext.Evidence(f, false))
	}
	if e.Err == nil && e.Status != 0 {
		why = fmt.Sprintf("exit status %d", e.Status)
	}
	words, diffs := changes(e)
	c.Stdout = lines(words, diffs, f.Stdout, fields(reporttext.Printed(e.Event)))
	problem := &outcome{Type: string(e.Result), Message: text(cmp.Or(why, words)), Text: lines(why, f.Stderr, labeled("source", f.Source), evidence, labeled("hint", f.Hint))}
	switch {
	case e.Kind == report.Host:
		c.Name, c.Class, c.Error = "connection", text(e.Host), problem
	case e.Result == report.Failed:
		c.Failure = problem
	case e.Accepted != "":
		problem.Message = text("accepted: " + e.Accepted)
		c.Skipped = problem
	case e.Result == report.Planned:
		c.pending = problem
	case e.Harmless:
		c.Skipped = problem
	case e.Result == report.Waiting, e.Unchecked:
		c.Skipped, c.pending = problem, problem
	case e.Result == report.Skipped:
		c.Skipped = problem
	case e.Result == report.Rescued:
		c.Stdout = lines("rescued: "+why, f.Stdout, evidence)
	}
	return c
}

// changes returns what a task has changed or found, and its diffs.
func changes(e record.Entry) (words, diffs string) {
	all := reporttext.Changes(e.Event)
	for _, s := range e.Steps {
		if !reporttext.IsComplete(e.Event, s) {
			diffs += cmp.Or(s.Diff(), s.Field+": "+s.Was+" -> "+s.Want+"\n")
		}
	}
	if e.Found != "" {
		all = append(all, e.Found)
	}
	if e.Edits != nil {
		all = append(all, reporttext.Edits(e.Edits))
	}
	if e.Ran {
		all = append(all, "ran in check mode")
	}
	words = strings.Join(all, ", ")
	if e.Result == report.Changed || e.Result == report.Planned {
		words = strings.TrimSuffix(string(e.Result)+": "+words, ": ")
	}
	return words, diffs
}

// Write writes the document. It has a failure or an error whenever the exit status is not 0.
func (r *Report) Write(w io.Writer, head record.Head, now time.Time, how record.Ending) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	doc := document{Name: text(head.CommandLine()), Time: seconds(now.Sub(head.Started))}
	for _, host := range slices.Sorted(maps.Keys(r.hosts)) {
		cases := r.hosts[host]
		for i, c := range cases {
			if how.Pending && c.pending != nil {
				cases[i].Skipped, cases[i].Failure = nil, c.pending
			}
		}
		doc.add(host, head.Started, cases)
	}
	run := testCase{Name: "run", Class: "hrun", Stderr: lines(slices.Concat(r.warnings, r.rollbacks)...)}
	errs := how.Errors
	if how.Status != 0 && (doc.Failures+doc.Errors == 0 || errs != nil && !how.Pending) {
		errs = append(slices.Clone(errs), fmt.Sprintf("exit status %d", how.Status))
		for i := range errs {
			errs[i] = r.policy.Error(errs[i])
		}
		first, _, _ := strings.Cut(errs[0], "\n")
		run.Error = &outcome{Type: "error", Message: text(first), Text: lines(errs...)}
	}
	if how.Detached && run.Error == nil {
		run.Skipped = &outcome{Type: "detached", Message: text("detached from run " + cmp.Or(how.Attach, head.Distributed) + ", whose outcome is unknown")}
	}
	if run.Error != nil || run.Skipped != nil || run.Stderr != "" || len(doc.Suites) == 0 {
		doc.add("hrun", head.Started, []testCase{run})
	}
	return doc.write(w)
}

func fields(all []reporttext.Field) string {
	var texts []string
	for _, f := range all {
		texts = append(texts, labeled(f.Name, strings.Join(f.Lines, "\n  ")))
	}
	return strings.Join(texts, "\n")
}

func labeled(label, value string) string {
	if value == "" {
		return ""
	}
	return label + ": " + value
}

func (d *document) write(w io.Writer) error {
	encoded, err := xml.MarshalIndent(d, "", "  ")
	if err == nil {
		_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, encoded)
	}
	return err
}
