package playbook

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/ansible/lint"
	"github.com/hrun-dev/hrun/internal/ansible/lookup"
	"github.com/hrun-dev/hrun/internal/ansible/needs"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/config/connkind"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/spelling"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// preflight reads plays before any host is contacted.
type preflight struct {
	walker   walk.Walker
	run      *interp.Run
	filter   program.Filter
	plays    []*project.Play
	running  []*interp.Play                     // in the same order
	hosts    map[*project.Play][]inventory.Host // that the run selects
	patterns map[*project.Play]string
	tags     []string
	names    []string // of the tasks, with and without their roles
	opaque   bool     // there may be more tags and names
}

// newPreflight uses a loader of its own, because a task may yet write what is included.
func newPreflight(run *interp.Run) *preflight {
	return &preflight{
		walker: walk.Walker{Loader: run.NewLoader(nil)}, run: run,
		hosts: map[*project.Play][]inventory.Host{}, patterns: map[*project.Play]string{},
	}
}

// add returns a play's flow, which reports to the preflight once a stage adopts it.
func (f *preflight) add(p *recipes.Play, tree *project.Play, hosts []inventory.Host, play *interp.Play) program.Flow {
	flow := play.Flow()
	f.walker.Go = f.goTasks
	f.plays, f.patterns[tree], f.running = append(f.plays, tree), play.Pattern(), append(f.running, play)
	flow.Adopted = func(flow *program.Flow, selected bool) {
		play.Adopt(flow.Filter, selected)
		f.filter, f.walker.Selects = flow.Filter, flow.Filter.Selects
		if selected {
			includes := program.BuildOf(p.Context()).Selects
			f.hosts[tree] = slices.DeleteFunc(slices.Clone(hosts), func(h inventory.Host) bool { return !includes(h.Name) })
		}
		outline := lint.OutlineOf(f.walker, tree)
		f.tags, f.opaque, flow.Tags = append(f.tags, outline.Tags...), f.opaque || outline.Opaque, outline.Tags
		for _, t := range outline.Tasks {
			_, bare, _ := strings.Cut(t.Name, " : ")
			f.names = append(f.names, t.Name, bare)
			if t.Handler {
				t.Name, t.Tags = "handler "+t.Name, nil
			}
			if t.Opaque {
				t.Name += " (its tasks are not known before the run)"
			}
			flow.Outline = append(flow.Outline, program.Listed{Title: t.Name, Tags: t.Tags})
		}
	}
	return flow
}

// hostsOf returns the hosts of a play that the run selects.
func (f *preflight) hostsOf(play *interp.Play) []inventory.Host {
	return f.hosts[f.plays[slices.Index(f.running, play)]]
}

// faults returns what is certain to fail, and warns of what may.
func (f *preflight) faults(p *recipes.Play, startAt string) error {
	build := program.BuildOf(p.Context())
	hostless := !slices.ContainsFunc(f.plays, func(tree *project.Play) bool { return len(f.hosts[tree]) > 0 })
	checker := lint.Checker{
		Walker: f.walker, Modules: f.run.Modules(), Lookup: lookup.Exists, Bridge: f.run.Bridge(), Try: f.bridgeTrial(p),
		Constant: f.run.Constant, Listing: build.Listing, Simulated: build.Simulation.Active,
		BecomeMethods: []string{"sudo", "su", "doas"}, Connections: connkind.Names(),
		// Without any hosts, this can only be a check of the syntax.
		Runs: func(tree *project.Play) bool { return startAt == "" && (hostless || len(f.hosts[tree]) > 0) },
		Local: func(tree *project.Play) bool {
			return slices.ContainsFunc(f.hosts[tree], func(h inventory.Host) bool { return h.Connection.Kind == inventory.Local })
		},
	}
	findings := checker.Check(f.plays)
	checker.Try = nil // the other passes only look for what is not installed
	if table := needs.Of(p.Context()); table != nil {
		checker.Loader, checker.Bridge = f.run.Scratch()
		findings = checker.Survey(f.reviewer(p, startAt), f.plays, findings, table)
	} else if f.opaque && !build.Listing && !build.Simulation.Active {
		checker.Loader, checker.Bridge = f.run.Scratch()
		findings = checker.Follow(f.plays, findings)
	}
	doubts, err := lint.Report(findings, build.SyntaxCheck)
	for _, doubt := range doubts {
		p.Warn("%s", doubt)
	}
	return err
}

// report is like faults for whole plays, and also checks what the run selects.
func (f *preflight) report(p *recipes.Play, startAt string) error {
	if err := f.rehearse(p, startAt); err != nil {
		return err
	}
	err := f.faults(p, startAt)
	if program.BuildOf(p.Context()).SyntaxCheck {
		for _, mistake := range f.reviewer(p, startAt).Review(f.plays) {
			p.Warn("%s", mistake)
		}
	}
	allTagsKnown := !f.opaque && !slices.ContainsFunc(f.tags, jinja.IsTemplate)
	for _, tag := range f.filter.Tags {
		if allTagsKnown && !slices.Contains(f.tags, tag) && !slices.Contains([]string{"all", "tagged", "untagged", recipes.Always, recipes.Never}, tag) {
			p.Warn("%s", warning.NoMatch.Labelf("no task of the playbook has the tag %q%s", tag, spelling.Suggestion(spelling.Nearest(tag, f.tags))))
		}
	}
	if startAt != "" && f.run.UsesGo() {
		f.checkStart(p, startAt)
	}
	if startAt != "" && !f.opaque && !slices.ContainsFunc(f.names, func(name string) bool {
		return matchesName(startAt, name) || jinja.IsTemplate(name)
	}) {
		return fmt.Errorf("no task is named %q%s, so none would run", startAt, spelling.Suggestion(spelling.Nearest(startAt, f.names)))
	}
	if startAt != "" {
		f.warnUnlessStarted()
	}
	return err
}

// warnUnlessStarted leaves that to the last play that has hosts, or may get some.
func (f *preflight) warnUnlessStarted() {
	for i, tree := range slices.Backward(f.plays) {
		if len(f.hosts[tree]) > 0 || tree.Hosts != nil && tree.Hosts.HasTemplate() {
			f.running[i].WarnUnlessStarted()
			return
		}
	}
}

func (f *preflight) reviewer(p *recipes.Play, startAt string) lint.Reviewer {
	return lint.Reviewer{
		Walker: f.walker, Modules: f.run.Modules(), Constant: f.run.Constant, Partial: startAt != "",
		Roster:  roster.Unwrap(p.Inventory.Roster(localhost(p.Inventory))),
		Hosts:   func(tree *project.Play) []inventory.Host { return f.hosts[tree] },
		Pattern: func(tree *project.Play) string { return f.patterns[tree] },
	}
}
