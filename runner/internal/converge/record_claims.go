package converge

import (
	"context"
	"errors"
	"slices"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Leftovers are those in the record of one account of a host.
type Leftovers struct {
	Account inventory.Host
	Machine string // the same for all names of one
	Found   []prune.Leftover
	Secrets []string // that their names may have
}

// site is the record of one account of a host.
type site struct {
	prune.Site
	host    *Host
	account inventory.Host
}

// sitesOf returns the records that the run has read on a host, and can still reach with its present login.
func sitesOf(h *Host, aliases []string) (all []site) {
	isLost := h.Outcome.counts.Unreachable || h.Outcome.unreached || fault.Is[*fault.HostError](h.Outcome.err)
	if isLost || h.Outcome.Locked() || h.Elsewhere() {
		return nil
	}
	for _, read := range h.record.accounts {
		if read.record != nil && session.SameLogin(read.account.Connection, h.inventory.Connection) {
			overSSH := read.account.Connection.Kind == inventory.SSH
			all = append(all, site{Site: prune.Site{Record: read.record, Name: h.Name, Aliases: aliases, OverSSH: overSSH}, host: h, account: read.account})
		}
	}
	for i := range all {
		for _, other := range all {
			all[i].Records = append(all[i].Records, other.Record)
		}
	}
	return all
}

// run runs scripts that are safe to repeat in one round trip, and returns their output. Its error does not
// fail the host.
func (s site) run(ctx context.Context, purpose session.Purpose, bodies ...sh.Script) (outputs []string, err error) {
	h := s.host
	defer h.redirect(h.inventory)
	h.redirect(s.account)
	scripts := make([]session.Script, len(bodies))
	for i, body := range bodies {
		scripts[i] = session.Script{Purpose: purpose, Body: body, Timeout: h.fleet.cfg.TaskTimeout}
	}
	var results []session.Result
	for range 2 { // its shell may have broken unnoticed
		h.session.Recover()
		err = h.session.Connect(ctx, 1)
		if err != nil {
			return nil, err
		}
		results, err = h.run(ctx, scripts...)
		if err == nil || ctx.Err() != nil {
			break
		}
	}
	for _, r := range results {
		outputs = append(outputs, r.Stdout)
		err = errors.Join(err, r.Err)
	}
	return outputs, err
}

// StoreClaims ends an apply. It costs a round trip on each host whose claims have changed. Call
// [Fleet.CloseBook] first.
func (f *Fleet) StoreClaims(ctx context.Context) {
	f.Locally(Forks, f.Hosts(), func(h *Host) {
		for _, s := range sitesOf(h, nil) {
			script := f.cfg.Book.Store(s.Site, h.record.run, h.events.Mask.Text)
			if script == "" {
				continue
			}
			_, err := s.run(ctx, session.Listing, script)
			if err != nil && ctx.Err() == nil {
				h.events.WarnOf(h.Name, warning.LeftoverKept.Labelf("%s: the host record lacks what this run describes, so leftovers may be missed: %v", h.Name, fault.WithoutHost(err)))
			}
		}
	})
}

// FindLeftovers returns those of the hosts within the limit, in the order of the hosts. If the run prunes, it also
// contacts the hosts whose plays had nothing to ask them. Call [Fleet.CloseBook] first.
func (f *Fleet) FindLeftovers(ctx context.Context, selection prune.Selection) []Leftovers {
	hosts := f.Hosts()
	names := machineNames(hosts)
	hosts = slices.DeleteFunc(hosts, func(h *Host) bool { return h.Failed() || !f.Selected(h.Name) })
	found := make([][]Leftovers, len(hosts))
	f.parallel(Forks, len(hosts), func(i int) {
		h := hosts[i]
		if !selection.IsZero() && h.description.of != nil && !h.seen.primed && h.record.current() == nil {
			readRecord(ctx, h)
		}
		for _, s := range sitesOf(h, names[h]) {
			leftovers, err := f.cfg.Book.Find(s.Site, selection, func(scripts ...sh.Script) ([]string, error) { return s.run(ctx, session.Preview, scripts...) })
			if err != nil && ctx.Err() == nil {
				warnOfSearch(h, err)
			}
			if len(leftovers) > 0 { // inferred secrets leave the digests of a plan as they are
				h.events.Mask.Infer(s.Record.Secrets...)
			}
			found[i] = append(found[i], Leftovers{Account: s.account, Machine: names[h][0], Found: leftovers, Secrets: s.Record.Secrets})
		}
	})
	return withoutRepeats(slices.Concat(found...))
}

// readRecord makes the first round trip of a host.
func readRecord(ctx context.Context, h *Host) {
	err := h.session.Connect(ctx, 1)
	if err == nil {
		err = h.prime(ctx)
	}
	if err != nil && ctx.Err() == nil {
		warnOfSearch(h, err)
	}
}

func warnOfSearch(h *Host, err error) {
	h.events.WarnOf(h.Name, warning.LeftoverKept.Labelf("%s: leftovers were not looked for: %v", h.Name, fault.WithoutHost(err)))
}

// machineNames returns, for each host, the names of all hosts that connect to the same place or have the
// same state directory.
func machineNames(hosts []*Host) map[*Host][]string {
	byAddress := map[string][]string{}
	byState := map[directory][]string{}
	for _, h := range hosts {
		byAddress[h.machine()] = append(byAddress[h.machine()], h.Name)
		if dir := h.handlers.leftover.dir; dir.inode != "" {
			byState[dir] = append(byState[dir], h.Name)
		}
	}
	names := map[*Host][]string{}
	for _, h := range hosts {
		all := slices.Concat(byAddress[h.machine()], byState[h.handlers.leftover.dir])
		slices.Sort(all)
		names[h] = slices.Compact(all)
	}
	return names
}

// withoutRepeats leaves each leftover of a machine to the first of its names and accounts.
func withoutRepeats(found []Leftovers) (all []Leftovers) {
	type key struct{ machine, kind, name string }
	seen := map[key]bool{}
	for _, of := range found {
		of.Found = slices.DeleteFunc(of.Found, func(l prune.Leftover) bool {
			k := key{of.Machine, l.Kind, l.Name}
			isRepeated := seen[k]
			seen[k] = true
			return isRepeated
		})
		if len(of.Found) > 0 {
			all = append(all, of)
		}
	}
	return all
}
