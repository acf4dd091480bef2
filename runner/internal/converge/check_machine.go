package converge

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/hrun-dev/hrun/internal/config/connkind"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program/forecast"
	"github.com/hrun-dev/hrun/internal/program/stepid"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// In check mode, each machine has a forecast. A host is mostly one machine, but a playbook may run some
// of its tasks on the control node, and several hosts may be names of the same one. For example, web1 may
// plan a file with "delegate_to: localhost" that web2 reads in the next task.
//
// Invariant: hosts see each other's planned changes only after [machines.commit], which runs between the
// rounds of a job. So a check does not depend on which host is faster.

// machines is what the hosts of a check share.
type machines struct {
	mu     sync.Mutex
	byName map[string]*forecast.Machine
	dirty  []*hostForecasts // of the hosts that have recorded a change since the last commit

	// As of the last commit:
	last    change // the last planned change
	fresh   bool   // last is from the current round of a distributed run
	wide    wideChanges
	ofRound wideChanges // those that this worker has added in the current round
}

// change names a planned task. The zero value names none.
type change struct{ title, host, machine string }

func (c change) String() string {
	if c.host == "" {
		return ""
	}
	return c.title + " on " + c.host
}

// hostForecasts is a host's part of the forecasts. Other hosts see it only after [machines.commit].
type hostForecasts struct {
	host   string
	shared *machines

	byMachine map[string]*forecast.Forecast
	disks     map[diskKey]*forecast.Disk
	remote    string // the host's machine, unless it connects locally
	last      string // the title of the host's last planned change
	lists     oldLists
	wide      wideChanges // all of this host
	unshared  wideChanges // the host's wide changes since the last commit
	dirty     bool        // the host has something to commit
}

type diskKey struct {
	machine, login, become, user string
	becomes                      bool
}

const controlNode = "control node"

// machineOf names the machine that a host connects to.
func machineOf(in inventory.Host) string {
	c := in.Connection
	if c.Kind == inventory.Local {
		return controlNode
	}
	if box := c.Container; connkind.Of(c.Kind).Container {
		if c.Kind != inventory.Kubectl { // only there do they choose the container
			box.ExecArgs = nil
		}
		server := stepid.Sum(slices.Concat([]string{box.Remote}, box.Args, box.ExecArgs, box.Env)...)
		return fmt.Sprintf("%v %q %s", c.Kind, cmp.Or(box.Name, c.Address, in.Name), server)
	}
	return fmt.Sprintf("%v %q %d %q %q %q %q", c.Kind, cmp.Or(c.Address, in.Name), cmp.Or(c.Port, 22), c.Via, c.Alias, c.HostKeyAlias, c.SSHOptions)
}

// machine names the machine that the host works on at present. It stays the same if a play moves the SSH port.
func (h *Host) machine() string {
	if h.inventory.Connection.Kind == inventory.Local {
		return controlNode
	}
	if h.forecasts.remote == "" {
		h.forecasts.remote = machineOf(h.inventory)
	}
	return h.forecasts.remote
}

// of returns what the host expects of a machine.
func (f *hostForecasts) of(machine string) *forecast.Forecast {
	fc := f.byMachine[machine]
	if fc == nil {
		all := f.shared
		all.mu.Lock()
		defer all.mu.Unlock()
		if all.byName[machine] == nil {
			set(&all.byName, machine, &forecast.Machine{})
		}
		fc = forecast.New(all.byName[machine])
		set(&f.byMachine, machine, fc)
	}
	return fc
}

func (h *Host) forecast() *forecast.Forecast { return h.forecasts.of(h.machine()) }

// forecast returns that of the machine that the item runs on. For a delegated task it is the owner's,
// so that it does not depend on the order in which hosts reach the delegate.
func (it *item) forecast() *forecast.Forecast { return it.owner.forecasts.of(it.host.machine()) }

// noteChange says that the host has added the change of a task to a forecast.
func (f *hostForecasts) noteChange(title string) {
	f.last = title
	f.markDirty()
}

// markDirty says that the host has something to commit.
func (f *hostForecasts) markDirty() {
	if f.dirty {
		return
	}
	all := f.shared
	all.mu.Lock()
	defer all.mu.Unlock()
	f.dirty = true
	all.dirty = append(all.dirty, f)
}

