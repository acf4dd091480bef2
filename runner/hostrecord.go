package runner

import (
	"context"
	"slices"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/recording"
)

// hostRecord returns how a run writes the records of its hosts, or nil if the inventory asks for none.
func (q *request) hostRecord(ctx context.Context) *hostrecord.Options {
	var o hostrecord.Options
	if given := program.BuildOf(ctx).HostRecord; given != nil {
		o = *given
	}
	o.Required = o.Required || q.options.UndoOnLockout > 0
	keepsRecord := func(h inventory.Host) bool {
		_, recorded := o.For(h)
		return recorded
	}
	needed := o.Always || o.RefuseEdited || o.Required
	if !needed && (q.inv == nil || !slices.ContainsFunc(q.inv.Hosts(), keepsRecord)) {
		return nil
	}
	return new(recording.Complete(ctx, o))
}
