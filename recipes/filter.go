package recipes

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/localos/fileaccess"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/pausedbuild"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Filter selects a part of a play. A task has its own tags and those of its role and
// stage. As in Ansible, the lists also accept "all", "tagged" and "untagged". The zero
// value selects everything that is not tagged [Never].
//
// Handlers follow the tasks that notify them. A rolling update that runs keeps all its
// hosts, steps and handlers.
type Filter struct {
	Tags     []string // only tasks with one of these tags, or with [Always]; empty means all
	SkipTags []string // no task with one of these tags; overrides Tags
	Stages   []string // only these stages, and those tagged [Always]; empty means all
}

// IsZero reports whether the filter names no tag and no stage.
func (f Filter) IsZero() bool { return len(f.Tags)+len(f.SkipTags)+len(f.Stages) == 0 }

// Filtered reports whether the run selects tags or stages. A recipe that is only safe
// as a whole can then refuse to build.
func (p *Play) Filtered() bool { return !p.filter.IsZero() }

// Build is like [BuildContext], and removes what the filter does not select. A stage that
// is left out stays in the play, without hosts. See also [Play.CheckFilter].
func (f Filter) Build(ctx context.Context, known Facts, inv *inventory.Inventory, secrets Secrets, rs ...Recipe) (*Play, error) {
	if ctx == nil {
		ctx = context.Background()
	}
	if program.BuildOf(ctx).Listing {
		var assumed program.Assumptions
		assuming := program.WithBuild(ctx, func(b *program.Build) { b.Assumptions = &assumed })
		p, err := f.build(assuming, known, inv, secrets, rs)
		if err == nil || !assumed.Made() {
			return p, err
		}
		// The recipe may only have refused the made-up facts.
	}
	return f.build(ctx, known, inv, secrets, rs)
}

func (f Filter) build(ctx context.Context, known Facts, inv *inventory.Inventory, secrets Secrets, rs []Recipe) (*Play, error) {
	p := &Play{ctx: program.StartBuild(ctx), Inventory: inv, Secrets: remembered(secrets), known: known, filter: f}
	p.firstEnvironment() // before a recipe can change it
	p.past = program.PastOf(known)
	p.paused = pausedbuild.Of(ctx, known)
	program.OutlineOf(p.ctx).Steps = p.outline
	program.OutlineOf(p.ctx).AroundUpdates = p.aroundUpdates
	program.OutlineOf(p.ctx).Tally = p.tally
	program.OutlineOf(p.ctx).CheckNewNames = p.checkNewNames
	program.OutlineOf(p.ctx).GrowingVariables = p.growingVariables
	program.OutlineOf(p.ctx).Hides = p.hides
	program.OutlineOf(p.ctx).AfterFuncs = p.afterFuncs
	program.OutlineOf(p.ctx).LocalTasks = p.localTasks
	program.OutlineOf(p.ctx).UsedFacts = func() []program.UsedFact { return p.asked.used }
	program.OutlineOf(p.ctx).Targets = p.targets
	program.OutlineOf(p.ctx).ListsFiles = func() bool { return p.sourceHas(listing()) || program.OutlineOf(p.ctx).Access >= fileaccess.Reads }
	program.OutlineOf(p.ctx).ReadsFiles = p.mayReadLocalFiles
	program.OutlineOf(p.ctx).Overwrites = p.overwrites
	program.OutlineOf(p.ctx).HasUserCode = func() bool { return len(p.sourceFiles()) > 0 }
	program.OutlineOf(p.ctx).HasSource = p.hasSource
	program.OutlineOf(p.ctx).ListsDirectories = func() bool {
		return p.sourceHas(directoryListing()) || program.OutlineOf(p.ctx).Access == fileaccess.Lists
	}
	program.OutlineOf(p.ctx).ListedAfter = p.listedAfter
	program.OutlineOf(p.ctx).Caches = sync.OnceValue(p.caches)
	program.OutlineOf(p.ctx).ReadPaths = p.readPaths
	program.OutlineOf(p.ctx).SourceDirs = p.sourceDirs
	for _, r := range rs {
		program.OutlineOf(p.ctx).Recipes = append(program.OutlineOf(p.ctx).Recipes, r)
	}
	err := p.build(rs)
	program.EndBuild(p.ctx)
	p.paused.AfterRecipes()
	if err != nil {
		return nil, err
	}
	p.arrange()
	if !f.IsZero() || slices.Contains(p.tags, Never) {
		f.trim(p)
	}
	p.warnOfLimitedBuilds()
	p.findConflicts()
	p.warnOfTaskOrders()
	p.warnOfUnaskedFacts()
	return p, nil
}

