package converge

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
	"github.com/hrun-dev/hrun/internal/redact"
	"github.com/hrun-dev/hrun/runner/internal/session"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Two recipes may each have a handler "restart", for different services; see package handlerid.
//
// Invariant: before a stage can write or remove a marker, the work that a namesake has left in it is set aside.

// declarations has the IDs of a recipe's handlers and rolling updates, by name. Most runs need none.
type declarations map[string]func() handlerid.ID

// add keeps the first declaration of a name, since a run allows it only one action.
func (all declarations) add(name string, builtIn func() bool, id func() handlerid.ID) {
	if all[name] != nil {
		return
	}
	all[name] = sync.OnceValue(func() handlerid.ID {
		if builtIn() {
			return id().AsBuiltIn()
		}
		return id()
	})
}

// begin prepares the markers for the rest of the part's stage.
func (p *Part) begin(ctx context.Context) {
	h := p.Host
	h.handlers.unmatched = nil
	if h.handlers.declared == nil {
		h.handlers.declared = declarations{}
	}
	rest := p.andLater()
	for _, part := range rest {
		if part.Stage != p.Stage {
			break
		}
		h.handlers.unmatched = append(h.handlers.unmatched, h.handlers.declared.addPart(&part.steps, rest)...)
	}
	if !p.Empty() && h.needsMatch() {
		h.attempt(ctx, p.first(), func() error { return h.matchNamesakes(ctx) })
	}
}

func (p *Part) andLater() []*Part { return p.Host.parts[slices.Index(p.Host.parts, p):] }

// addPart takes the parts whose steps may notify this one's handlers, and returns the names of those.
func (all declarations) addPart(steps *program.Part, rest []*Part) (names []string) {
	hide := rest[0].Host.handlers.hide
	for _, s := range steps.Work {
		m, isHandler := handlerOf(s)
		if !isHandler {
			continue
		}
		builtIn := func() bool { return s.Kind == program.Handler && s.Caller.InHrun() }
		all.add(m.Name, builtIn, func() handlerid.ID { return handlerid.OfHandler(m, workOf(s.Caller, rest), hide) })
		names = append(names, m.Name)
	}
	for _, s := range steps.End {
		all.add(s.Marker.Name, steps.Caller.InHrun, func() handlerid.ID { return handlerid.OfUpdate(*steps, workOf(steps.Caller, rest), hide) })
		names = append(names, s.Marker.Name)
	}
	return names
}

// match calls [handlerid.Match] for some of the handlers, in the host's present account.
func (all declarations) match(h *Host, names []string) handlerid.Changes {
	ids := map[string]handlerid.ID{}
	for _, name := range names {
		ids[name] = all[name]()
	}
	isElsewhere := func(r program.Record) bool { return !h.handlers.has(h.inventory, r.Marker()) }
	return handlerid.Match(slices.DeleteFunc(byName(h.handlers.unclaimed), isElsewhere), ids)
}

func byName(records map[string]program.Record) []program.Record {
	return slices.SortedFunc(maps.Values(records), func(a, b program.Record) int { return cmp.Compare(a.Name, b.Name) })
}

// isPendingAsCopy reports whether a handler of a read-only stage would take a copy back.
func (p *Part) isPendingAsCopy(m *program.Marker) bool {
	if m == nil || len(p.Host.handlers.unclaimed) == 0 {
		return false
	}
	all := declarations{}
	var names []string
	for _, steps := range p.steps.Flattened {
		names = append(names, all.addPart(steps, p.andLater())...)
	}
	return slices.ContainsFunc(all.match(p.Host, names).Restored, func(r program.Record) bool { return r.Name == m.Name })
}

// handlerOf returns the marker of a recipe's handler, in Go or in YAML.
func handlerOf(s *program.Step) (program.Marker, bool) {
	if s.Marker != nil {
		return *s.Marker, true
	}
	if s.Flow == nil || s.Flow.Call == nil {
		return program.Marker{}, false
	}
	standIn, isHandler := s.Flow.Call.StandIn.(program.Marker)
	for _, declared := range s.Flow.Call.Handlers {
		if isHandler && declared.Name == standIn.Name {
			return declared.Marker, true
		}
	}
	return program.Marker{}, false
}

