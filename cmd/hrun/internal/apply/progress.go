package apply

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact/outlet"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
)

// progress follows the run of a saved plan, to say what is half done if it stops.
type progress struct {
	hosts  map[string]*hostProgress
	policy outlet.Policy
	stages map[string]bool // that the plan lists
	beyond bool            // another stage has begun
}

type hostProgress struct {
	ahead           []plan.Task // in the plan, after the last task that has run
	stoppedAt       []plan.Task // in the plan, and failed
	skipped         []plan.Task // in the plan; they also stay in ahead, until a later task runs
	begun           []plan.Task // in the plan; each stands for tasks that it cannot list, of which some have run
	changed, failed []string    // titles
}

func newProgress(saved plan.Plan, policy outlet.Policy) *progress {
	p := &progress{hosts: map[string]*hostProgress{}, policy: policy, stages: map[string]bool{}}
	for _, t := range saved.Tasks {
		if saved.Format < 6 && t.Result != report.OK { // it does not say, so any task may
			t.UsesResults = true
		}
		p.stages[t.Stage] = true
		h := p.host(t.Host)
		h.ahead = append(h.ahead, t)
	}
	return p
}

func (p *progress) host(name string) *hostProgress {
	if p.hosts[name] == nil {
		p.hosts[name] = &hostProgress{}
	}
	return p.hosts[name]
}

// before returns a reporter that notes each event, and passes it on. It replaces the usual advice to run
// the same command again, since a plan that has made a change is out of date.
func (p *progress) before(out report.Reporter) report.Reporter {
	changed := false
	return report.Func(func(e report.Event) {
		if e.Kind == report.Task && e.Result != report.Skipped {
			p.beyond = p.beyond || !p.stages[e.Stage]
			p.host(e.Host).note(e, report.Event{Task: p.policy.Title(e.Task, e.Playbook)}.Title())
		}
		if e.Kind == report.Task && e.Result == report.Skipped {
			p.host(e.Host).noteSkipped(e)
		}
		changed = changed || e.Result == report.Changed
		if changed && e.Err != nil && e.Hint == "" && e.Result != report.Rescued {
			e.Hint = "fix the cause, then plan again or apply without the plan"
		}
		out.Report(e)
	})
}

// index returns the position of an event's task among those ahead, or -1.
func (h *hostProgress) index(e report.Event) int {
	id, _, _ := strings.Cut(e.ID, "[#") // a task may have several steps
	return slices.IndexFunc(h.ahead, func(t plan.Task) bool {
		return t.Stage == e.Stage && t.Task == e.Task && (t.ID == "" || t.ID == id || t.ID == e.ID)
	})
}

// standsFor reports whether a task of the plan waited in the place of an event's task, as for a function of After or
// an include. A rolling update does not count, since its first steps come before tasks that the plan lists earlier.
func standsFor(t plan.Task, e report.Event) bool {
	below := strings.HasPrefix(e.ID, t.ID+".")
	return below && t.Stage == e.Stage && t.Result == report.Waiting && !strings.HasPrefix(t.Task, "turn at ")
}

func has(tasks []plan.Task, t plan.Task) bool {
	return slices.ContainsFunc(tasks, func(other plan.Task) bool {
		return other.Stage == t.Stage && other.ID == t.ID && other.Task == t.Task
	})
}

func (h *hostProgress) noteSkipped(e report.Event) {
	i := h.index(e)
	if i < 0 {
		i = slices.IndexFunc(h.ahead, func(t plan.Task) bool { return standsFor(t, e) && !has(h.skipped, t) })
	}
	if i >= 0 {
		h.skipped = append(h.skipped, h.ahead[i])
	}
}

// noteUnlisted takes the event of a task that the plan does not list.
func (h *hostProgress) noteUnlisted(e report.Event) {
	i := slices.IndexFunc(h.ahead, func(t plan.Task) bool { return standsFor(t, e) })
	if i >= 0 && !has(h.begun, h.ahead[i]) {
		h.begun = append(h.begun, h.ahead[i])
	}
	switch {
	case h.failed != nil: // see [hostProgress.note]
	case i >= 0:
		h.ahead = h.ahead[i:]
	case len(h.ahead) > 0 && has(h.begun, h.ahead[0]): // the run has got past its tasks
		h.ahead = h.ahead[1:]
	}
}

// withSkipped returns the progress of a host that has stopped without a failed task. It may have run the
// rollback or the "always" of a block since, which does not settle the tasks before those.
func (h hostProgress) withSkipped() *hostProgress {
	passed := slices.DeleteFunc(slices.Clone(h.skipped), func(t plan.Task) bool {
		return h.index(report.Event{Stage: t.Stage, Task: t.Task, ID: t.ID}) >= 0
	})
	h.ahead = slices.Concat(passed, h.ahead)
	return &h
}

