// Package reporttext puts the events of a run into words. The terminal, the HTML report, JUnit and
// the history only lay them out, so they cannot disagree.
package reporttext

import (
	"errors"
	"reflect"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/runner/report"
)

// Locked is shown instead of unreachable if another run holds the host's lock.
const Locked report.Result = "locked"

// IsFailure reports whether a task has failed, even if the recipe has handled that.
func IsFailure(e report.Event) bool { return e.Result == report.Failed || e.Result == report.Rescued }

// HostResult returns the result of a host that has dropped out.
func HostResult(e report.Event) report.Result {
	switch {
	case e.Locked:
		return Locked
	case e.BecomeFailed: // it has answered
		return report.Failed
	}
	return e.Result
}

// Problem is one distinct error, and all that it has hit.
type Problem struct {
	Result             report.Result // skipped for hosts that were only held up
	Cause, Found, Hint string
	Output             Excerpt
	Hosts              []string
	Sites              []*Site
}

// Site is a task that has a problem.
type Site struct {
	Event report.Event // of the first host, without its output
	Hosts []string

	Varies bool // other hosts have another command, or other values
}

// Problems folds the errors of a run. The zero value is ready for use.
type Problems struct {
	Verbose bool // keep all of a script's output
	Diff    bool // tell sites apart by their diffs

	All []*Problem // in the order in which they first occurred

	byKey map[Digest]*Problem
	sites map[Digest]*Site
	hit   map[hit]bool
}

type hit struct {
	problem *Problem
	host    string
}

// Add keeps the event if it is about a failure, or about a host that one has held up. It returns
// the problem if that is new, and otherwise nil.
func (ps *Problems) Add(e report.Event) (added *Problem) {
	switch {
	case e.Result == report.Skipped && e.Err != nil:
		e = report.Event{Host: e.Host, Result: e.Result, Err: e.Err, Hint: e.Hint}
		if _, why, ok := strings.Cut(e.Err.Error(), ": skipped because "); ok { // in whichever stage
			e.Err = errors.New(why)
		}
	case e.Kind == report.Host && e.Err != nil:
		e.Stage, e.Result = "", HostResult(e) // the stage only happened to be the first
	case e.Kind != report.Task || e.Result != report.Failed:
		return nil
	}
	if ps.byKey == nil {
		ps.byKey, ps.sites, ps.hit = map[Digest]*Problem{}, map[Digest]*Site{}, map[hit]bool{}
	}
	f := e.Failure()
	found := &Problem{Result: e.Result, Cause: f.Cause, Found: f.Found, Hint: f.Hint, Output: ExcerptOf(e, ps.Verbose)}
	found.dropRepetition()
	key := DigestOf(append([]string{string(found.Result), found.Cause, found.Found, forAnyHost(e)}, found.Output.Lines...)...)
	p := ps.byKey[key]
	if p == nil {
		p, added = found, found
		ps.All, ps.byKey[key] = append(ps.All, p), p
	} else if p.Hint != found.Hint {
		p.Hint = forAnyHost(e)
	}
	if h := (hit{p, e.Host}); !ps.hit[h] {
		ps.hit[h], p.Hosts = true, append(p.Hosts, e.Host)
	}
	if e.Task != "" {
		ps.addSite(p, key, e)
	}
	return added
}

func (ps *Problems) addSite(p *Problem, key Digest, e report.Event) {
	where := []string{string(key[:]), e.Stage, e.Task, e.Source}
	for _, s := range e.Steps {
		if ps.Diff {
			where = append(where, s.Field, s.Was, s.Want)
		}
	}
	key = DigestOf(where...)
	s := ps.sites[key]
	if s == nil {
		e.Stdout, e.Stderr, e.Err = "", "", nil
		s = &Site{Event: e}
		p.Sites, ps.sites[key] = append(p.Sites, s), s
	}
	s.Varies = s.Varies || e.Host != s.Event.Host && !(reflect.DeepEqual(e.Command, s.Event.Command) && reflect.DeepEqual(e.Condition, s.Event.Condition))
	if len(s.Hosts) == 0 || s.Hosts[len(s.Hosts)-1] != e.Host {
		s.Hosts = append(s.Hosts, e.Host)
	}
}

// dropRepetition removes the line of output that the cause quotes: from the output if that
// has no other, and otherwise from the cause.
func (p *Problem) dropRepetition() {
	for _, line := range slices.Backward(p.Output.Lines) {
		rest, quoted := strings.CutSuffix(Clean(p.Cause), ": "+strings.TrimSpace(line))
		switch {
		case !quoted:
			continue
		case len(p.Output.Lines) == 1:
			p.Output.Lines = nil
		default:
			p.Cause, p.Output.Reason = rest, strings.TrimSpace(line)
		}
		return
	}
}

// Cause returns the text of the event's error, without the host, task and place that it is about.
func Cause(e report.Event) string { return e.Failure().Cause }

// Fields returns what there is to say about one of the problem's tasks, except for its diffs.
func (p *Problem) Fields(s *Site, verbose bool) []Field {
	f := s.Event.Failure()
	f.Cause = p.Cause
	var all fields
	all.add("task", false, Line(p.Title(s)))
	all.add("source", false, Line(Source(f.Source)))
	all.add("why", false, Line(Leftover(s.Event)))
	evidence := Evidence(f, verbose)
	all = append(all, evidence...)
	if s.Varies && evidence != nil {
		all.add("note", false, "that was on "+Line(s.Event.Host)+"; other hosts differ")
	}
	return all
}

// Title names a site's task, and its hosts unless they are all those of the problem.
func (p *Problem) Title(s *Site) string {
	e := s.Event
	e.Unnamed = e.Unnamed && e.Source == "" // which is shown too
	var notes []string
	if e.Stage != "" {
		notes = append(notes, "stage "+e.Stage)
	}
	if own := slices.Compact(slices.Sorted(slices.Values(s.Hosts))); len(own) < len(p.Hosts) {
		notes = append(notes, "on "+Hosts(own))
	}
	if e.Bridged {
		notes = append(notes, "bridged")
	}
	if e.Tries > 1 {
		notes = append(notes, "tried "+Plural(e.Tries, "time"))
	}
	if notes == nil {
		return e.Title()
	}
	return e.Title() + " (" + strings.Join(notes, ", ") + ")"
}