func (f Filter) trim(p *Play) {
	incomplete, kept := map[string]bool{}, map[string]bool{}
	builds := f.untaggedBuilds(p)
	branches := p.branches()
	p.keepUnfiltered()
	p.keepOmitted()
	for _, n := range p.Needs() {
		incomplete[n.Host.Name] = true
	}
	for _, s := range p.Stages {
		for _, work := range s.work() { // a secret stays one if its task is left out
			if holder, ok := work.(tasks.Secretive); ok {
				p.Conceal(slices.DeleteFunc(slices.Clone(holder.Secrets()), sh.Secret.IsZero)...)
			}
		}
		if len(f.Stages) > 0 && !slices.Contains(f.Stages, s.Name) && !slices.Contains(s.Tags, Always) {
			s.Hosts, s.late = nil, nil
		}
		f.trimStage(s, incomplete)
		if len(s.Hosts) == 0 {
			s.Creates, s.Confirm = nil, ""
		}
		for _, h := range s.Hosts {
			kept[h.Name] = true
		}
	}
	p.asked.needs = slices.DeleteFunc(p.asked.needs, func(n Need) bool { return !n.All && !kept[n.Host.Name] })
	p.warnOfSkippedBuilds(builds)
	p.warnOfSplitBranches(branches)
	p.applyLeftOutRules()
}

// keepUnfiltered precedes a filter. It keeps each host's work for [program.Part.Unfiltered].
func (p *Play) keepUnfiltered() {
	copies := map[string][]*Stage{}
	for _, s := range p.Stages {
		for _, h := range s.Hosts {
			whole := &Host{
				Host: h.Host, Work: slices.Clone(h.Work), Handlers: slices.Clone(h.Handlers), Rolling: h.Rolling,
				declared: h.declared, frame: h.frame, rollingAt: h.rollingAt,
			}
			stage := &Stage{Name: s.Name, Hosts: []*Host{whole}}
			stage.SetReadOnly(s.ReadOnly())
			copies[h.Name] = append(copies[h.Name], stage)
		}
	}
	lowered := map[string]func() []program.HostStage{}
	for host, stages := range copies {
		lowered[host] = sync.OnceValue(func() []program.HostStage { return lowerFor(host, stages) })
	}
	for _, s := range p.Stages {
		for _, h := range s.Hosts {
			h.allStages = lowered[h.Name]
		}
	}
}

func lowerFor(host string, stages []*Stage) (all []program.HostStage) {
	for _, s := range stages {
		own := program.HostStage{Name: s.Name, ReadOnly: s.ReadOnly()}
		for _, seg := range s.lower() {
			own.Parts = append(own.Parts, seg.Parts[host])
		}
		all = append(all, own)
	}
	return all
}

// trimStage removes what is not selected, and the hosts that have nothing left. A rolling
// update stays whole if any host needs it: a host that an earlier run left drained must be
// finished before the next one starts.
func (f Filter) trimStage(s *Stage, incomplete map[string]bool) {
	selected, wanted, updates := map[*Host]bool{}, map[*Handler]bool{}, map[string]bool{}
	for _, h := range s.Hosts {
		idle := len(h.Work) == 0 && f.selects(s.Tags) // it may only have to be reachable
		handlers := f.trimTasks(h, s.Tags)
		selected[h] = idle || len(handlers) > 0 || slices.ContainsFunc(h.Work, isTask)
		if selected[h] && h.Rolling != nil {
			updates[h.Rolling.Name] = true
		}
		for _, hd := range handlers {
			wanted[hd] = true
			if hd.Rolling != nil {
				updates[hd.Rolling.Name] = true
			}
		}
	}
	runs := func(r *Rolling) bool { return r != nil && updates[r.Name] }
	s.Hosts = slices.DeleteFunc(s.Hosts, func(h *Host) bool {
		unwanted := func(hd *Handler) bool { return hd != nil && !wanted[hd] && !runs(hd.Rolling) && !runs(h.Rolling) }
		h.Handlers = slices.DeleteFunc(h.Handlers, unwanted)
		h.Work = slices.DeleteFunc(h.Work, func(w Work) bool { return unwanted(flushed(w)) })
		return !selected[h] && len(h.Handlers) == 0 && !runs(h.Rolling) && !incomplete[h.Name]
	})
}