func (h *hostProgress) note(e report.Event, title string) {
	i := h.index(e)
	if i >= 0 && e.Result == report.Failed {
		h.stoppedAt = append(h.stoppedAt, h.ahead[i])
	}
	switch {
	case i < 0:
		h.noteUnlisted(e)
	case h.failed != nil: // it runs despite the failure, as under "always", so those before it are still to do
		h.ahead = slices.Delete(h.ahead, i, i+1)
	default:
		h.ahead = h.ahead[i+1:]
	}
	switch e.Result {
	case report.Changed:
		h.changed = append(h.changed, title)
	case report.Failed:
		h.failed = append(h.failed, title)
	}
}

// begun reports whether a task has changed a host, or has tried to.
func (p *progress) begun() bool {
	for _, h := range p.hosts {
		if h.changed != nil || h.failed != nil {
			return true
		}
	}
	return false
}

// stopped returns the hosts that may have work left.
func (p *progress) stopped(result runner.Result, interrupted bool) map[string]*hostProgress {
	hosts := maps.Clone(p.hosts)
	runStopped := interrupted || len(result.Failed()) == 0
	maps.DeleteFunc(hosts, func(name string, _ *hostProgress) bool { return !runStopped && result.Hosts[name].Err == nil })
	for name, h := range hosts {
		if h.failed == nil && result.Hosts[name].Err != nil {
			hosts[name] = h.withSkipped()
		}
	}
	return hosts
}

// atRisk names the tasks that are not done and that a new run may skip, and says what to do. It returns ""
// if there are none.
func (p *progress) atRisk(result runner.Result, interrupted bool) string {
	var titles []string
	hosts := map[string][]string{}
	stopped := p.stopped(result, interrupted)
	for _, name := range slices.Sorted(maps.Keys(stopped)) {
		for _, t := range slices.Concat(stopped[name].stoppedAt, stopped[name].ahead) {
			if !t.UsesResults {
				continue
			}
			title := reporttext.Line(report.Event{Task: t.Task}.Title())
			if hosts[title] == nil {
				titles = append(titles, title)
			}
			hosts[title] = append(hosts[title], name)
		}
	}
	if titles == nil {
		return ""
	}
	text := "No command is sure to finish this. A new run starts over and gets other results, so it may\n" +
		"skip these tasks, which can depend on the results of this one:\n"
	for _, title := range titles {
		text += "  " + title + ", on " + reporttext.Hosts(hosts[title]) + "\n"
	}
	return text + "To finish, make a new plan and apply it. Commands may run again. Then see which of these\n" +
		"tasks it has skipped, and do their work by hand.\n"
}

// describe says how far each host has got. Hosts that got equally far share their lines.
func (p *progress) describe(result runner.Result, interrupted bool) string {
	var states []string
	hosts := map[string][]string{}
	stopped := p.stopped(result, interrupted)
	for _, name := range slices.Sorted(maps.Keys(p.hosts)) {
		state := ""
		if h := stopped[name]; h != nil {
			state = h.describe(p.beyond)
		}
		if result.Hosts[name].Err != nil {
			state = cmp.Or(state, "    stopped early, with no planned change left\n")
		}
		state = cmp.Or(state, "    finished\n")
		if hosts[state] == nil {
			states = append(states, state)
		}
		hosts[state] = append(hosts[state], name)
	}
	text := "the plan was not applied to its end\n"
	for _, state := range states {
		text += "  " + some(hosts[state], ", ") + "\n" + state
	}
	return text
}

// describe returns "" if nothing is left to do.
func (h *hostProgress) describe(beyond bool) (text string) {
	var left, unlisted []string
	for _, t := range h.ahead {
		title := report.Event{Task: t.Task}.Title()
		switch {
		case t.Result == report.OK, slices.Contains(h.failed, title):
		case t.ID == program.RestOfPlay && beyond, has(h.begun, t):
			unlisted = append(unlisted, title)
		default:
			left = append(left, title)
		}
	}
	if left == nil && unlisted == nil && h.failed == nil {
		return ""
	}
	line := func(label string, titles []string) {
		if titles != nil {
			text += fmt.Sprintf("    %-11s %s\n", label+":", strings.ReplaceAll(some(slices.Compact(titles), "; "), "\n", `\n`))
		}
	}
	line("changed", h.changed)
	line("stopped at", h.failed)
	line("begun", unlisted)
	line("not done", left)
	return text
}

// some joins the first of the names, and counts the others.
func some(names []string, separator string) string {
	const most = 10
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], separator), len(names)-most)
	}
	return strings.Join(names, separator)
}
