package engine

import (
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
)

// This file says what a stage may do to the control node, before that stage runs.

// mayChangeFiles is true for a playbook, which may always delegate.
func (b *builder) mayChangeFiles(play *recipes.Play, stage int) bool {
	s := play.Stages[stage]
	return !s.ReadOnly() && (!inGo(s) || slices.ContainsFunc(program.OutlineOf(play.Context()).Targets(stage), b.isLocal))
}

// nextLocalStage returns the index of the next stage that may change files, or else the number of stages.
func (b *builder) nextLocalStage(play *recipes.Play) int {
	at := len(b.done)
	for at < len(play.Stages) && !b.mayChangeFiles(play, at) {
		at++
	}
	return at
}

// mayChangeAgain reports whether a later stage may change files for those that follow it.
func (b *builder) mayChangeAgain(play *recipes.Play, at int) bool {
	last := len(play.Stages) - 1
	for i := at + 1; i < last; i++ {
		if b.mayChangeFiles(play, i) {
			return true
		}
	}
	return at < last && worksForOthers(play, last)
}

// mayGrow reports whether a loop over the files that a stage makes may add further stages.
func (b *builder) mayGrow(play *recipes.Play, stage int) bool {
	outline := program.OutlineOf(play.Context())
	if len(play.Needs()) > 0 || !inGo(play.Stages[stage]) {
		return false
	}
	if outline.LacksSource {
		return b.access.afterLastStage
	}
	return worksForOthers(play, stage) && outline.ListsFiles() || outline.ListsDirectories()
}

// mayMakeInputs reports whether a stage seems to make files for its recipe, rather than only to set up hosts.
func mayMakeInputs(play *recipes.Play, stage int) bool {
	return worksForOthers(play, stage) || isOneLocalHost(play.Stages[stage]) && program.OutlineOf(play.Context()).ListsFiles()
}

// worksForOthers reports whether a stage of a Go recipe may change the control node, other than as a managed host.
func worksForOthers(play *recipes.Play, stage int) bool {
	s := play.Stages[stage]
	return !s.ReadOnly() && inGo(s) && slices.ContainsFunc(program.OutlineOf(play.Context()).Targets(stage), func(target inventory.Host) bool {
		isTarget := func(h *recipes.Host) bool { return h.Name == target.Name }
		return hasLocalConnection(target) && (program.IsAuxiliary(target) || !slices.ContainsFunc(s.Hosts, isTarget))
	})
}

func (b *builder) isLocal(host inventory.Host) bool {
	h := b.run.fleet.Lookup(host.Name)
	return hasLocalConnection(host) || h != nil && h.SharesKernel()
}

func isOneLocalHost(s *recipes.Stage) bool {
	return len(s.Hosts) == 1 && hasLocalConnection(s.Hosts[0].Host)
}

func hasLocalConnection(host inventory.Host) bool { return host.Connection.Kind == inventory.Local }
