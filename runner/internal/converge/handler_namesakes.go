package converge

import (
	"cmp"
	"context"
	"maps"
	"slices"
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

// declaration is a recipe's handler or rolling update.
type declaration struct {
	id func() handlerid.ID // most runs need none

	// The built-in recipes share their names on purpose, and must not resume an outdated procedure.
	// So their markers get no note.
	builtIn func() bool
}

// begin prepares the markers for the rest of the part's stage.
func (p *Part) begin(ctx context.Context) {
	h := p.Host
	h.handlers.unmatched = nil
	rest := h.parts[slices.Index(h.parts, p):]
	for _, part := range rest {
		if part.Stage != p.Stage {
			break
		}
		part.declare(rest)
	}
	if !p.Empty() && h.needsMatch() {
		h.attempt(ctx, p.first(), func() error { return h.matchNamesakes(ctx) })
	}
}

// declare takes the parts whose steps may notify this one's handlers.
func (p *Part) declare(rest []*Part) {
	handlers := &p.Host.handlers
	for _, s := range p.steps.Work {
		m, isHandler := handlerOf(s)
		if !isHandler {
			continue
		}
		handlers.declare(m.Name, declaration{
			id:      sync.OnceValue(func() handlerid.ID { return handlerid.OfHandler(m, workOf(rest), handlers.hide) }),
			builtIn: func() bool { return s.Kind == program.Handler && s.Caller.InHrun() },
		})
	}
	for _, s := range p.steps.End {
		handlers.declare(s.Marker.Name, declaration{
			id:      sync.OnceValue(func() handlerid.ID { return handlerid.OfUpdate(p.steps, workOf(rest), handlers.hide) }),
			builtIn: p.steps.Caller.InHrun,
		})
	}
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

func workOf(parts []*Part) (work handlerid.Work) {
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

// declare keeps the first declaration of a name, since a run allows it only one action.
func (p *pendingHandlers) declare(name string, d declaration) {
	if _, known := p.declared[name]; !known {
		set(&p.declared, name, d)
	}
	p.unmatched = append(p.unmatched, name)
}

// withID adds the note that tells a marker from its namesakes.
func (p *pendingHandlers) withID(m program.Marker) program.Marker {
	d, declared := p.declared[m.Name]
	if !declared || d.builtIn() {
		return m
	}
	return program.WithNotes(m, []string{d.id().Note()})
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
	ids := map[string]handlerid.ID{}
	for _, name := range p.unmatched {
		ids[name] = p.declared[name].id()
	}
	left := slices.SortedFunc(maps.Values(p.unclaimed), func(a, b program.Record) int { return cmp.Compare(a.Name, b.Name) })
	left = slices.DeleteFunc(left, func(r program.Record) bool { return !p.has(h.inventory, r.Marker()) })
	changes := handlerid.Match(left, ids)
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
	}
	for _, r := range changes.Restored {
		h.noteMark(r.Name, true)
	}
	return nil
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
