package engine

import (
	"context"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/runner/internal/converge"
	"github.com/hrun-dev/hrun/tasks/command"
)

// A command.Read or a lookup reports no change, but may write a local file all the same. Most do not, so the doubts
// that follow a real change would fail correct recipes.
//
// Invariant: the run fails if every new build has other work after such a stage.

// checkSideEffects follows a stage without a change of the control node.
func (c *comparison) checkSideEffects(ctx context.Context, effects converge.SideEffects) error {
	if !c.mayBeOutdatedBy(effects) {
		return nil
	}
	renewed, err := c.sideBuild()
	if err != nil { // a build that the run needs will report it
		return nil
	}
	c.conceal(renewed)
	fromStage := comparison{builder: c.builder, at: c.at - 1}
	var old stepList
	if c.late.changed != nil { // the running build may have kept its old files on purpose
		old = fromStage.listOf(c.late.changed)
	} else {
		old = fromStage.runningList()
	}
	changed := fromStage.changedValues(ctx, old, fromStage.listOf(renewed), nil)
	if len(changed) == 0 || ctx.Err() != nil {
		return nil
	}
	return fmt.Errorf("%s is out of date: a local file has changed during stage %s, although no task has reported that; "+
		"make the file with command.Run in an earlier stage, and not with command.Read or a lookup", changed.Step(), c.done[c.at].Name)
}

// mayBeOutdatedBy reports whether another build is needed to find out, and does no harm.
func (c *comparison) mayBeOutdatedBy(effects converge.SideEffects) bool {
	mayWrite := effects.ForOthers || effects.Outside || effects.OnHost && mayMakeInputs(c.last, c.at)
	if !mayWrite || !c.changesLocalFiles(c.last) || c.buildsOnce || c.uncompared != nil {
		return false
	}
	outline := program.OutlineOf(c.last.Context())
	isLast := c.at+1 == len(c.done)
	if isLast && (outline.MayReset || outline.LacksSource) {
		return false
	}
	for at := c.at; at < len(c.done); at++ {
		if inGo(c.done[at]) && slices.ContainsFunc(stepsOf(c.last, at), func(s stepid.Step) bool { return at > c.at || !isRead(s) }) {
			return c.mayUseFiles()
		}
	}
	return false
}

func isRead(s stepid.Step) bool {
	_, is := s.FileUse.Task.(command.Read)
	return is
}
