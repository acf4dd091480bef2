// Package oldformat compares a plan of formats 1 to 5 with a check of today.
//
// The check that made such a plan knew less. Many tasks that it saved as waiting can now be
// judged, and some that it judged are now known to depend on an earlier change. The plan still
// holds if the hosts need nothing that it does not approve.
package oldformat

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Is reports whether the plan has one of these formats. One that was never saved has none.
func Is(p plan.Plan) bool { return p.Format >= 1 && p.Format <= 5 }

// Sources has, for every stage, the digests of the playbooks and roles that its tasks come from.
// A plan has one as the digest of each of their waiting tasks.
type Sources map[string][]string

// Compare is [plan.Plan.Compare] for an old plan. It also returns the tasks that the run is to be
// held to.
func Compare(p plan.Plan, now []plan.Task, sources Sources) (approved []plan.Task, differences []plan.Difference) {
	c := comparison{
		approve: p.Approver(), sources: sources, forecast: p.Format >= 5,
		unedited: map[string]bool{}, waited: map[[2]string]bool{}, changing: map[string]bool{},
	}
	for _, t := range p.Tasks {
		if t.Result == report.Waiting {
			c.unedited[t.Digest], c.waited[[2]string{t.Host, t.Stage}] = true, true
		}
		c.withIDs = c.withIDs || t.ID != ""
		c.changes = c.changes || t.Result != report.OK || t.Digest != ""
	}
	now = slices.Clone(now)
	pairs := pair(p.Tasks, now)
	var doubts doubts
	if c.changes {
		doubts = doubtsIn(pairs)
	}
	// Where only today's check is in doubt, the run is held to the plan, task by task.
	instead := map[*plan.Task][]plan.Task{}
	for _, d := range pairs {
		if d.Now != nil {
			d.Now.Opaque, d.Now.Provisional = shownFlags(p, d)
		}
		switch {
		case doubts.has(d.Now) && d.Then != nil:
			then := *d.Then
			then.ID, then.Task = cmp.Or(then.ID, d.Now.ID), d.Now.Task // the file may mask a part of the name
			instead[d.Now] = append(instead[d.Now], then)
		case d.Now == nil && doubts.hiding(*d.Then) != nil:
			above := doubts.hiding(*d.Then)
			instead[above] = append(instead[above], *d.Then)
		case instead[d.Now] != nil, c.holds(d.Then, d.Now):
		case doubts.has(d.Now) && len(instead) > 0: // a handler or a condition that follows from such a task
			instead[d.Now] = nil
		default:
			differences = append(differences, d)
		}
		if altersLaterDiffs(p, d) {
			c.changing[d.Then.Host] = true
		}
	}
	for i := range now {
		if planned, replaced := instead[&now[i]]; replaced {
			approved = append(approved, planned...)
		} else {
			approved = append(approved, now[i])
		}
	}
	return approved, differences
}

// altersLaterDiffs reports whether today's check may show the work of a task in the diffs of later ones,
// although the plan does not. Format 5 has it there already, unless the task was waiting.
func altersLaterDiffs(p plan.Plan, d plan.Difference) bool {
	switch {
	case d.Then == nil:
		return false
	case p.Format < 5:
		return d.Then.Result != report.OK
	}
	stillWaits := d.Now != nil && d.Now.Result == report.Waiting
	return d.Then.Result == report.Waiting && !stillWaits
}

// shownFlags returns the freedom that the reviewer of the plan gave to a task, which may be less than
// today's check asks for.
func shownFlags(p plan.Plan, d plan.Difference) (opaque, provisional bool) {
	switch {
	case p.Format < 4 || d.Then == nil:
		return false, false
	case d.Then.Result == report.Waiting:
		return d.Then.Opaque || d.Now.Opaque, d.Then.Provisional || d.Now.Provisional
	}
	return d.Then.Opaque, d.Then.Provisional
}

// doubts has, by host, the tasks that only today's check finds waiting.
type doubts map[string][]*plan.Task

func doubtsIn(pairs []plan.Difference) doubts {
	all := doubts{}
	for _, d := range pairs {
		if d.Now != nil && d.Now.Result == report.Waiting && (d.Then == nil || d.Then.Result != report.Waiting) {
			all[d.Now.Host] = append(all[d.Now.Host], d.Now)
		}
	}
	return all
}

func (all doubts) has(now *plan.Task) bool { return now != nil && slices.Contains(all[now.Host], now) }