// trimTasks removes the tasks that are not selected, and returns the handlers of the
// others. A handler that no task notifies follows the stage.
func (f Filter) trimTasks(h *Host, stageTags []string) []*Handler {
	wanted := map[*Handler]bool{}
	keeps := f.selector(h.Work, stageTags)
	h.unfiltered = slices.Clone(h.Work)
	h.Work = slices.DeleteFunc(h.Work, func(w Work) bool {
		keep, notified := keeps(w), w.Notify
		if keep && (w.branch != nil || w.framed() != nil) { // it may notify any
			notified = h.Handlers
		}
		for _, hd := range notified {
			wanted[hd] = wanted[hd] || keep
		}
		return !keep
	})
	return slices.DeleteFunc(slices.Clone(h.Handlers), func(hd *Handler) bool {
		keep, notified := wanted[hd]
		return !keep && (notified || !f.selects(stageTags))
	})
}

// titles implements [program.Part.Titles].
func (h *Host) titles() (all []string) {
	for _, w := range slices.Concat(h.unfiltered, h.Work) {
		all = append(all, w.Task.String())
	}
	return all
}

// selector returns a function that reports which of the work stays. Unless it is skipped by
// its own tags, work stays with what it reacts to: Rescue and Always with their block, and
// After with its task.
func (f Filter) selector(all []Work, stageTags []string) func(Work) bool {
	blocks, steps := map[*block]bool{}, map[*options]bool{}
	keeps := func(w Work) bool {
		follows := w.branch != nil && steps[w.branch.of.options]
		for s := w.section; s.block != nil; s = s.block.outer {
			follows = follows || s.part != body && blocks[s.block]
		}
		return f.keeps(w, stageTags) || follows && Filter{SkipTags: f.SkipTags}.keeps(w, stageTags)
	}
	for _, w := range all {
		if isTask(w) && keeps(w) {
			steps[w.options] = true
			for s := w.section; s.block != nil; s = s.block.outer {
				blocks[s.block] = blocks[s.block] || s.part == body
			}
		}
	}
	return keeps
}

// keeps reports whether the work stays by its own tags. Flushes and barriers follow the
// other work, and a flow applies the filter itself.
func (f Filter) keeps(w Work, stageTags []string) bool {
	own := [][]string{nil}
	if call := w.framed(); call != nil {
		own = call.Tags
	}
	return !isTask(w) || w.isFlow() || own == nil || slices.ContainsFunc(w.tagSets(), func(tags []string) bool {
		return slices.ContainsFunc(own, func(own []string) bool { return f.selects(slices.Concat(stageTags, tags, own)) })
	})
}

func isTask(w Work) bool { return flushed(w) == nil && !w.barrier && w.flush() == nil }

// flushed returns the handler that w runs early, or nil if w is an ordinary task.
func flushed(w Work) *Handler {
	d, _ := w.Task.(handlerTask)
	return d.Handler
}

// selects reports whether a task with these tags runs.
func (f Filter) selects(tags []string) bool { return program.Selects(f.Tags, f.SkipTags, tags) }

func isWildcard(tag string) bool { return tag == "all" || tag == "tagged" || tag == "untagged" }

// CheckFilter returns a [*FilterError] if the play's filter names a tag or a stage that
// the play does not have. Call it once the facts are known, since they can add both.
func (p *Play) CheckFilter() error {
	for _, tag := range slices.Concat(p.filter.Tags, p.filter.SkipTags) {
		if !isWildcard(tag) && tag != Always && tag != Never && !slices.Contains(p.tags, tag) && !p.moreTags {
			return &FilterError{Kind: "tag", Name: tag, Known: p.Tags()}
		}
	}
	var stages []string
	for _, s := range p.Stages {
		stages = append(stages, s.Name)
	}
	for _, name := range p.filter.Stages {
		if !slices.Contains(stages, name) {
			return &FilterError{Kind: "stage", Name: name, Known: stages}
		}
	}
	return nil
}

// FilterError reports a name in a [Filter] that matches nothing.
type FilterError struct {
	Kind  string // "tag" or "stage"
	Name  string
	Known []string // the play's names of that kind
}

func (e *FilterError) Error() string {
	switch near := inventory.Nearest(e.Name, e.Known); {
	case near != "":
		return fmt.Sprintf("unknown %s %q (did you mean %q?)", e.Kind, e.Name, near)
	case len(e.Known) == 0:
		return fmt.Sprintf("unknown %s %q; the recipe has no %[1]ss", e.Kind, e.Name)
	}
	return fmt.Sprintf("unknown %s %q; the recipe has: %s", e.Kind, e.Name, strings.Join(e.Known, ", "))
}
