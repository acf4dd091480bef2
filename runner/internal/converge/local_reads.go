package converge

import (
	"slices"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/localos/filestamp"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
)

// LocalReads is the work of a stage that may have written files on the control node without reporting a change.
type LocalReads struct {
	Scripts []LocalChange // each command.Read, as the change that it may prove to be
	Lookups bool

	// Until separates the files that this work may have written from those of later changes; see [filestamp.Now].
	// Only typed tasks of an auxiliary host may have changed the control node before it. It is zero if the stage
	// changes nothing there, or if another change comes first.
	Until time.Time
}

// IsEmpty reports whether the stage has run neither a read nor a lookup.
func (r LocalReads) IsEmpty() bool { return len(r.Scripts) == 0 && !r.Lookups }

// localReads collects the [LocalReads] of the running stage.
type localReads struct {
	mu       sync.Mutex
	all      LocalReads
	hasChain bool // a chain has started on the control node
	isFinal  bool // a chain may have written any file, so Until no longer advances
}

// TakeLocalReads returns the reads and lookups of the stage that has just ended.
func (f *Fleet) TakeLocalReads() LocalReads {
	l := &f.local.reads
	l.mu.Lock()
	defer l.mu.Unlock()
	all := l.all
	l.all, l.hasChain, l.isFinal = LocalReads{}, false, false
	return all
}

// noteLocalRead is called when the item is reported.
func (it *item) noteLocalRead(r report.Result) {
	read, isRead := innermost(it.task).(command.Read)
	if !isRead || r == report.Skipped || it.host.machine() != controlNode {
		return
	}
	c := it.asLocalChange()
	c.task = command.Run{Name: read.Name, Script: read.Script, Directory: read.Directory}
	if !c.MayWrite() {
		return
	}
	l := &it.host.fleet.local.reads
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all.Scripts = append(l.all.Scripts, c)
	if l.hasChain && !l.isFinal { // the read may have run within a chain
		l.all.Until = filestamp.Now()
	}
}

// LookupActed implements [program.Driver].
func (d *driver) LookupActed() {
	d.Expire()
	l := &d.host.fleet.local.reads
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all.Lookups = true
}

// beforeChain precedes changes of the control node. Other hosts wait meanwhile, so that their changes come later too.
func (l *localReads) beforeChain(plans []plan) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.isFinal {
		return
	}
	if !l.all.IsEmpty() {
		l.all.Until = filestamp.Now()
	}
	l.hasChain = true
	l.isFinal = slices.ContainsFunc(plans, func(p plan) bool { return !p.item.isTypedAuxiliaryWork() })
}

func (it *item) isTypedAuxiliaryWork() bool {
	return program.IsAuxiliary(it.owner.inventory) && it.task != nil && it.held == nil && !it.runsScript()
}