func workOf(caller program.Caller, parts []*Part) handlerid.Work {
	work := handlerid.Work{Home: parts[0].Stage, Caller: caller, Titles: parts[0].steps.Titles, Unfiltered: parts[0].steps.Unfiltered}
	h := parts[0].Host
	work.Setting.Logins = append(work.Setting.Logins, cmp.Or(h.recipeAccount, &h.inventory).Connection)
	to := &work.Stage
	for _, p := range parts {
		if p.Stage != parts[0].Stage {
			to = &work.Later
		}
		*to = append(*to, p.steps.Work...)
	}
	return work
}

func (p *pendingHandlers) hide(text string) string { return redact.Message(p.events.Mask.Text(text)) }

// withID adds the note that tells a recipe's marker from its namesakes. Copies and the records of playbooks have theirs.
func (p *pendingHandlers) withID(m program.Marker) program.Marker {
	id, declared := ofRecord(p.declared, m.Name)
	if !declared || handlerid.IsNote(program.Notes(m)) {
		return m
	}
	return program.WithNotes(m, []string{id().Note()})
}

// ofRecord looks up the handler of a record, whose name may end with an instance.
func ofRecord[T any](handlers map[string]T, name string) (handler T, found bool) {
	handler, found = handlers[name]
	if i := strings.LastIndex(name, program.InstanceMark); !found && i >= 0 {
		handler, found = handlers[name[:i]]
	}
	return handler, found
}

func (h *Host) needsMatch() bool {
	return len(h.handlers.unmatched) > 0 && len(h.handlers.unclaimed) > 0 && h.seen.primed && !h.inOtherAccount()
}

// matchNamesakes makes the changes of [handlerid.Match]. A check only predicts them.
func (h *Host) matchNamesakes(ctx context.Context) error {
	if !h.needsMatch() {
		return nil
	}
	p := &h.handlers
	changes := p.declared.match(h, p.unmatched)
	p.keepFollowers(changes.SetAside)
	restoreFollowers(changes.Restored, changes.Taken)
	h.restoreRolling(changes.Restored)
	if h.fleet.cfg.Check {
		changes.SetAside = nil
	} else {
		err := h.changeMarkers(ctx, changes)
		if err != nil {
			return err
		}
	}
	p.unmatched = nil
	for _, r := range slices.Concat(changes.SetAside, changes.Restored) {
		p.addRecord(h.inventory, r)
	}
	for _, r := range changes.Taken {
		p.claim(r.Marker().File())
		delete(p.found, r.Name)
	}
	for _, r := range changes.Restored {
		h.noteMark(r.Name, true)
	}
	return nil
}

// restoreRolling keeps handlers in their rolling updates, although a copy only has the origin of one of its markers.
func (h *Host) restoreRolling(restored []program.Record) {
	for i, r := range restored {
		note := handlerid.Then(r.Marker()) + inUpdateSuffix
		isNoted := slices.ContainsFunc(restored, func(work program.Record) bool { return slices.Contains(work.Notes, note) })
		if isNoted || h.rollsHandler(r.Origin.Stage, r.Name) {
			restored[i].Origin.Rolling = true
		}
	}
}

func (h *Host) changeMarkers(ctx context.Context, changes handlerid.Changes) error {
	script := session.Script{Purpose: session.Notification, Body: ":", Timeout: h.fleet.cfg.TaskTimeout}
	for _, r := range slices.Concat(changes.SetAside, changes.Restored) {
		m := program.WithNotes(program.Marker{Name: r.Name, Origin: r.Origin}, r.Notes)
		script.Notify = append(script.Notify, h.handlers.withNotes(m))
	}
	if len(script.Notify) == 0 {
		return nil
	}
	for _, r := range changes.Taken {
		script.Body = sh.Lines(script.Body, r.Marker().Remove())
		script.Removes = append(script.Removes, r.Name)
	}
	results, err := h.run(ctx, script)
	if err != nil {
		return err
	}
	return results[0].Err
}
