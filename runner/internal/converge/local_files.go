package converge

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/localos/bootid"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/localuse"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// A Go recipe reads local files while its work is built, so a change of the control node may outdate
// any later step. The fleet keeps track of such changes, and the engine builds the play again.
//
// Invariant: the work of a branch is built after the last such change before it, or is compared
// afterwards. In a check, a result that one of them may falsify is not certain.

// LocalChange is a step that has changed the control node or, in a check, would.
type LocalChange struct {
	Host, Task, Line string
	Auxiliary        bool // the host is only there to work for others
	Delegated        bool // see [program.Step]
	Script           bool // it may have altered anything

	step      *program.Step
	task      tasks.Task // may be nil
	forOthers bool       // the control node is not just one of the managed hosts
}

// MayWrite reports whether a file may have other content now. A removal does not count.
func (c LocalChange) MayWrite() bool { return localuse.MayWrite(innermost(c.task)) }

// Paths returns where to look for the files that have changed; see [localuse.Paths].
func (c LocalChange) Paths() []string { return localuse.Paths(innermost(c.task)) }

// Outputs returns the directory of its script, and the files that it is known to write.
func (c LocalChange) Outputs() []string {
	return append(localuse.Overwrites(c.task), localuse.DirectoryOf(c.task))
}

// LocalBranch is the work of a branch that has run after a [LocalChange], but was built before it.
type LocalBranch struct {
	Line  string
	Ran   []stepid.Step
	Again func() []stepid.Step // as it would be built now
}

type localChanges struct {
	count    atomic.Int64
	byScript atomic.Bool // one of them has [LocalChange.Script]

	reads localReads

	watched bool // see [Fleet.WatchLocalTasks]

	readBoot sync.Once
	boot     string // the ID of the control node

	mu       sync.Mutex
	inStage  []LocalChange
	branches []*item     // taken in this stage
	tasks    []LocalTask // of this stage, if they are watched

	// Check mode: the names of such changes in earlier stages, or "".
	planned, forOthers, scriptForOthers string

	latest string // like planned, but from the last stage that has such a change
}

// SharesKernel reports whether the host is the control node under any name, or a container that may
// have its files.
func (h *Host) SharesKernel() bool {
	l := &h.fleet.local
	l.readBoot.Do(func() { l.boot = bootid.ID() })
	return h.machine() == controlNode || l.boot != "" && l.boot == h.handlers.leftover.dir.boot
}

// noteChangeOf says that the item alters a machine.
func (it *item) noteChangeOf(machine string) {
	if machine != controlNode || it.silent() || it.endsUpdate() {
		return
	}
	c := it.asLocalChange()
	if it.task != nil && it.held == nil {
		c.Task, c.Script = it.task.String(), it.runsScript()
	}
	l := &it.host.fleet.local
	l.count.Add(1)
	l.byScript.CompareAndSwap(false, c.Script)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.inStage = append(l.inStage, c)
}

func (it *item) asLocalChange() LocalChange {
	c := LocalChange{Host: it.owner.Name, Task: it.step.Title, Line: it.step.Caller.Short(), Script: true, step: it.step, task: it.task}
	c.Auxiliary = program.IsAuxiliary(it.owner.inventory)
	c.Delegated = it.step.Delegated
	c.forOthers = it.step.On != nil || program.IsAuxiliary(it.host.inventory)
	return c
}

// LocalChanges implements [program.LocalWatcher].
func (d *driver) LocalChanges() int64 { return d.host.fleet.local.count.Load() }

// LocalChanges implements [program.LocalWatcher].
func (d refusalDriver) LocalChanges() int64 { return d.Driver.(program.LocalWatcher).LocalChanges() }

// SharesKernel implements [program.LocalWatcher].
func (d *driver) SharesKernel() bool { return d.host.SharesKernel() }

// SharesKernel implements [program.LocalWatcher].
func (d refusalDriver) SharesKernel() bool { return d.Driver.(program.LocalWatcher).SharesKernel() }

func (l *localChanges) noteBranch(it *item) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.branches = append(l.branches, it)
}

// TakeLocalChanges returns those of the stage that has just ended.
func (f *Fleet) TakeLocalChanges() (changes []LocalChange, branches []LocalBranch) {
	l := &f.local
	changes, taken := l.inStage, l.branches
	l.inStage, l.branches = nil, nil
	if len(changes) > 0 {
		l.latest = ""
	}
	changed := map[*program.Step]bool{}
	for _, c := range changes {
		changed[c.step] = true
		if f.cfg.Check {
			l.plan(c)
		}
	}
	for _, it := range taken {
		steps := slices.Collect(program.Walk(it.expansion.steps...))
		from := 1 + slices.IndexFunc(steps, func(s *program.Step) bool { return changed[s] })
		if it.expansion.early {
			from = 0
		}
		if from > 0 && (from < len(steps) || !it.step.Branch.Once) || it.expansion.early {
			branches = append(branches, LocalBranch{it.step.Caller.Short(), it.outline(it.expansion.steps), func() []stepid.Step {
				again := it.outline(it.expandAgain())
				return again[min(from, len(again)):]
			}})
		}
	}
	return changes, branches
}

