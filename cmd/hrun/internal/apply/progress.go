package apply

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/outlet"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/plan"
	"github.com/hrun-dev/hrun/runner/report"
)

// progress follows the run of a saved plan, to say what is half done if it stops.
type progress struct {
	hosts  map[string]*hostProgress
	policy outlet.Policy
}

type hostProgress struct {
	ahead           []plan.Task // in the plan, after the last task that has run
	changed, failed []string    // titles
}

func newProgress(planned []plan.Task, policy outlet.Policy) *progress {
	p := &progress{map[string]*hostProgress{}, policy}
	for _, t := range planned {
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
			p.host(e.Host).note(e, report.Event{Task: p.policy.Title(e.Task, e.Playbook)}.Title())
		}
		changed = changed || e.Result == report.Changed
		if changed && e.Err != nil && e.Hint == "" && e.Result != report.Rescued {
			e.Hint = "fix the cause, then plan again or apply without the plan"
		}
		out.Report(e)
	})
}

func (h *hostProgress) note(e report.Event, title string) {
	id, _, _ := strings.Cut(e.ID, "[#") // a task may have several steps
	h.ahead = h.ahead[1+slices.IndexFunc(h.ahead, func(t plan.Task) bool {
		return t.Stage == e.Stage && t.Task == e.Task && (t.ID == "" || t.ID == id || t.ID == e.ID)
	}):]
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

// describe says how far each host has got. Hosts that got equally far share their lines.
func (p *progress) describe(result runner.Result, interrupted bool) string {
	var states []string
	hosts := map[string][]string{}
	allWell := len(result.Failed()) == 0 // then the run itself has stopped
	for _, name := range slices.Sorted(maps.Keys(p.hosts)) {
		h, state := p.hosts[name], ""
		if result.Hosts[name].Err != nil || interrupted || allWell {
			state = h.describe()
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
func (h *hostProgress) describe() (text string) {
	var left []string
	for _, t := range h.ahead {
		if title := (report.Event{Task: t.Task}).Title(); t.Result != report.OK && !slices.Contains(h.failed, title) {
			left = append(left, title)
		}
	}
	if left == nil && h.failed == nil {
		return ""
	}
	line := func(label string, titles []string) {
		if titles != nil {
			text += fmt.Sprintf("    %-11s %s\n", label+":", strings.ReplaceAll(some(slices.Compact(titles), "; "), "\n", `\n`))
		}
	}
	line("changed", h.changed)
	line("stopped at", h.failed)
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
