package recipes

import (
	"errors"
	"fmt"
	"slices"
)

// Block is work that reacts to its own failure; see [Host.Try].
type Block struct {
	host  *Host
	block *block
}

type block struct {
	outer               section
	hasRescue, recovers bool
}

// section says where work belongs. The zero value is outside any block.
type section struct {
	block *block
	part  blockPart
}

type blockPart int

const (
	body blockPart = iota
	rescue
	always
)

// Try appends the work that a function adds, as a block. If one of its tasks fails, the
// others are skipped, and the block's methods say what happens then:
//
//	h.Try(r.activate).Rollback(r.revert).Always(r.cleanUp)
//
// Blocks can be nested. They react to tasks that fail, not to a host that is lost or a run
// that is canceled or killed: the next run must be able to finish from any point.
func (h *Host) Try(work RoleFunc) Block {
	b := Block{h, &block{outer: h.section}}
	return b.add(body, work)
}

// Rescue adds work that runs if the block fails. The failure is reported as rescued, and
// the host goes on unless this work fails too. A change that was refused, a panic, or a run
// that stops at a barrier cannot be rescued.
func (b Block) Rescue(work RoleFunc) Block { return b.onFailure(work, true) }

// Rollback adds work that runs if the block fails. The host then still fails, so use
// [Host.Flush] for the handlers that the rollback needs.
func (b Block) Rollback(work RoleFunc) Block { return b.onFailure(work, false) }

// Always adds work that runs last, whether or not the block has failed.
func (b Block) Always(work RoleFunc) Block { return b.add(always, work) }

func (b Block) onFailure(work RoleFunc, recovers bool) Block {
	if b.block.hasRescue {
		b.host.AddError(errors.New("a block has either one Rescue or one Rollback; nest blocks for more"))
	}
	b.block.hasRescue, b.block.recovers = true, recovers
	return b.add(rescue, work)
}

func (b Block) add(part blockPart, work RoleFunc) Block {
	h, outer := b.host, b.host.section
	defer func() { h.section = outer }()
	h.section = section{b.block, part}
	if work != nil {
		h.AddError(work(h))
	}
	return b
}

// Barrier makes the host wait until every other host that has a barrier of this name has
// reached it, failed or finished. In batches and rolling updates, only the hosts of one batch
// wait for each other. A waiting host does not count against the run's forks.
//
// Unlike the end of a stage, a barrier runs no handlers, and may be inside a block. If more
// hosts have failed than the stage allows, the others stop there, after their blocks'
// Rollback and Always. A barrier that [Host.After] adds counts from the time it is added.
func (h *Host) Barrier(name string) {
	title := "barrier " + name
	if name == "" || slices.ContainsFunc(h.Work, func(w Work) bool { return w.barrier && w.Task.String() == title }) {
		h.AddError(fmt.Errorf("barrier %q: the name must be unique on the host, and not empty", name))
		return
	}
	h.append(Work{Task: Message{Name: title}, barrier: true})
}

// cleansUp reports whether the section is, at any depth, in another part of a block than its body.
func (s section) cleansUp() bool {
	return s.block != nil && (s.part != body || s.block.outer.cleansUp())
}

// rescues is like cleansUp, but Always does not count.
func (s section) rescues() bool {
	return s.block != nil && (s.part == rescue || s.block.outer.rescues())
}