// commit lets the hosts see each other's planned changes. None may be at work.
func (m *machines) commit() {
	slices.SortFunc(m.dirty, func(a, b *hostForecasts) int { return cmp.Compare(a.host, b.host) })
	for _, f := range m.dirty {
		if f.last != "" {
			m.last = change{title: f.last, host: f.host}
			m.fresh = true
		}
		m.wide.add(f.unshared)
		m.ofRound.add(f.unshared)
		f.unshared = wideChanges{}
		f.dirty = false
		for _, fc := range f.byMachine {
			fc.Commit()
		}
	}
	m.dirty = nil
}

// learn takes the last change of another worker in the same round, as commit would have.
func (m *machines) learn(c change) {
	if c.host != "" && (!m.fresh || c.host > m.last.host) {
		m.last = c
		m.fresh = true
	}
}

func (it *item) diskKey() diskKey {
	c := it.host.inventory.Connection
	return diskKey{it.host.machine(), cmp.Or(c.Container.User, c.User), c.Become.User, it.step.User, c.Become.Enabled}
}

// disk returns the item's machine as its account sees it.
func (it *item) disk() *forecast.Disk {
	h := it.host
	key := it.diskKey()
	if h.forecasts.disks[key] == nil {
		set(&h.forecasts.disks, key, &forecast.Disk{Expected: func() []effect.Resource { return h.expectedFiles(key.user) }})
	}
	return h.forecasts.disks[key]
}

// view returns the forecast for the item, which must not be delegated. Outside [item.withHostReads],
// it has only those files of the host that were read before.
func (it *item) view() *forecast.View { return it.forecast().For(it.step.Mention(), it.disk()) }

// expectedFiles returns the resources of the tasks that have been probed since the last call.
func (h *Host) expectedFiles(user string) (all []effect.Resource) {
	for _, it := range h.items {
		if it.expected || !it.probesHere() || !it.probed() || it.step.User != user {
			continue
		}
		it.expected = true
		e := it.effects(it.seen.Stdout)
		all = append(append(all, e.Reads...), e.Alters...)
	}
	return all
}

// effects returns what the item's task declares. Work that is not known, or panics, may alter any path.
func (it *item) effects(got string) effect.Effects {
	e := it.declaredEffects(got)
	if model, _ := effect.ModelOf(e); model != nil && it.host.fleet.cfg.FallbackPlan != nil { // a simulated host has no files to plan from
		e = effect.Manages(effect.Undeclared.Of(it.task.String()))
	}
	host := it.host.Name
	if it.step.On != nil {
		host = it.step.On.Name
	}
	e.Reads, e.Alters = ofHost(host, e.Reads), ofHost(host, e.Alters)
	return e
}

// declaredEffects returns any file as altered if the task is not built yet, or panics.
func (it *item) declaredEffects(got string) effect.Effects {
	e := effect.Effects{Alters: effect.Path.All()}
	if it.task != nil {
		_ = fault.Protect(func() error {
			e, _ = effect.Of(it.task, got)
			return nil
		})
	}
	return e
}

// ofHost qualifies the names of undeclared resources, which mean nothing to other hosts of the machine.
func ofHost(host string, resources []effect.Resource) []effect.Resource {
	if !has(resources, effect.Undeclared) {
		return resources
	}
	resources = slices.Clone(resources)
	for i, r := range resources {
		if r.Kind == effect.Undeclared {
			resources[i].Name = host + ": " + r.Name
		}
	}
	return resources
}

// withHostReads calls work, during which the item's view may read the host.
func (it *item) withHostReads(ctx context.Context, work func()) (err error) {
	h := it.host
	disk := it.disk()
	disk.Run = func(script sh.Script) (string, bool) {
		if err != nil {
			return "", false
		}
		var results []session.Result
		results, err = h.run(ctx, it.preview(script, it.timeout()))
		if err == nil && results[0].TimedOut() {
			h.session.Recover()
			err = errNewShell
		}
		if err != nil {
			return "", false
		}
		return results[0].Stdout, results[0].Err == nil
	}
	defer func() { disk.Run = nil }()
	work()
	if err != nil && err != errNewShell { // what was not read may be read after all
		delete(h.forecasts.disks, it.diskKey())
	}
	return err
}

// viewOf returns the forecast of a machine that the host has no shell on.
func (f *hostForecasts) viewOf(other inventory.Host, title string) *forecast.View {
	machine := machineOf(other)
	disk := &forecast.Disk{}
	if machine == controlNode {
		disk = forecast.ControlNode()
	}
	return f.of(machine).For(title, disk)
}
