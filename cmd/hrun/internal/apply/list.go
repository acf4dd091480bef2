package apply

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// expected returns the number of tasks and handlers in a run.
func expected(play *recipes.Play, limit func(string) bool) int {
	n := 0
	for _, s := range play.Stages {
		for _, h := range stageHosts(s, limit) {
			n += len(h.Work) + len(h.Handlers)
		}
	}
	return n
}

// stageHosts returns the hosts that do the work of the stage if none fails.
func stageHosts(s *recipes.Stage, limit func(string) bool) []*recipes.Host {
	var hosts []*recipes.Host
	for _, h := range s.Hosts {
		if !limit(h.Name) {
			continue
		}
		hosts = append(hosts, h)
		if s.Once {
			break
		}
	}
	return hosts
}

// printTasks prints every stage. Hosts with identical work share one list.
func printTasks(in *invocation.Invocation, play *recipes.Play, limit func(string) bool) error {
	var b strings.Builder
	for _, s := range play.Stages {
		hosts := stageHosts(s, limit)
		if flow := flowOf(s); flow != nil {
			printPlay(&b, s, hosts, flow)
			continue
		}
		if len(hosts) == 0 {
			continue
		}
		fmt.Fprintf(&b, "%s%s%s\n", s.Name, turns(s), tagSuffix(s.Tags))
		var works []string
		sharing := map[string][]string{} // hosts, by what they do
		for _, h := range hosts {
			work := workOf(h)
			if sharing[work] == nil {
				works = append(works, work)
			}
			sharing[work] = append(sharing[work], h.Name)
		}
		for _, work := range works {
			fmt.Fprintf(&b, "  %s\n%s", strings.Join(sharing[work], ", "), work)
		}
	}
	for _, w := range play.Warnings {
		if !in.Accepts(w) {
			fmt.Fprintf(&b, "# warning: %s\n", w)
		}
	}
	for _, n := range play.Needs() {
		fmt.Fprintf(&b, "# incomplete until a run gathers the fact %s\n", n)
	}
	if program.BuildOf(play.Context()).Assumptions.Made() {
		b.WriteString("# the list assumes the facts of a typical Debian server\n")
	}
	_, err := fmt.Fprint(in.Stdout, human.Clean(in.Masked(b.String())))
	return err
}

// turns returns a suffix that describes how a stage is scheduled.
func turns(s *recipes.Stage) string {
	switch {
	case s.ReadOnly() && s.Once:
		return " (read-only, on one host)"
	case s.ReadOnly():
		return " (read-only)"
	case s.Once:
		return " (on one host)"
	case len(s.Serial) > 0:
		return fmt.Sprintf(" (%s)", s.Serial)
	}
	for _, h := range s.Hosts {
		if h.Rolling != nil {
			return fmt.Sprintf(" (rolling update, %s)", atATime(h.Rolling))
		}
	}
	return ""
}

func atATime(r *recipes.Rolling) recipes.Batches {
	if len(r.Serial) == 0 {
		return recipes.Batches{recipes.Hosts(1)}
	}
	return r.Serial
}

// workOf returns a host's tasks and handlers, one per line.
func workOf(h *recipes.Host) string {
	var b strings.Builder
	for _, w := range h.Work {
		fmt.Fprintf(&b, "    %s%s", report.Event{Task: w.Task.String()}.Title(), tagSuffix(w.Tags()))
		for i, n := range w.Notify {
			separator := ", "
			if i == 0 {
				separator = " -> "
			}
			fmt.Fprintf(&b, "%s%s", separator, n.Name)
		}
		b.WriteByte('\n')
	}
	for _, n := range h.Handlers {
		fmt.Fprintf(&b, "    handler %s", n.Name)
		if n.Rolling != nil {
			fmt.Fprintf(&b, " (rolling update, %s)", atATime(n.Rolling))
		}
		b.WriteByte('\n')
	}
	return b.String()
}
