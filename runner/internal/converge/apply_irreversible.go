package converge

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/runner/report"
)

// irreversible lists what a check has found that the hosts could not undo after a lockout. The zero value
// is empty, and safe for concurrent use.
type irreversible struct {
	mu     sync.Mutex
	byHost map[string][]string
}

// note adds the change of a task that is planned or waiting, unless the host could undo it.
func (l *irreversible) note(p plan) {
	it := p.item
	h := it.host
	if h.fleet.cfg.Lockout == nil || it.task == nil || it.step.DryRun || it.silent() {
		return
	}
	host := h.Name
	protected := protectionOf(h) != nil
	if on := it.step.On; on != nil && on.Name != host {
		host = on.Name
		protected = !program.IsAuxiliary(*on)
	}
	intent, recorded := p.intent()
	if !protected || !recorded || intent.Irreversible == "" {
		return
	}
	title := report.Event{Task: redact.Title(h.events.Mask.Text(it.step.Title))}.Title()
	text := title + " (" + intent.Irreversible + ")"
	l.mu.Lock()
	defer l.mu.Unlock()
	if !slices.Contains(l.byHost[host], text) {
		set(&l.byHost, host, append(l.byHost[host], text))
	}
}

// WarnOfIrreversible names the changes that the hosts could not undo after a lockout. Call it after all stages.
func (f *Fleet) WarnOfIrreversible() {
	events := f.cfg.Events
	var lists []string
	hosts := map[string][]string{} // by list
	for _, host := range slices.Sorted(maps.Keys(f.irreversible.byHost)) {
		if events.Accepted != nil && events.Accepted(host, warning.IrreversibleChange) {
			continue
		}
		list := strings.Join(f.irreversible.byHost[host], ", ")
		if hosts[list] == nil {
			lists = append(lists, list)
		}
		hosts[list] = append(hosts[list], host)
	}
	for _, list := range lists {
		events.Warn(warning.IrreversibleChange.Labelf("after a lockout, the automatic undo could not reverse these changes on %s: %s", strings.Join(hosts[list], ", "), list))
	}
}
