package converge

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/internal/text/printable"
	"github.com/hrun-dev/hrun/internal/undo"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session/lockout"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// With [Config.Lockout], a host undoes the run unless a new login confirms it; see package lockout.
//
// Invariant: no change is sent to a host unless the undo is armed in its account, and is not about to fire.

// newLogin is the title under which the result of that login is reported.
const newLogin = "new login"

var errNoRecord = errors.New("the host could not undo this change, because it does not set " + hostrecord.Variable)

// protectionOf returns nil if the host does not undo the run. One that only works for others, as the
// control node does, never does.
func protectionOf(h *Host) *lockout.Host {
	if h.fleet.cfg.Lockout == nil || h.Lock.scope != "" {
		return nil
	}
	return h.fleet.cfg.Lockout.Host(h.Name)
}

// armUndo is called before the plans are sent as a chain. If it cannot arm the host, it fails the first.
func armUndo(ctx context.Context, h *Host, plans []plan) error {
	protection := protectionOf(h)
	if protection == nil || !slices.ContainsFunc(plans, plan.needsNewLogin) {
		return nil
	}
	err := errNoRecord
	if h.record.on {
		former, likely := formerLogins(h)
		err = protection.Arm(ctx, lockout.Change{Login: h.inventory, Accounts: alteredAccounts(plans), Paths: alteredPaths(plans), Former: former, Likely: likely})
	}
	if last := plans[len(plans)-1].change; err == nil && last.Reboots > 0 && !last.Waits {
		var protected bool
		protected, err = protection.BeforeReboot(ctx, last.Reboots)
		if err == nil && !protected {
			h.events.WarnOf(h.Name, warning.UnprotectedReboot.Label(h.Name+" cannot undo the run while it reboots, since that takes systemd and a change as root"))
		}
	}
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	}
	return plans[0].fail(&fault.RefusedError{Err: err})
}

// needsNewLogin reports whether the host has to be armed for the plan. Unless that was asked for, a local
// connection without become is exempt, since it has no login.
func (p plan) needsNewLogin() bool {
	if p.change.Empty() || p.change.Waits || p.item.housekeeping() {
		return false
	}
	h := p.item.host
	logsIn := h.inventory.Connection.Kind != inventory.Local || h.inventory.Connection.Become.Enabled
	switch h.fleet.cfg.Lockout.Scope() {
	case lockout.Undo:
		return logsIn
	case lockout.Prune:
		_, removes := p.item.task.(prune.Removal)
		return logsIn && removes
	}
	return true
}

// alteredAccounts returns the users that the plans declare to alter.
func alteredAccounts(plans []plan) (all []lockout.Account) {
	setsPassword := func(s tasks.Step) bool { return s.Field == "password" && s.Want == sh.Masked }
	lasts := func(s tasks.Step) bool {
		return setsPassword(s) || !slices.Contains([]string{"groups", "shell", "expires", "lock", "password"}, s.Field)
	}
	for _, p := range plans {
		if !p.needsNewLogin() {
			continue
		}
		for _, r := range p.item.effects(p.from).Alters {
			switch r.Kind {
			case effect.Group:
				all = append(all, lockout.Account{Lasting: true})
			case effect.User:
				all = append(all, lockout.Account{
					Name: r.Name, NewPassword: slices.ContainsFunc(p.change.Steps, setsPassword), Lasting: slices.ContainsFunc(p.change.Steps, lasts),
				})
			}
		}
	}
	return all
}

// alteredPaths returns the paths that the plans of an undo or a prune declare to alter.
func alteredPaths(plans []plan) (all []string) {
	for _, p := range plans {
		_, prunes := p.item.task.(prune.Removal)
		if p.needsNewLogin() && (prunes || p.item.host.record.run.Undoes != "") {
			all = append(all, p.work().Paths...)
		}
	}
	return all
}

// formerLogins returns how the run that is being undone has reached the host's present account, or else may have.
func formerLogins(h *Host) (recorded, likely []hostrecord.Login) {
	if h.record.run.Undoes == "" {
		return nil, nil
	}
	log := &hostrecord.Log{}
	if record := h.record.current(); record != nil {
		log = cmp.Or(record.Log(h.record.run.Undoes), log)
	}
	if len(log.Logins) > 0 {
		return log.Logins, nil
	}
	return nil, undo.LikelyLogins(h.fleet.cfg.HostRecord.UndoneLogin, log)
}

// describeLogin names what may set a former login apart.
func describeLogin(c inventory.Connection) string {
	user, port, key := "the default user", "the default port", ""
	if c.User != "" {
		user = "user " + c.User
	}
	if c.Port != 0 {
		port = "port " + strconv.Itoa(c.Port)
	}
	if len(c.KeyFiles) > 0 {
		key = ", key " + c.KeyFiles[0]
	}
	return printable.Text(user + ", " + port + key)
}

// ConfirmsEachBatch reports whether a batch gets its new login even if a later stage has work there. Half of
// an undo may lock hrun out although the whole does not.
func (f *Fleet) ConfirmsEachBatch() bool {
	return f.cfg.Lockout == nil || f.cfg.Lockout.Scope() == lockout.WholeRun
}

// Armed reports whether the host will undo the run unless [Fleet.Disarm] is called.
func (f *Fleet) Armed(h *Host) bool {
	return f.cfg.Lockout != nil && f.cfg.Lockout.Host(h.Name).Armed()
}

// Disarm tries a new login on an armed host, and reports whether the host keeps the run's changes. If it
// does not, it has failed, and no flow can clear that.
func (f *Fleet) Disarm(ctx context.Context, h *Host, stage string) (kept bool) {
	progress := func(line string) { h.events.Progress(stage, h.Name, newLogin, line) }
	progress("")
	complete := !h.Failed() && ctx.Err() == nil
	v := f.cfg.Lockout.Host(h.Name).Settle(ctx, complete, progress)
	h.events.Progress("", h.Name, "", "")

	e := report.Event{Kind: report.Task, Type: report.TypeTask, Stage: stage, Host: h.Name, Task: newLogin, Result: report.OK, Tries: 1}
	switch {
	case v.Err != nil:
		e.Result = report.Failed
		e.Err = v.Err
		e.Hint = h.events.Hint(v.Err)
		e.Stdout = v.Output
		failure := h.events.Mask.Error(&fault.TaskError{Host: h.Name, Stage: stage, Task: newLogin, Err: v.Err})
		h.Outcome.findings = append(h.Outcome.findings, failure)
		h.Outcome.tolerated = false
		h.Outcome.EnforceFindings()
	case v.Former != nil:
		e.Found = "works as it did before the undone run, so the host keeps the changes"
		h.events.WarnOf(h.Name, warning.FormerLogin.Labelf("%s now only accepts the login from before the undone run (%s): change the inventory back", h.Name, describeLogin(*v.Former)))
	case v.Pending:
		e.Found = "works, so the host keeps the changes; their handlers are still pending"
	default:
		e.Found = "works, so the host keeps the changes"
	}
	h.Outcome.count(e.Result)
	h.events.Emit(e)
	return v.Err == nil
}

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
