package record

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Result says in one word how the run went: ok, changed, pending, failed or interrupted, or
// else its [State].
func (r *Run) Result() string {
	switch total := r.Total(); {
	case r.State != Ended:
		return string(r.State)
	case r.Interrupted:
		return "interrupted"
	case r.Status != 0 && !r.Pending:
		return "failed"
	case r.Pending || r.Check && total.Planned+total.Waiting > 0:
		return "pending"
	case total.Changed > 0:
		return "changed"
	}
	return "ok"
}

// Total adds up the tasks of all hosts.
func (r *Run) Total() (sum report.Counts) {
	for _, h := range r.Hosts {
		c := h.Counts
		sum.OK, sum.Planned, sum.Changed, sum.Waiting = sum.OK+c.OK, sum.Planned+c.Planned, sum.Changed+c.Changed, sum.Waiting+c.Waiting
		sum.Failed, sum.Skipped, sum.Rescued = sum.Failed+c.Failed, sum.Skipped+c.Skipped, sum.Rescued+c.Rescued
	}
	return sum
}

// HostNames returns the sorted names of the hosts whose counts match.
func (r *Run) HostNames(match func(report.Counts) bool) []string {
	names := []string{}
	for _, h := range r.Hosts {
		if match(h.Counts) {
			names = append(names, h.Name)
		}
	}
	slices.Sort(names)
	return names
}

// Caveats returns what a reader must know before relying on the record, in sentences.
func (r *Run) Caveats() (all []string) {
	switch r.State {
	case Killed:
		all = append(all, "The run did not finish: hrun was killed, or the control node went down. A host may have finished a change that it had started.")
	case Running:
		all = append(all, "The run is still in progress.")
	case Incomplete:
		all = append(all, "The rest of the run could not be recorded, so its outcome is unknown.")
	case Detached:
		all = append(all, "The client did not follow the run to its end, so its outcome is not recorded here. `hrun-temporal attach "+r.Distributed+"` shows it.")
	}
	if r.Partial {
		all = append(all, "The run ended early. Workers may have made changes that are not shown.")
	}
	if r.Omitted > 0 {
		all = append(all, "The run was too large to record in full. The counts include "+reporttext.Plural(r.Omitted, "result")+" that cannot be shown.")
	}
	return all
}

// CommandLine returns the command as one would type it.
func (h Head) CommandLine() string {
	words := make([]string, len(h.Command))
	for i, word := range h.Command {
		words[i] = word
		if !isPlain(strings.ReplaceAll(word, "=", "-")) { // only a command's name cannot have one
			words[i] = sh.Quote(word)
		}
	}
	return strings.Join(words, " ")
}

func isPlain(word string) bool { return sh.Quote(word) == word }

// Verdict returns the outcome in words and the size of the run, as its last line has them.
func (r *Run) Verdict() (verdict, size string) {
	s := report.Summary{Check: r.Check, Elapsed: r.Elapsed, Hosts: map[string]report.Counts{}}
	if r.Summary != nil {
		s = *r.Summary
	} else {
		for _, h := range r.Hosts {
			s.Hosts[h.Name] = h.Counts
		}
	}
	s.Failed, s.Interrupted = s.Failed || r.Result() == "failed", s.Interrupted || r.Interrupted
	v := reporttext.VerdictOf(&s)
	verdict = v.Text
	switch {
	case r.State != Ended:
		verdict = map[State]string{Killed: "Killed", Running: "Still running", Incomplete: "Outcome unknown", Detached: "Outcome unknown"}[r.State]
		verdict = strings.TrimSuffix(verdict+": "+v.Counts, ": ")
	case r.Result() == "ok" && slices.ContainsFunc(r.Entries, func(e Entry) bool { return e.Kind == Exec }):
		verdict = "The command succeeded" // whether it changed anything is unknown
	}
	return cmp.Or(verdict, "No host was contacted"), v.Size
}