// plan keeps the greatest name, since hosts report their changes in any order.
func (l *localChanges) plan(c LocalChange) {
	name := change{title: c.step.Mention(), host: c.Host}.String()
	l.planned = max(l.planned, name)
	l.latest = max(l.latest, name)
	if c.forOthers {
		l.forOthers = max(l.forOthers, name)
	}
	if c.forOthers && c.Script {
		l.scriptForOthers = max(l.scriptForOthers, name)
	}
}

// PlansLocalChange reports whether a check has found that an earlier stage would change the control node.
func (f *Fleet) PlansLocalChange() bool { return f.local.planned != "" }

// uploads reports whether the item is a recipe's task that is made for copying local files.
func (it *item) uploads() bool {
	switch it.task.(type) {
	case file.Upload, file.Tree:
		return it.held == nil
	}
	return false
}

// localUncertainty names a planned change of the control node that may alter the task itself, or is "".
func (it *item) localUncertainty() string {
	switch l := &it.host.fleet.local; {
	case it.uploads():
		return l.planned
	case it.held == nil || it.held.ofRecipe:
		return l.forOthers
	}
	return ""
}

// expandAgain returns the steps that a branch has now for the same result, or nil if it fails.
func (it *item) expandAgain() []*program.Step {
	var made program.Expansion
	_ = fault.Protect(func() (err error) {
		made, err = it.step.Branch.Expand(it.expansion.result)
		return err
	})
	it.host.fleet.conceal(made.Secrets...)
	return made.Steps
}

func (it *item) outline(steps []*program.Step) (all []stepid.Step) {
	for s := range program.Walk(steps...) {
		step := stepid.Step{Host: it.owner.Name, Title: s.Title, Line: s.Caller.Short()}
		if s.Kind == program.Task {
			step.Content = stepid.Of(s.Task)
		}
		all = append(all, step)
	}
	return all
}

// onlyCollects reports whether another call of a branch would just add its result to a list or a count again.
func (it *item) onlyCollects() bool {
	return it.step.Branch.Once && len(it.expansion.steps) == 0 && it.expansion.err == nil
}

// expandedTooEarly reports whether a branch has other work now that the control node has changed, or
// another function may have set a variable for it.
func (it *item) expandedTooEarly() bool {
	e, fleet := it.expansion, it.host.fleet
	changes, calls := fleet.local.count.Load(), fleet.keepingCalls.Load()
	newFiles := e.localChanges != changes && !fleet.cfg.Check && !it.onlyCollects()
	newVariables := e.keepingCalls != calls && it.step.Branch.KeepsNothing
	if e.taken || !newFiles && !newVariables {
		return false
	}
	e.localChanges, e.keepingCalls = changes, calls
	items := descendants(e.items)
	if slices.ContainsFunc(items, func(it *item) bool { return it.reported || it.started != nil || it.failures > 0 }) {
		return false
	}
	hidesWork := slices.ContainsFunc(items, func(it *item) bool { return it.step.Branch != nil || it.step.Query != nil })
	return e.err != nil || hidesWork || !stepid.Same(it.outline(e.steps), it.outline(it.expandAgain()))
}

// localChangeAhead reports whether the chain may change the control node, and whether a branch waits for that.
// Many branches would take a round trip each, so they do not wait for their own changes, except scripts. Nor do
// they if the connection is not local. Such an expansion is compared at the end of the stage.
func (w *remainingWork) localChangeAhead() (ahead, wait bool) {
	if w.host.fleet.cfg.Check || !w.host.SharesKernel() {
		return false, false
	}
	for _, it := range w.chain {
		switch {
		case w.host.seen.valid(it) && it.planTask().inSync():
		case it.dynamic && !it.runsScript(), w.host.machine() != controlNode:
			ahead = true
		default:
			return true, true
		}
	}
	return ahead, false
}

func (it *item) runsScript() bool { return has(it.effects("").Alters, effect.Anything) }

// Withdraw takes back a part that has not started, because another build of it will run instead.
func (p *Part) Withdraw() {
	p.withdrawn = true
	p.Host.order = nil
	gone := map[*item]bool{}
	for _, it := range descendants(slices.Concat(p.before, p.work, p.after, p.gate, p.marker)) {
		gone[it] = true
		it.discard()
		if it.delegation != nil && it.delegation.remote != nil {
			it.delegation.remote.discard()
		}
	}
	d := &p.Host.description
	d.work = slices.DeleteFunc(d.work, func(it *item) bool { return gone[it] })
}

// discard keeps an item that will never run from being probed, and from having a result.
func (it *item) discard() {
	it.lazy = true
	it.host.seen.drop(it)
	if it.host.named[it.step.Name] == it {
		delete(it.host.named, it.step.Name)
	}
}