// hiding returns the task that keeps today's check from seeing one of the plan, or nil. That is its loop
// or its include, or a value on which the rest of the play depends.
func (all doubts) hiding(then plan.Task) *plan.Task {
	for _, t := range all[then.Host] {
		below := t.Stage == then.Stage && (strings.HasPrefix(then.ID, t.ID+".") || strings.HasPrefix(then.ID, t.ID+"["))
		rest := (t.ID == program.RestOfPlay || t.ID == program.RestOfHost) && !slices.Contains(t.After, then.Stage)
		if t.ID != "" && (below || rest) {
			return t
		}
	}
	return nil
}

type comparison struct {
	approve  func(report.Event) error
	sources  Sources
	withIDs  bool
	forecast bool               // the plan's check has foreseen the effects of planned tasks as today's does
	changes  bool               // the plan has work for which a task could wait
	unedited map[string]bool    // has the sources that the plan is known to be made from
	waited   map[[2]string]bool // by host and stage: the plan has a waiting task there
	changing map[string]bool    // by host: see [altersLaterDiffs], for the tasks before the one at hand
}

// holds reports whether the plan allows for a task as it is now. Either may be nil.
func (c comparison) holds(then, now *plan.Task) bool {
	switch {
	case then == nil && now.Result == report.Waiting && c.unedited[now.Digest] && c.waited[[2]string{now.Host, now.Stage}]:
		return true // a handler or an item that follows from a waiting task, and that was not listed then
	case then == nil && now.Result == report.Planned && c.forecast && !c.changing[now.Host]:
		return false // no difference between the checks explains it, so the host has drifted
	case then == nil:
		return c.approves(*now) && (c.withIDs || c.waited[[2]string{now.Host, now.Stage}])
	case now != nil && same(*then, *now):
		return true
	case then.Result == report.Waiting: // it may do anything, but only as it was written then
		sources, found := c.sources[then.Stage]
		unedited := found && (sources == nil || slices.Contains(sources, then.Digest))
		return unedited || then.Digest == "" || now != nil && now.Digest == then.Digest
	case now == nil || then.Result != report.Planned || !c.changing[then.Host]:
		return false
	}
	return now.Result == report.Planned && c.approves(*now) // the diff may now show an earlier task's lines
}

// same reports whether a task is as the plan has it, which does not say whether its check ran a command.
func same(then, now plan.Task) bool {
	then.Ran = now.Ran
	return plan.Plan{Tasks: []plan.Task{then}}.Compare([]plan.Task{now}) == nil
}

func (c comparison) approves(t plan.Task) bool {
	e := report.Event{Host: t.Host, Stage: t.Stage, Task: t.Task, ID: t.ID, Result: report.Planned, Digest: t.Digest}
	for _, s := range t.Steps {
		e.Steps = append(e.Steps, report.Step{Field: s.Field, Was: s.Was, Want: s.Want})
	}
	return c.approve(e) == nil
}

// hasName reports whether the name of a plan's task can be that of another, given that either may be masked in part.
func hasName(then, now plan.Task) bool {
	const id = "1" // only the names of one step are matched in both directions
	return same(plan.Task{Task: then.Task, ID: id}, plan.Task{Task: now.Task, ID: id})
}

// pair returns the tasks of the plan in order, each with what it is now, followed by the new
// ones. New tasks may come between two of the same name, so IDs are matched first.
func pair(then, now []plan.Task) []plan.Difference {
	pairs, taken := make([]plan.Difference, len(then)), make([]bool, len(now))
	for _, by := range []struct{ id, mask bool }{{true, false}, {true, true}, {false, false}, {false, true}} {
		key := func(t plan.Task) [4]string {
			if !by.id {
				t.ID = ""
			}
			if by.mask {
				t.Task = ""
			}
			return [4]string{t.Host, t.Stage, t.Task, t.ID}
		}
		free := map[[4]string][]int{}
		for i, t := range now {
			if !taken[i] {
				free[key(t)] = append(free[key(t)], i)
			}
		}
		for i, t := range then {
			pairs[i].Then = &then[i]
			if pairs[i].Now != nil || by.mask && !by.id && !strings.Contains(t.Task, sh.Masked) {
				continue
			}
			found := free[key(t)]
			if at := slices.IndexFunc(found, func(n int) bool { return !taken[n] && (!by.mask || hasName(t, now[n])) }); at >= 0 {
				pairs[i].Now, taken[found[at]] = &now[found[at]], true
			}
		}
	}
	for i := range now {
		if !taken[i] {
			pairs = append(pairs, plan.Difference{Now: &now[i]})
		}
	}
	return pairs
}
