package lint

import (
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
)

// background finds a call with poll: 0 that neither hrun's module nor the bridge can start.
func (k *check) background(v walk.Visit, m module.Module, certain bool) {
	_, native := m.Param(module.Background)
	if native || m.Run == nil || k.Bridge == nil || v.Async == nil || v.Poll == nil || k.lacksOriginal(v.Task) {
		return
	}
	if v.Poll.Text != "0" || v.Async.Text == "0" || v.Async.HasTemplate() {
		return
	}
	k.survey.module(v, v.Action, "for poll: 0")
	if err := k.Bridge.TakesOver(v.Action, v.Collections, module.NoBackground(v.Action)); err != nil {
		k.record(finding(v.Place, "", err.Error(), err), certain && !k.Listing)
	}
}
