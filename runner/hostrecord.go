package runner

import (
	"context"
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/session/recordscript"
)

// hostRecord returns how a run writes the records of its hosts, or nil if the inventory asks for none.
func (q *request) hostRecord(ctx context.Context) *hostrecord.Options {
	var o hostrecord.Options
	if given := program.BuildOf(ctx).HostRecord; given != nil {
		o = *given
	}
	o.Required = o.Required || q.options.UndoOnLockout > 0
	q.warnOfUnclearSetting()
	keepsRecord := func(h inventory.Host) bool {
		_, recorded := o.For(h)
		return recorded
	}
	needed := o.Always || o.RefuseEdited || o.Required
	if !needed && (q.inv == nil || !slices.ContainsFunc(hostsOrLocalhost(q.inv), keepsRecord)) {
		return nil
	}
	return new(recordscript.Complete(ctx, o))
}

// warnOfUnclearSetting warns of a value that may be meant either as a name or as "no".
func (q *request) warnOfUnclearSetting() {
	if q.inv == nil {
		return
	}
	for _, h := range hostsOrLocalhost(q.inv) {
		setting := hostrecord.SettingOf(h)
		if setting.Unclear == "" || q.accepts(h.Name, warning.HostRecord) {
			continue
		}
		meaning := "counts as false; write false, or choose another name for the project"
		if setting.On {
			meaning = "is the name of a project, so the record is on; to turn it off, write false"
		}
		q.warn(errors.New(warning.HostRecord.Labelf("%s is %q, which %s", hostrecord.Variable, q.mask.Text(setting.Unclear), meaning)))
	}
}

// hostsOrLocalhost returns the hosts of an inventory or, if it has none, a playbook's implicit localhost.
func hostsOrLocalhost(inv *inventory.Inventory) []inventory.Host {
	if hosts := roster.Hosts(inv); len(hosts) > 0 {
		return hosts
	}
	implicit := inventory.Host{Name: "localhost", Connection: inventory.Connection{Kind: inventory.Local}}
	local, _ := roster.Unwrap(inv.Roster(implicit)).Host(implicit.Name)
	return []inventory.Host{*local}
}
